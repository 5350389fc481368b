# Is my branch correct? Set system to your build, such as etcd@../etcd/bin/etcd. The three runs take under three minutes.
system: etcd
topology: simple
workload: uniform,kibishii,watch,lease,lock
fault: partial-partition
flags:
  duration: 24s
  fault-at: 3s
  fault-for: 14s # longer than etcd's own timeout of 7 s
  op-timeout: 10s # clients wait for what etcd does at that timeout
  rate: 50
  watch-progress: 100ms
  watch-patient: true # streams stay on the node that is cut off
  # That node then catches up from a snapshot, and its streams are behind a compaction.
  etcd-flag: [[snapshot-count=50, snapshot-catchup-entries=20]]
  compact-every: 3s

include:
  # A silent watch is noticed only if the load goes on for over 10 s after the heal.
  - {fault: leader, flags: {fault-for: 4s, watch-patient: false}}
  - {fault: restart-all, flags: {fault-for: 4s}}
