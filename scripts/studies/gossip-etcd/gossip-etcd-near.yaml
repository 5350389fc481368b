# Gossip and etcd over short links, where their own processing time shows. Run one cell at a time.
# See gossip-etcd.yaml.
system: gossip
topology: simple
workload: uniform
fault: none
flags: {link-latency: 1ms, link-loss: [0, 5], number-clients: 3, balance: pinned, duration: 9s, op-timeout: 2s}
seed: 1

include:
  - {flags: {ack: majority}}
  - {system: etcd}
  - {system: etcd, flags: {reads: serializable}}

  # More members, at a rate that one core carries for all of them. 25 members of either store do not fit on one.
  - {flags: {rate: 20, link-loss: 0, number-nodes: [3, 5, 9]}}
  - {flags: {rate: 20, link-loss: 0, number-nodes: [3, 5, 9], ack: majority}}
  - {system: etcd, flags: {rate: 20, link-loss: 0, number-nodes: [3, 5, 9]}}
  - {system: etcd, flags: {rate: 20, link-loss: 0, number-nodes: [3, 5, 9], reads: serializable}}
