# 1,040 power cuts of a single etcd, and 200 of all three members at once, under load. No write that was acknowledged may
# be missing afterwards: the check durable compares them all with etcd's own record. Each cut waits until the members
# serve again after the one before. At last 80 cuts of all five members of etcd 3.5.3, of which etcd-io/etcd#14140 and #14143
# report a stale read and a lost write.
#
#     reckon matrix --resume runs/power-cuts scripts/studies/disks/power-cuts.yaml                 some 30 minutes; once more goes on with it
#     awk -f scripts/studies/csv.awk -f scripts/studies/disks/table.awk runs/power-cuts/matrix.csv         the table of docs/disks.md
system: etcd
topology: simple
workload: uniform
fault: power-cut
seed: 1
repeats: 8
flags: {number-nodes: 1, power-cuts: 130, power-off: 50ms, fault-at: 1s, fault-for: 80s, duration: 120s, failure-timeout: 200ms, op-timeout: 2s, link-latency: 0, rate: 200}
include:
  - repeats: 5
    flags: {number-nodes: 3, fault-target: all, power-cuts: 40, power-off: 50ms, fault-at: 1s, fault-for: 80s, duration: 105s, failure-timeout: 200ms, op-timeout: 2s, link-latency: 0, rate: 200}
  - system: etcd@v3.5.3
    repeats: 2
    flags: {number-nodes: 5, fault-target: all, power-cuts: 40, power-off: 50ms, fault-at: 1s, fault-for: 80s, duration: 105s, failure-timeout: 200ms, op-timeout: 2s, link-latency: 0, rate: 200}
