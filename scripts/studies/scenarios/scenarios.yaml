# Every fault on three and five nodes where it applies, with and without pre-vote. Each runs once, or three times if
# there is a published result. `others` stands for the faults that are not named here, so a new fault is included if
# it fits these flags. A note names each that does not.
#
# Runs are short: the election timeout is 500 ms, and a fault lasts from 1 s to 5 s of 9 s of load. Compare results that
# were published for other timeouts in election timeouts, not in seconds.
system: [etcd, etcd-no-pre-vote]
topology: simple
workload: uniform
fault: [none, kill-n, leader-only, restart-all] # none of them ends at 5 s
flags: {number-nodes: [3, 5], failure-timeout: 500ms, link-latency: 2ms, rate: 100, duration: 9s, fault-at: 1s}

include:
  # Those of which the literature says what to expect, at the number of nodes that it speaks of.
  - {fault: [leader, partial-partition, chained, flaky-link], flags: {number-nodes: 3, fault-for: 4s}, repeats: 3}
  - {fault: [quorum-loss, constrained, no-quorum-leader], flags: {number-nodes: 5, fault-for: 4s}, repeats: 3}
  - {fault: [leader, partial-partition, flaky-link], flags: {number-nodes: 5, fault-for: 4s}}

  - {fault: [intermittent-partial, intermittent-full], flags: {number-nodes: [3, 5], fault-for: 4s, mtbf: 500ms}}
  - {fault: churn, flags: {number-nodes: [3, 5], fault-for: 4s, churn-slot: 2s}}
  - {fault: [add-learner, replace-member], flags: {number-nodes: [3, 5], duration: 14s, fault-at: 6s, fault-for: 4s}} # etcd wants its members connected for a while
  - {fault: lose-quorum, flags: {number-nodes: 3, duration: 24s, fault-at: 2s, fault-for: 4s}} # likewise
  - {fault: unread-log, flags: {number-nodes: [3, 5], fault-for: 4s, etcd-flag: log-level=debug}} # else it may write nothing to its log
  - {fault: cut, flags: {number-nodes: [3, 5], fault-for: 4s, fault-between: "leader,nodes"}}
  - {fault: shape, flags: {number-nodes: [3, 5], fault-for: 4s, fault-between: "leader,nodes", fault-latency: 50ms}}
  - {fault: others, flags: {number-nodes: 3, fault-for: 4s}}
  - {fault: others, flags: {number-nodes: 5, fault-for: 4s}}
