# A lost quorum, and a member that stays away: a pass of scripts/kubernetes. Nodes turn NotReady after 50 s without a renewed
# lease, and their pods are evicted 300 s later.
system: etcd
topology: simple
workload: control-plane
fault: pause
flags: {kubernetes: v1.37.3, link-latency: 1ms, rate: 10, duration: 600s, fault-at: 6s, fault-for: 400s, fault-target: majority}

include:
  - {flags: {fault-for: 10s, duration: 45s}}
  - {flags: {fault-for: 60s, duration: 135s}}
  - {flags: {apiserver-liveness: "/livez?exclude=etcd"}}
  - {fault: leader, flags: {fault-target: leader, duration: 420s}}
  - {fault: leader, flags: {fault-target: leader, apiserver-etcd: all, fault-for: 70s, duration: 90s}}
