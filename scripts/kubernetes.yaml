# One member, or all for a moment: a pass of scripts/kubernetes. The faults last longer than the controllers' leases.
system: etcd
topology: simple
workload: control-plane
fault: [leader, pause, isolate, power-cut, slow-disk, rolling]
flags: {kubernetes: v1.37.3, link-latency: 1ms, rate: 20, duration: 60s, fault-at: 6s, fault-for: 25s}

include:
  - {fault: restart-all, flags: {fault-for: 1s, duration: 30s}}
  # A lost machine, with all that ran on it.
  - {fault: leader, flags: {fault-scope: host}}
  # Each API server uses all members; etcd elects sooner.
  - {fault: [leader, pause, isolate], flags: {apiserver-etcd: all}}
  - {fault: [leader, pause, isolate], flags: {failure-timeout: 500ms}}
