title: A watch stream reports progress that it has not made
cause: >
  A client may ask a watch stream for its progress. The server answered with the store's current revision even if the stream had not yet
  received all events up to it, as one that starts in the past and is still catching up.
affected: etcd@v3.5.7
fixed: v3.5.8
mended: etcd@v3.5.17
run: simple watch none
flags:
  watch-progress: 100ms
  watch-move: 200ms
  duration: 8s
  rate: 200
  link-latency: 1ms
check: watch
detected: {found: 3, runs: 3}
clear: 3
