# A load that uses all of the machine's CPU time, without a fault.
system: [etcd, etcd@bin/etcd-fast-failover]
topology: star
workload: uniform
fault: none
flags: {duration: 20s, arrival-process: closed, in-flight: 256, write-ratio: 1, link-latency: 0}
repeats: 3
reports: on-demand
