# One client keeps its sessions alive through n1, while the leader n2 goes silent. The script run builds the control.
name: isolate
system: etcd
topology: simple
workload: lease
fault: isolate
flags:
  balance: sticky
  leader: n2
  leases: 20
  lease-ttl: 8s
  link-latency: 1ms
  fault-at: 5s
  fault-for: 12s
  duration: 20s
repeats: 10
reports: on-demand
include:
  - {name: control-kill, fault: leader}
  - {name: control-corrected, system: etcd@bin/etcd-retry-renewal}
  - {name: power-cut, fault: power-cut, flags: {power-off: 11s}, repeats: 3}
  - {name: pause, fault: pause, repeats: 3}
  - {name: older, system: etcd@v3.6.18, repeats: 3}
  - {name: ttl-5s, flags: {lease-ttl: 5s}, repeats: 3}
  - {name: ttl-10s, flags: {lease-ttl: 10s}, repeats: 3}
  - {name: ttl-15s, flags: {lease-ttl: 15s, duration: 30s}, repeats: 3}
