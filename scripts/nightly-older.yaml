# The faults of nightly.yaml on pinned patches of the two minor versions before the built-in etcd: make test-older.
#
# Together, the two files cover these four axes pairwise. Each value of one meets each value of the others in some cell,
# if they can be combined. A test of the command checks that.
#
#   system     the built-in etcd, and the two older versions
#   topology   simple, wan; any other needs one cell on each system, and does not meet every fault
#   workload   uniform, and uniform beside kibishii
#   fault      every fault of reckon list
#
# Each fault has two cells here. Half of the faults meet wan and kibishii on one version, and half on the other:
#
#   one half         3.5 wan uniform,kibishii    3.6 simple uniform
#   the other half   3.5 simple uniform          3.6 wan uniform,kibishii
system: etcd@v3.6.16
topology: simple
workload: uniform
fault: [none, partial-partition, one-way, majority, chained, slow-link, lost-flush, restore-empty,
  corrupt-data, rewrite-keys, drop-requests, drop-replies, watch-gap, others]
flags: {number-nodes: 3, duration: 9s, failure-timeout: 500ms, link-latency: 5ms, op-timeout: 1s, etcd-verify: all}
trials: true
seed: 1

# These do not depend on etcd's version, or need the built-in etcd. They are named above so that `others` omits them.
exclude:
  - fault: [corrupt-data, rewrite-keys, drop-requests, drop-replies, watch-gap]

include:
  # The rest of the two halves.
  - {system: etcd@v3.5.35, topology: wan, workload: "uniform,kibishii", fault: [none, partial-partition, one-way, majority, chained, slow-link, lost-flush, restore-empty, others]}
  - {system: etcd@v3.5.35, fault: &other [leader-only, kill-n, restart-all, isolate-follower, one-way-in, bridge, flaky-link, lossy]}
  - {system: etcd@v3.6.16, topology: wan, workload: "uniform,kibishii", fault: *other}

  # These faults need the same flags as in nightly.yaml.
  - {system: etcd@v3.6.16, fault: &failover [leader, pause, isolate], flags: &outlasting {duration: 10s, fault-at: 2s, fault-for: 6s}}
  - {system: etcd@v3.5.35, topology: wan, workload: "uniform,kibishii", fault: *failover, flags: *outlasting}
  - {system: etcd@v3.5.35, topology: wan, workload: "uniform,kibishii", fault: &flap [intermittent-partial, intermittent-full], flags: &often {mtbf: 500ms}}
  - {system: etcd@v3.6.16, fault: *flap, flags: *often}
  - {system: etcd@v3.5.35, fault: rolling, flags: &long {duration: 12s}}
  - {system: etcd@v3.6.16, topology: wan, workload: "uniform,kibishii", fault: rolling, flags: *long}
  - {system: etcd@v3.5.35, topology: wan, workload: "uniform,kibishii", fault: unread-log, flags: &verbose {etcd-flag: log-level=debug, rate: 200}}
  - {system: etcd@v3.6.16, fault: unread-log, flags: *verbose}
  - {system: etcd@v3.5.35, fault: &five [ring, quorum-loss, constrained, no-quorum-leader], flags: &nodes {number-nodes: 5}}
  - {system: etcd@v3.6.16, topology: wan, workload: "uniform,kibishii", fault: *five, flags: *nodes}
  - {system: etcd@v3.5.35, topology: wan, workload: "uniform,kibishii", fault: kill-worker, flags: {failure-timeout: 1s, rate: 50, kibishii-files: 100, kibishii-length: 65536, kibishii-lease: 2s}}
  - {system: etcd@v3.6.16, workload: "uniform,kibishii", fault: kill-worker, flags: {number-clients: 2, failure-timeout: 1s, rate: 50, kibishii-files: 100, kibishii-length: 65536, kibishii-lease: 2s}}

  # Nodes change their version by one minor version at a time. A node with Kibishii's watches takes about seven seconds to
  # stop, and must then stay down for a while to count as injected.
  - {system: etcd@v3.5.35, fault: upgrade, flags: {to-version: v3.6.16, duration: 12s}}
  - {system: etcd@v3.6.16, topology: wan, workload: "uniform,kibishii", fault: upgrade, flags: {duration: 100s, fault-at: 4s, fault-for: 92s}}
  - {system: etcd@v3.6.16, topology: wan, workload: "uniform,kibishii", fault: downgrade, flags: {to-version: v3.5.35, duration: 112s, fault-at: 16s, fault-for: 92s}}

  # reconfigure stops the nodes in the same way.
  - {system: etcd@v3.6.16, fault: reconfigure, flags: {to-setting: election-timeout=1000, duration: 12s}}
  - {system: etcd@v3.5.35, topology: wan, workload: "uniform,kibishii", fault: reconfigure, flags: {to-setting: election-timeout=1000, duration: 100s, fault-at: 4s, fault-for: 92s}}

  # These versions can take three minutes to notice a silent peer connection: see docs/studies/known-bugs.md.
  - {system: etcd@v3.5.35, topology: wan, workload: "uniform,kibishii", fault: drop-connections, flags: &silent {duration: 180s, fault-at: 3s}}
  - {system: etcd@v3.6.16, fault: drop-connections, flags: *silent}

  # The restore reuses revisions.
  - {system: etcd@v3.6.16, fault: restore-snapshot}
  - {system: etcd@v3.5.35, topology: wan, workload: "uniform,kibishii", fault: restore-snapshot}

# The expectations and thresholds are those of nightly.yaml.
expect:
  invalid:
    - fault: [lost-flush, restore-empty]
thresholds:
  - where: {fault: none}
    limits: ["outage <= 3s", "acknowledged >= 90%"]
  - where: {fault: [leader, pause, isolate]}
    limits: ["ttr <= 5s"]
