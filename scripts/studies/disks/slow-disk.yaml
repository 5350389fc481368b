# How slow must the disk of etcd's leader be to unseat it? The election timeout is 500 ms, of which the delay of each flush
# is a part or a multiple; the disk is slow for 16 election timeouts.
#
#     reckon matrix --resume runs/slow-disk scripts/studies/disks/slow-disk.yaml                   some 25 minutes; once more goes on with it
#     awk -f scripts/studies/csv.awk -f scripts/studies/disks/table.awk runs/slow-disk/matrix.csv          the table of docs/disks.md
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
