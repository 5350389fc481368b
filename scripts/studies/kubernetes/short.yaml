# One member fails for 25 s, which is longer than the controllers' leases. Or the quorum is lost for 60 s.
system: etcd
topology: simple
workload: control-plane
fault: [leader, pause, isolate]
flags:
  kubernetes: v1.37.3
  tls: all
  link-latency: 1ms
  rate: 20
  duration: 60s
  fault-at: 6s
  fault-for: 25s
  apiserver-etcd: [own, all]
repeats: 3

include:
  - {fault: power-cut, flags: {apiserver-etcd: own}}
  - {fault: pause, flags: {apiserver-etcd: own, fault-target: majority, fault-for: 60s, duration: 110s, rate: 10}}
