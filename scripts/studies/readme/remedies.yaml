# examples/faults.yaml with both client flags, on an etcd with both experimental changes. The script faults builds it.
system: etcd@bin/etcd-remedied
topology: [star, wan]
workload: uniform,kibishii
fault: [leader, kill-n, partial-partition, intermittent-partial, intermittent-full]
flags:
  balance: least-request
  require-leader: retry
  duration: 18s
  fault-at: 3s
  fault-for: 10s
  mtbf: 2s
  mtbf-jitter: 50
  rate: 30
  max-key: 9
  slo: 1s
  link-loss: 1
  number-clients: [1, 3]
  wan-regions: washington-dc,frankfurt,dallas
exclude:
  - {topology: star, number-clients: 1}
  - {topology: wan, number-clients: 3}
repeats: 3
reports: on-demand
