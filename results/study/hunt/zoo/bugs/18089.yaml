title: A watch from the compacted revision misses the deletion made at it
cause: >
  Compaction at a revision that is a deletion removed this deletion too, although the compacted revision may still be watched. A stream that
  starts there never receives it.
affected: etcd@v3.5.15
fixed: v3.5.16
mended: etcd@v3.5.17
run: simple script compact
flags:
  script: put a 2 times; delete a; wait 2s; watch a from -1
  fault-at: 1s
  duration: 5s
  number-nodes: 1
check: watch
detected: {found: 3, runs: 3}
clear: 3
