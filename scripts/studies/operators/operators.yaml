# Three questions of operators. What does a rolling restart cost? What happens if the region with most nodes is lost?
# How long is a client down if its node goes silent? README.md beside this file has the results.
#
#     reckon matrix scripts/studies/operators/operators.yaml
system: etcd
topology: simple
workload: uniform
fault: rolling # as by a node agent that kills
flags: {number-nodes: 3, rate: 50, duration: 18s, fault-at: 3s, fault-for: 12s}
repeats: 8

include:
  # A rolling restart by the book.
  - {fault: rolling, flags: {signal: term, order: followers-first, move-leader: true}, repeats: 8}

  # Three of five members are in one region, and the leader among them.
  - {topology: wan, fault: [lose-region, cut-region], flags: {number-nodes: 5, wan-regions: "washington-dc,washington-dc,washington-dc,dallas,toronto", leader: washington-dc, fault-for: 8s}, repeats: 3}

  # The leader is cut off for half a minute, and the client next to it uses that member. When does the client notice?
  - {fault: isolate, flags: {leader: n1, balance: [sticky, balanced], client-keepalive: [0s, 10s], duration: 75s, fault-at: 5s, fault-for: 30s}, repeats: 1}
