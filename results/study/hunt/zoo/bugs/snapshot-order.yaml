title: A member that has received a snapshot does not start again
cause: >
  A member may record a snapshot of its own after a newer one that the leader has just sent. Since 3.7 it starts from the record that was
  written last, finds a gap in its log, and exits at every start. The bug is open; its control is a version from before it.
report: https://github.com/mit-pdos/etcd-grove/blob/04c97cd4b5ea4470a1d4e60ddc21f31fc447f651/nonissues/etcd-wal-snapshot-record-order.md
affected: etcd
run: simple uniform timeline
control: etcd@v3.6.18
flags:
  faults: >-
    slow-disk target=n3 disk-delay=50ms at=1s for=7s;
    pause target=n3 at=2s for=3500ms;
    leader target=n3 at=6s for=1s when=log~applied.snapshot
  leader: n1
  etcd-flag: [snapshot-count=1000, snapshot-catchup-entries=10]
  duration: 12s
  rate: 300
  write-ratio: 1
  link-latency: 1ms
check: recovers
detected: {found: 6, runs: 6}
clear: 6
