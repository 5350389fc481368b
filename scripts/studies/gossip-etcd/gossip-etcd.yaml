# Gossip and etcd over long links; docs/tools/gossip.md has the results. Each client uses only its nearest node, so that each
# node's availability shows.
#
# There are four configurations. Gossip acknowledges after one durable copy (ack local, its default), or after a
# majority as etcd does. etcd serves linearizable reads, or serializable reads from the node's own state as gossip does.
system: gossip
topology: wan
workload: uniform
fault: [none, leader, kill-n, isolate, partial-partition, majority]
flags: {link-latency: 50ms, balance: pinned, duration: 9s, op-timeout: 2s}
seed: 1

include:
  - {flags: {ack: majority}}
  - {system: etcd}
  - {system: etcd, flags: {reads: serializable}}

  # Heals: one member is cut off for a second and connected for one, thirty times.
  - {fault: intermittent-full, flags: {mtbf: 1s, fault-at: 2s, fault-for: 60s, rate: 200, duration: 64s}}
  - {system: etcd, fault: intermittent-full, flags: {reads: serializable, mtbf: 1s, fault-at: 2s, fault-for: 60s, rate: 200, duration: 64s}}
