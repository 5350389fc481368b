# How long are clients without service if the leader stands still?
system: etcd
topology: simple
workload: uniform
fault: hiccup
flags:
  duration: 10s
  hiccup-length: [500ms, 1500ms, 3s]
figures:
  - {name: hiccups, x: hiccup-length, panel: outage}
