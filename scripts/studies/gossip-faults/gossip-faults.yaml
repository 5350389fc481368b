# Every fault on the gossip store, which must keep all its guarantees. Each fault gets the flags that it needs.
system: gossip
topology: wan
workload: sessions
fault: all
flags: {duration: 9s, failure-timeout: 500ms, link-latency: 5ms, op-timeout: 1s}
trials: true
seed: 1

# Kibishii's workers coordinate by leases and transactions, which gossip does not have.
# Its members write nothing to their logs that could be left unread.
exclude:
  - {fault: [kill-worker, corrupt-data, unread-log, rolling]}

include:
  - {fault: rolling, flags: {duration: 15s, failure-timeout: 500ms, link-latency: 5ms, op-timeout: 1s}} # three members, one after the other
  - {workload: set, fault: [leader, majority, restart-all, one-way]}
