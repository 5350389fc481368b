# What do the main faults cost etcd's clients and Kibishii's workers, on a star and on a WAN across the Atlantic?
# It takes about 20 minutes. The figure is plots/overview.pdf:
#
#     reckon matrix examples/faults.yaml --result-location runs/faults
system: [etcd, etcd-no-pre-vote]
topology: [star, wan]
workload: uniform,kibishii
fault: [none, leader, kill-n, partial-partition, intermittent-partial, intermittent-full]
flags:
  duration: 18s
  fault-at: 3s
  fault-for: 10s
  mtbf: 2s # the intermittent faults alternate between cut and healed
  mtbf-jitter: 50 # a fixed period would favour one of the topologies
  rate: 30
  max-key: 9
  slo: 1s
  link-loss: 1
  number-clients: [1, 3] # a WAN has this many in each region, so both topologies get three workers
  wan-regions: washington-dc,frankfurt,dallas
exclude:
  - {topology: star, number-clients: 1}
  - {topology: wan, number-clients: 3}
  # Without pre-vote, a node that returns from a full partition forces an election.
  - {system: etcd-no-pre-vote, fault: [none, leader, kill-n, partial-partition, intermittent-partial]}
repeats: 3 # each node leads once, and a random victim is the leader once
