# What do faults do to etcd, and to the Kibishii workers that it coordinates?
# It takes about eight minutes, and needs root for the worker's disk. The figure is plots/kibishii-faults.pdf:
#
#     reckon matrix examples/kibishii-faults.yaml --result-location runs/kibishii
system: etcd
topology: wan
workload: uniform,kibishii
fault: [none, leader, partial-partition, intermittent-partial, intermittent-full]
flags:
  duration: 15s
  fault-at: 4s # otherwise kill-n begins with the load
  link-latency: 10ms
  kibishii-lease: 3s # shorter than the faults
  leader: n1 # with the next line, every run begins with the same distances to the leader
  balance: sticky
include:
  - {fault: kill-n, flags: {fault-target: follower}}
  - {fault: [isolate, lost-flush], flags: {fault-target: c2}}
expect:
  invalid: [{fault: lost-flush}] # the control: verification must find this damage
repeats: 3 # six give each median a 95 % interval
blocks: true
figures:
  - name: kibishii-faults
    x: fault
    panel: ["p50,p99", unanswered, longest pass, verification]
    label: {kill-n: follower killed, leader: leader killed, isolate: worker cut off, lost-flush: "control: lost flushes"}
    log-y: true
    width: 4.5in
