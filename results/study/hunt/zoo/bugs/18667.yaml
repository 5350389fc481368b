title: Only some members apply a transaction
cause: >
  A transaction that writes and also reads an old revision fails on a member that has compacted this revision. Members compact at their own
  pace: after a compaction, the member that was asked rejected the transaction while the others had applied it, and from then on their
  revisions differ.
affected: etcd@v3.6.14
mended: etcd
run: simple script compact
flags:
  script: "put a 6 times; wait 2s; via n2: get a at 3, put b; via n2: put c"
  fault-at: 1s
  duration: 5s
  link-latency: 1ms
check: revisions
detected: {found: 3, runs: 3}
clear: 3
