title: A member that is killed during defragmentation applies entries twice
cause: >
  Defragmentation committed pending data, but not the index up to which entries had been applied. A member that is killed before the next
  commit applies them again, and its revisions run ahead.
affected: etcd@v3.5.5
fixed: v3.5.6
mended: etcd@v3.5.7
run: simple uniform timeline
flags:
  faults: >-
    leader target=n1 at=1s for=1s when=log~defragmenting;
    leader target=n2 at=5s for=1s when=log~defragmenting;
    leader target=n3 at=9s for=1s when=log~defragmenting
  defrag-every: 4s
  duration: 16s
  max-key: 999
  payload-size: 50000
  rate: 100
  write-ratio: 1
  link-latency: 1ms
check: durable
detected: {found: 3, runs: 3}
clear: 2
