# What do faults do to the latency of etcd, and to the Kibishii workers that it coordinates?
# It takes about ten minutes. The figure is plots/kibishii-faults.pdf:
#
#     reckon matrix examples/kibishii-faults.yaml --result-location runs/kibishii
system: etcd
topology: [simple, wan]
workload: uniform,kibishii
fault: [none, leader, partial-partition, intermittent-partial, intermittent-full, kill-n]
flags:
  duration: 18s
  fault-at: 6s # otherwise kill-n begins with the load
repeats: 2 # six give each median a 95 % interval
figures:
  - name: kibishii-faults
    x: fault
    columns: topology
    panel: ["p50,p99", verification]
    log-y: true
