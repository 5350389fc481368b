# Settings that an operator might try against the flood, at one of the rates of flood.yaml.
system: etcd
topology: simple
workload: uniform
fault: leader
flags:
  link-rate: 5mbit
  payload-size: 1000
  duration: 30s
  settle-timeout: 15m
  etcd-flag: [snapshot-catchup-entries=100, heartbeat-interval=200]
repeats: 1
reports: on-demand
