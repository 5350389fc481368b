title: A single-member cluster loses acknowledged writes
cause: >
  With a single member, an entry was committed, applied and acknowledged while it was still being written to the log. A power cut at that
  moment loses it. A disk whose flushes take 150 ms widens the window.
affected: etcd@v3.5.4
fixed: v3.5.5
mended: etcd@v3.5.5
run: simple uniform timeline
flags:
  faults: slow-disk at=1s for=8s disk-delay=150ms; power-cut at=4s for=1s
  disk: block
  etcd-flag: backend-batch-interval=10s # the database is not committed meanwhile, which would delay acknowledgements
  duration: 10s
  number-nodes: 1
  rate: 1000
  write-ratio: 1
  link-latency: 0
check: durable
detected: {found: 3, runs: 3}
clear: 1
