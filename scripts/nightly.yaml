# Every fault on the built-in etcd, and planted damage that must be detected: make test-matrix. It runs every night.
#
# A new fault has its cell at once: `others` stands for every registered fault that this file does not name. With
# `trials`, a fault that needs flags or a workload of its own runs with those that it states itself, as churn does.
#
# A load lasts nine seconds. The fault lasts a third of that, which is six election timeouts.
system: etcd
topology: simple
workload: uniform
fault: [none, leader-only, kill-n, restart-all, partial-partition, isolate-follower,
  one-way, one-way-in, majority, bridge, chained, flaky-link, slow-link, lossy, lost-flush, restore-empty,
  drop-connections, restore-snapshot, others]
flags: {number-nodes: 3, duration: 9s, failure-timeout: 500ms, link-latency: 5ms, op-timeout: 1s, etcd-verify: all}
trials: true
repeats: 1
seed: 1

include:
  # These outlast the limit on the time to recover. Otherwise an etcd that only waits for the heal would meet it.
  - {fault: [leader, pause, isolate], flags: &outlasting {duration: 10s, fault-at: 2s, fault-for: 6s}}

  # Without a target, kill-n hits the leader only by chance.
  - {fault: kill-n, flags: {fault-target: [follower, leader]}}

  # Faults that flap: three times while they last.
  - {fault: [intermittent-partial, intermittent-full], flags: &often {mtbf: 500ms}}

  # Faults that are injected several times take longer.
  - {fault: rolling, flags: {duration: 12s}}
  - {fault: upgrade, flags: {to-version: /proc/self/exe, duration: 12s}}
  - {fault: downgrade, flags: {to-version: v3.6.16, duration: 30s, fault-at: 16s, fault-for: 9s}}

  # Only a verbose node fills a log that nobody reads.
  - {fault: unread-log, flags: {etcd-flag: log-level=debug, rate: 200}}

  # Faults that need five nodes.
  - {fault: [ring, quorum-loss, constrained, no-quorum-leader], flags: {number-nodes: 5}}

  # Killing a worker needs passes that are long enough to be interrupted. It causes no election, so the election timeout
  # may be longer.
  - {workload: "uniform,kibishii", fault: kill-worker, flags: {number-clients: 2, failure-timeout: 1s, rate: 50, kibishii-files: 100, kibishii-length: 65536, kibishii-lease: 2s}}

  # Only the built-in etcd shows what an application watches.
  - {topology: [simple, wan], workload: app, fault: rewrite-keys, flags: {app: etcdctl watch k, app-setup: etcdctl put k v, app-rules: true}}
  - topology: [simple, wan]
    workload: app
    fault: [drop-requests, drop-replies, watch-gap]
    flags:
      app: sh -c 'while :; do etcdctl put out v; etcdctl get in; etcdctl watch --rev 1 in -- false; sleep 0.5; done'
      app-setup: etcdctl put in v
      app-ignore: watches
      fault-at: 1s
      fault-for: 6s

  # The other topology, and the other workload.
  - {topology: wan, fault: leader, flags: *outlasting}
  # These outlast the limit on the workers' stall. With three workers, each node has one.
  - {workload: "uniform,kibishii", fault: [leader, partial-partition], flags: {number-clients: 3, duration: 14s, fault-at: 2s, fault-for: 10s}}

  # The client's remedies for a node that is cut off. Locks need the longer timeout.
  - {workload: &loads ["uniform,kibishii", "append,lease,lock"], fault: [partial-partition, leader], flags: {balance: least-request, op-timeout: 5s, duration: 10s, fault-at: 2s, fault-for: 6s}}
  - {workload: *loads, fault: [partial-partition, leader], flags: {require-leader: [yes, retry], op-timeout: 5s, duration: 10s, fault-at: 2s, fault-for: 6s}}

  # Two faults at once, and etcd without pre-vote.
  - {fault: "leader,shape", flags: {number-nodes: 5, fault-between: nodes, fault-loss: 5}}
  - {system: etcd-no-pre-vote, fault: intermittent-full, flags: *often}

  # Planted damage, which must be detected: damaged files of a worker, a server that lies, and one that loses its data when
  # it is killed.
  - {workload: "uniform,kibishii", fault: corrupt-data, flags: {corrupt: [flip, truncate, delete, swap, add], number-clients: 2}}
  - {workload: "uniform,filetree", fault: corrupt-data, flags: {corrupt: [misplace, lose], number-clients: 2}}
  - {system: memory-liar, fault: none, flags: {duration: 3s}}
  - {system: memory, fault: leader}

# A member that has lost what it acknowledged, and comes back under its old identity, ends with a panic: Raft excludes that.
expect:
  invalid:
    - fault: [corrupt-data, lost-flush, restore-empty]
    - system: [memory-liar, memory]

# So wide that a busy machine does not exceed them, but an etcd that does not recover does.
thresholds:
  - where: {fault: none, system: etcd}
    limits: ["outage <= 3s", "acknowledged >= 90%"]
  - where: {fault: [leader, pause, isolate], system: etcd}
    limits: ["ttr <= 5s"]
  - where: {workload: "uniform,kibishii", fault: [leader, partial-partition]}
    limits: ["stall < 8s", "failed passes = 0"]
  - where: {workload: "uniform,kibishii", fault: kill-worker}
    limits: ["stall < 8s"]
