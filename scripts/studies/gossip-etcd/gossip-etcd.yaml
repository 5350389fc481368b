# What gossip and etcd are compared by where links are long: docs/gossip.md says what came of it, scripts/studies/gossip-etcd/run
# runs it. Clients use the member beside them alone, so that each member's own availability is seen.
#
# Four ways to ask the same: gossip with one durable copy before the answer (ack local, its default), and with a majority,
# which is etcd's durability; etcd with linearizable reads, and with reads from whatever the member has (serializable),
# which are what gossip's reads are.
system: gossip
topology: wan
workload: uniform
fault: [none, leader, kill-n, isolate, partial-partition, majority]
flags: {link-latency: 50ms, endpoints: pinned, duration: 9s, op-timeout: 2s}
seed: 1

include:
  - {flags: {ack: majority}}
  - {system: etcd}
  - {system: etcd, flags: {reads: serializable}}

  # Heals: one member is cut off for a second and connected for one, thirty times.
  - {fault: intermittent-full, flags: {mtbf: 1s, fault-at: 2s, fault-for: 60s, rate: 200, duration: 64s}}
  - {system: etcd, fault: intermittent-full, flags: {reads: serializable, mtbf: 1s, fault-at: 2s, fault-for: 60s, rate: 200, duration: 64s}}
