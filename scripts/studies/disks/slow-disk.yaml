# How slow must the disk of etcd's leader be to cause an election? The election timeout is 500 ms, and the disk is slow
# for 16 election timeouts. This takes about 25 minutes.
system: [etcd, etcd@v3.6.16, etcd@v3.5.35]
topology: simple
workload: uniform
fault: slow-disk
seed: 1
repeats: 6
flags:
  number-nodes: 3
  failure-timeout: 500ms
  link-latency: 1ms
  rate: 50
  op-timeout: 2s
  duration: 11s
  fault-at: 2s
  fault-for: 8s
  disk-delay: [100ms, 150ms, 200ms, 250ms]
