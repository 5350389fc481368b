# The nightly (scripts/nightly) runs every fault word on the newest etcd, on the topology simple. These four axes are
# covered pairwise: each value of one meets each value of the other three in some cell, where the words fit together.
#
#   system     etcd (the newest, built in), and the newest patches of the two minor versions before it
#   topology   simple, wan
#   workload   uniform, and uniform beside kibishii
#   fault      every word of reckon list
#
# How the pairs are covered: each fault except corrupt-data (on the newest etcd only) runs on all three systems, on the
# newest with simple and uniform. The two older ones have two cells for each fault in which to combine it with wan and
# kibishii, both in the same cell. Half of the faults do that with one version and half with the other, so that each
# version meets each topology and each workload:
#
#   one half         3.5 wan uniform,kibishii    3.6 simple uniform
#   the other half   3.5 simple uniform          3.6 wan uniform,kibishii
#
# That leaves the newest etcd without wan and kibishii, and each of these without the other; two more cells cover them.
#
# A new fault word has its cells at once: `others` stands for every registered fault that this file does not name, and with
# `trials` one that needs flags or a workload of its own runs with those that it states itself (churn and timeline do).
# A test of the command checks all of the above.
#
# A load lasts nine seconds, a third of which the fault lasts: six of the election timeouts used here.
system: etcd
topology: simple
workload: uniform
fault: [none, leader, leader-only, pause, kill-n, restart-all, partial-partition, isolate, isolate-follower,
  one-way, one-way-in, majority, bridge, chained, flaky-link, slow-link, lossy, lost-flush, restore-empty, others]
flags: {number-nodes: 3, duration: 9s, failure-timeout: 500ms, link-latency: 5ms, op-timeout: 1s, etcd-verify: all}
trials: true
seed: 1

include:
  # The two halves of the faults above.
  - {system: etcd@v3.5.35, topology: wan, workload: "uniform,kibishii", fault: &one [none, leader, pause, partial-partition, isolate, one-way, majority, chained, slow-link, lost-flush, restore-empty, others]}
  - {system: etcd@v3.6.16, fault: *one}
  - {system: etcd@v3.5.35, fault: &other [leader-only, kill-n, restart-all, isolate-follower, one-way-in, bridge, flaky-link, lossy]}
  - {system: etcd@v3.6.16, topology: wan, workload: "uniform,kibishii", fault: *other}

  # Without a target, kill-n hits the leader only by chance.
  - {fault: kill-n, flags: {fault-target: [follower, leader]}}

  # Faults that flap: three times while they last.
  - {fault: &flap [intermittent-partial, intermittent-full], flags: &often {mtbf: 500ms}}
  - {system: etcd@v3.5.35, topology: wan, workload: "uniform,kibishii", fault: *flap, flags: *often}
  - {system: etcd@v3.6.16, fault: *flap, flags: *often}

  # A fault that is injected several times, which takes longer.
  - {fault: rolling, flags: &long {duration: 12s}}
  - {system: etcd@v3.5.35, fault: rolling, flags: *long}
  - {system: etcd@v3.6.16, topology: wan, workload: "uniform,kibishii", fault: rolling, flags: *long}

  # Members change their version, by one minor version each time. One that has Kibishii's watches open takes some seven
  # seconds to end, and must then stay away for a while to count as struck.
  - {fault: upgrade, flags: {to-version: /proc/self/exe, duration: 12s}}
  - {system: etcd@v3.5.35, fault: upgrade, flags: {to-version: v3.6.16, duration: 12s}}
  - {system: etcd@v3.6.16, topology: wan, workload: "uniform,kibishii", fault: upgrade, flags: {duration: 100s, fault-at: 4s, fault-for: 92s}}
  - {fault: downgrade, flags: {to-version: v3.6.16, duration: 30s, fault-at: 16s, fault-for: 9s}}
  - {system: etcd@v3.6.16, topology: wan, workload: "uniform,kibishii", fault: downgrade, flags: {to-version: v3.5.35, duration: 112s, fault-at: 16s, fault-for: 92s}}

  # Nobody reads a member's log, of which there is enough only where it says more than usual.
  - {fault: unread-log, flags: &verbose {etcd-flag: log-level=debug, rate: 200}}
  - {system: etcd@v3.5.35, topology: wan, workload: "uniform,kibishii", fault: unread-log, flags: *verbose}
  - {system: etcd@v3.6.16, fault: unread-log, flags: *verbose}

  # The older versions can take three minutes to notice a silent peer connection: see docs/faults.md.
  - {fault: drop-connections}
  - {system: etcd@v3.5.35, topology: wan, workload: "uniform,kibishii", fault: drop-connections, flags: &silent {duration: 180s, fault-at: 3s}}
  - {system: etcd@v3.6.16, fault: drop-connections, flags: *silent}

  # Kibishii's workers watch etcd, so their restore must not reuse revisions.
  - {system: [etcd, etcd@v3.6.16], fault: restore-snapshot}
  - {system: etcd@v3.5.35, topology: wan, workload: "uniform,kibishii", fault: restore-snapshot, flags: {bump-revision: 1000000, mark-compacted: true}}

  # Faults that need five nodes.
  - {fault: &five [ring, quorum-loss, constrained, no-quorum-leader], flags: &nodes {number-nodes: 5}}
  - {system: etcd@v3.5.35, fault: *five, flags: *nodes}
  - {system: etcd@v3.6.16, topology: wan, workload: "uniform,kibishii", fault: *five, flags: *nodes}

  # A worker is killed: that needs workers, and passes long enough to be interrupted. It causes no election, so the
  # election timeout may be longer.
  - {workload: "uniform,kibishii", fault: kill-worker, flags: &workers {number-clients: 2, failure-timeout: 1s, rate: 50, kibishii-files: 100, kibishii-length: 65536, kibishii-lease: 2s}}
  - {system: etcd@v3.5.35, topology: wan, workload: "uniform,kibishii", fault: kill-worker, flags: {failure-timeout: 1s, rate: 50, kibishii-files: 100, kibishii-length: 65536, kibishii-lease: 2s}}
  - {system: etcd@v3.6.16, workload: "uniform,kibishii", fault: kill-worker, flags: *workers}

  # Only the built-in etcd shows what an application watches.
  - {topology: [simple, wan], workload: app, fault: rewrite-keys, flags: {app: etcdctl watch k, app-setup: etcdctl put k v, app-rules: true}}
  - topology: [simple, wan]
    workload: app
    fault: [drop-requests, drop-replies, watch-gap]
    flags:
      app: sh -c 'while :; do etcdctl put out v; etcdctl get in; timeout 1 etcdctl watch in; done'
      app-setup: etcdctl put in v
      app-ignore: watches
      fault-at: 1s
      fault-for: 6s

  # The remaining pairs.
  - {topology: wan, fault: leader}
  - {workload: "uniform,kibishii", fault: leader}

  # Two faults at once, and etcd without pre-vote.
  - {fault: "leader,lossy", flags: {number-nodes: 5}}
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
  - where: {fault: none, system: [etcd, etcd@v3.5.35, etcd@v3.6.16]}
    max_unavailability_ms: 3000
    min_ok_ratio: 0.9
  - where: {fault: [leader, pause, isolate], system: [etcd, etcd@v3.5.35, etcd@v3.6.16]}
    max_ttr_ms: 5000
