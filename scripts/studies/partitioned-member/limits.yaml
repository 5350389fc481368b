# Where least-request helps, and where it does not. Each row differs from examples/clients.yaml as it says.
system: etcd
topology: simple
workload: lease
fault: partial-partition
flags:
  balance: [balanced, least-request]
  duration: 18s
  fault-at: 3s
  fault-for: 10s
  mtbf: 2s
  mtbf-jitter: 50
  max-key: 9
  slo: 1s
  link-loss: 1
  number-clients: 3
include:
  - {workload: uniform, fault: [intermittent-full, isolate, leader], flags: {rate: 30}}
  - {workload: uniform, topology: wan, flags: {rate: 30, number-clients: 1, wan-regions: "washington-dc,frankfurt,dallas"}}
  - {workload: uniform, flags: {rate: [30, 2], op-timeout: 500ms, slo: 500ms}}
  - {workload: uniform, flags: {arrival-process: closed, in-flight: 1, number-clients: 1}}
  - {workload: uniform, flags: {rate: 30, balance: least-request, require-leader: yes}}
reports: on-demand
