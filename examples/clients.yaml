# Which settings keep etcd's client away from a node that is cut off? The flags are those of the star in faults.yaml.
# It takes about 20 minutes. The figure is plots/overview.pdf:
#
#     reckon matrix examples/clients.yaml --result-location runs/clients
system: etcd
topology: simple
workload: uniform
fault: [none, partial-partition, intermittent-partial]
flags:
  balance: [balanced, least-request]
  require-leader: [no, yes, retry]
  duration: 18s
  fault-at: 3s
  fault-for: 10s
  mtbf: 2s
  mtbf-jitter: 50
  rate: 30
  max-key: 9
  slo: 1s
  link-loss: 1
  number-clients: 3
exclude:
  - {balance: least-request, require-leader: yes} # a node that refuses at once looks idle, and attracts requests
repeats: 3
reports: on-demand
