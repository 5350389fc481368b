# How long are etcd's clients without service under each fault, on a star and on a WAN across the Atlantic?
# It takes about 15 minutes, or seconds as a draft with --simulate. The figure is plots/outage.pdf:
#
#     reckon matrix examples/outage.yaml --result-location runs/outage
system: etcd
topology: [star, wan]
workload: uniform
fault: [leader, kill-n, isolate]
flags:
  duration: 12s
  fault-at: 2s
  fault-for: 6s
  rate: 50
  slo: 1s # the same for all runs, so that they can be compared
  wan-regions: washington-dc,frankfurt,dallas
repeats: 6 # the fewest that give a median a 95 % interval
reports: on-demand
figures:
  - {name: outage, x: fault, color: topology, panel: outage, y-label: Outage (s)}
