title: A watch misses a deletion after a crash during compaction
cause: >
  Like 18089, in another way: a server that is killed during a compaction resumes it after the restart, and then removed the deletion that was
  made at the compacted revision.
affected: etcd@v3.5.17
fixed: v3.5.18
mended: etcd@v3.5.21
run: simple script timeline
flags:
  script: put a; put f 5 times; delete a; wait 5s; watch a from -1
  faults: compact at=1s for=500ms; leader at=1700ms for=500ms
  etcd-flag: [experimental-compaction-batch-limit=5, experimental-compaction-sleep-interval=1s]
  duration: 8s
  number-nodes: 1
check: watch
detected: {found: 3, runs: 3}
clear: 3
