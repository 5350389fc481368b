# Five minutes of repeated faults under the workloads with the strictest checks. Unchanged etcd is the control.
system: [etcd, etcd@bin/etcd-fast-failover]
topology: star
workload: [append, lease]
fault: [leader, reset]
flags: {duration: 5m, fault-at: 3s, fault-for: 3s, fault-every: 10s, rate: 30, link-loss: 1}
repeats: 1
reports: on-demand
