# The time to recover from 30 kills of the leader, with and without the change. The script run builds the second etcd.
system: [etcd, etcd@bin/etcd-fast-failover]
topology: [star, wan]
workload: uniform
fault: leader
flags:
  duration: 183s
  fault-at: 3s
  fault-for: 3s
  fault-every: 6s
  rate: 30
  max-key: 9
  slo: 1s
  link-loss: 1
  wan-regions: washington-dc,frankfurt,dallas
repeats: 1
reports: on-demand
figures:
  - name: leader-crash
    panel: cdf
    measure: ttr each
    columns: topology
    color: system
    label: {etcd@etcd-fast-failover: with the change}
