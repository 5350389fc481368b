# Failures of 400 s. Nodes turn NotReady after 50 s without a renewed lease, and their pods are evicted 300 s later.
system: etcd
topology: simple
workload: control-plane
fault: pause
flags:
  kubernetes: v1.37.3
  tls: all
  link-latency: 1ms
  rate: 10
  duration: 600s
  fault-at: 6s
  fault-for: 400s
  fault-target: majority
  apiserver-liveness: [/livez, "/livez?exclude=etcd"]

include:
  - {fault: leader, flags: {fault-target: leader, duration: 420s, apiserver-liveness: /livez}}
