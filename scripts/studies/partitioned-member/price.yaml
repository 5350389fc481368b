# What least-request costs a closed loop: its peak throughput, and its throughput after a partition has healed.
system: etcd
topology: simple
workload: uniform
fault: none
flags:
  balance: [balanced, least-request]
  arrival-process: closed
  in-flight: 128
  write-ratio: 1
  link-latency: 0
  warmup: 1s
  duration: 4s
  slo: 1s
include:
  - fault: partial-partition
    flags: {in-flight: 8, write-ratio: 0.5, link-latency: 20ms, warmup: 0s, duration: 23s, fault-at: 3s, fault-for: 10s}
repeats: 3
reports: on-demand
