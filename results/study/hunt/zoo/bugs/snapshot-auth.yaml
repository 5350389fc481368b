title: With authentication, a member panics while it applies a snapshot
cause: >
  A member that applies the leader's snapshot begins to close its old database before its store of users has moved to the new one. A request
  whose permission is checked in between, such as a serializable read, crashes it. The bug is open; its control is the same run without faults.
report: https://github.com/mit-pdos/etcd-grove/blob/2071b86667f80374ac85c6e6a0d618b6d8261dd7/issues/etcd-auth-snapshot-closed-backend-panic.md
affected: etcd
run: simple uniform timeline
control: none
flags:
  auth: true
  reads: serializable
  leader: n1
  faults: >-
    cut between=n2,nodes cut=reset at=1s for=2s;
    cut between=n2,nodes cut=reset at=4s for=2s;
    cut between=n2,nodes cut=reset at=7s for=2s
  etcd-flag: [snapshot-count=20, snapshot-catchup-entries=5]
  duration: 11s
  rate: 1000
  write-ratio: 0.08
  link-latency: 1ms
check: recovers
detected: {found: 4, runs: 6}
clear: 5
