# What empty probes cost a failover: six elections in each run, with a round trip of 100 ms.
system: [etcd, etcd@bin/etcd-empty-probes]
topology: simple
workload: uniform
fault: leader
flags: {link-latency: 50ms, write-ratio: 1, fault-at: 3s, fault-for: 3s, fault-every: 7s, duration: 45s}
pair: system
repeats: 1
reports: on-demand
