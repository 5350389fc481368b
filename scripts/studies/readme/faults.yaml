# The configurations of examples/faults.yaml, with enough repeats for a 95 % interval in every row. It takes an hour.
system: etcd
topology: [star, wan]
workload: uniform,kibishii
fault: [none, leader]
flags:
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
repeats: 9
reports: on-demand
include:
  # A median needs six runs for its interval, and kill-n hits the leader in a third of its runs.
  - {topology: star, fault: kill-n, flags: {number-clients: 3}, repeats: 18}
  - {topology: wan, fault: kill-n, flags: {number-clients: 1}, repeats: 18}
  - {topology: star, fault: [partial-partition, intermittent-partial, intermittent-full], flags: {number-clients: 3}}
  - {topology: wan, fault: [partial-partition, intermittent-partial, intermittent-full], flags: {number-clients: 1}}
  - {system: etcd-no-pre-vote, topology: star, fault: intermittent-full, flags: {number-clients: 3}}
  - {system: etcd-no-pre-vote, topology: wan, fault: intermittent-full, flags: {number-clients: 1}}
figures:
  - name: intervals
    x: fault
    color: system
    columns: topology,number-clients
    panel: [outage, missed SLO, stall]
    width: 7in
