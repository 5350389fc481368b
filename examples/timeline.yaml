# A bad quarter of an hour, shortened: a flaky link, during which the leader dies, and a follower that is
# repeatedly cut off and reconnected.
#
#   reckon etcd simple uniform --faults examples/timeline.yaml --number-nodes 5 --duration 60s
#
# fault   a name from reckon list
# at      since the start of the load; without it as --fault-at says, else the fault's own time
# for     how long; without it as --fault-for says, else the fault's own length
# target  leader, follower, followers, random, majority, all, or nodes such as [n2, n3]; without it the fault's own
# with    the fault's own flags
- {fault: flaky-link, at: 5s, for: 20s}
- {fault: leader, at: 10s, for: 5s}
- fault: pause
  at: 30s
  for: 3s
  target: follower
- fault: intermittent-full
  at: 35
  for: 8s
  with: {mtbf: 500ms, cut: reset}
- {fault: isolate, at: 48s, for: 5s, target: n2, with: {cut: link-down}}
