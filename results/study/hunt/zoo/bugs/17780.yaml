title: The revision falls after a crash during compaction
cause: >
  Compaction deletes old revisions in batches, and commits after each. It also deleted the newest revision if that was a deletion. A server
  that is killed before it has recorded the end of the compaction then starts again from a lower revision. This takes as many revisions as a
  batch holds, here six.
affected: etcd@v3.5.13
fixed: v3.5.14
mended: etcd@v3.5.15
run: simple script timeline
flags:
  script: put a 5 times; delete a; wait 4s; put b
  faults: compact at=1s for=500ms; leader at=2s for=500ms
  etcd-flag: [experimental-compaction-batch-limit=6, backend-batch-interval=10s]
  duration: 6s
  number-nodes: 1
check: revisions
detected: {found: 3, runs: 3}
clear: 3
