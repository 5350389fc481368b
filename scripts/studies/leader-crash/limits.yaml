# Faults that close no connection, resets of a healthy leader's connections, and a shorter election timeout.
system: [etcd, etcd@bin/etcd-fast-failover]
topology: star
workload: uniform
fault: [isolate, reset]
flags: {duration: 75s, fault-at: 3s, fault-for: 3s, fault-every: 6s, rate: 30, max-key: 9, slo: 1s, link-loss: 1}
include: {system: etcd, fault: leader, flags: {failure-timeout: 400ms, duration: 183s}}
repeats: 1
reports: on-demand
