# A study to copy and change: what do a killed leader and a partition cost? It takes about a minute:
#
#     reckon matrix examples/study.yaml --result-location runs/study
system: etcd
topology: simple
workload: uniform,kibishii
fault: [leader, partial-partition]
flags:
  duration: 12s
  rate: 50
  slo: 1s
