# What do the main faults do to etcd's latency and to Kibishii's workers, on a star and on a WAN?
# It takes under 20 minutes. The figure is plots/overview.pdf:
#
#     reckon matrix examples/faults.yaml --result-location runs/faults
system: etcd
topology: [simple, wan]
workload: uniform,kibishii
fault: [none, leader, partial-partition, intermittent-partial, intermittent-full, kill-n]
flags: {duration: 21s, rate: 30, link-loss: 1, mtbf: 3s}
repeats: 3 # each node leads once, and a random victim is the leader once
