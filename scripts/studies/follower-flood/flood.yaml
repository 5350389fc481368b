# How long a restarted leader takes to rejoin, with and without entries in raft's probes. The script run builds the
# second etcd.
system: [etcd, etcd@bin/etcd-empty-probes]
topology: simple
workload: uniform
fault: leader
flags:
  link-rate: [2mbit, 5mbit, 10mbit, 20mbit, 50mbit]
  payload-size: 1000
  duration: 30s
  settle-timeout: 15m
pair: system
repeats: 2
reports: on-demand
figures:
  - name: follower-flood
    x: link-rate
    color: system
    panel: rejoin
    log-y: true
    label: {etcd@etcd-empty-probes: with empty probes}
