# The runs that each client makes. Each of the three clients is nearest to another node.
system: etcd
topology: simple
workload: uniform
fault: [leader, partial-partition, restart-all]
flags:
  duration: 30s
  rate: 30
  slo: 1s
  number-clients: 3
  balance: [balanced, pinned]
repeats: 3
reports: on-demand
