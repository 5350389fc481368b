# No false alarm: every workload that holds etcd to its guarantees, under every fault. No cell may be invalid.
#
#     make guarantees
system: etcd
topology: simple
workload: [uniform, mixed, watch, lease, lock, append, kubernetes]
fault: all
trials: true
flags: {duration: 20s, hash-every: 4s}
seed: 1
include:
  - {workload: "watch,lease", fault: [none, leader, pause, majority], flags: {duration: 20s, compact-every: 2s, defrag-every: 3s, hash-every: 0s}, repeats: 5}
