# Written by reckon search, which continues from here.
search: 1
begun: 209
clock: 33m47.2s
failures:
  - area: etcd-3.7
    times: 1
    runs: [17]
    evidence: 'recovers: n2 ended by itself: exit status 2, after: panic: runtime error: invalid memory address or nil pointer dereference'
    command: reckon etcd simple kubernetes timeline --auth=true --defrag-every=2s --duration=14s --etcd-flag=snapshot-count=50 --etcd-flag=snapshot-catchup-entries=10 --failure-timeout=500ms '--faults=bridge at=1.92s for=6.33s' --hash-every=3s --link-latency=1ms --number-clients=1 --number-nodes=5 --rate=60 --seed=17
  - area: downgrade
    times: 3
    runs: [44, 54, 122]
    evidence: 'recovers: n3 ended by itself: exit status 1, after: discovery failed: incompatible with current running cluster'
    command: reckon etcd simple append,lease timeline --compact-every=2s --duration=20s --etcd-flag=snapshot-count=50 --etcd-flag=snapshot-catchup-entries=10 --failure-timeout=1s '--faults=downgrade at=5s for=10s to-version=v3.6; detach-follower at=4.47s for=970ms; replace-member at=11.94s for=4.49s target=random' --link-latency=1ms --rate=200 --seed=44
  - area: clocks
    times: 2
    runs: [110, 112]
    evidence: 'lost-update: acknowledged writes of 4 keys were undone by earlier ones, or are gone: 48, 52, 58, 68'
    command: reckon simulate gossip simple uniform timeline --duration=20s --failure-timeout=500ms '--faults=majority at=11.12s for=6.88s; clock-skew clock-by=400ms at=11.54s for=6.46s' --link-latency=5ms --number-nodes=3 --seed=110
  - area: etcd-3.7
    times: 2
    runs: [174, 205]
    evidence: 'watch: stream c1/10, 36.2 s: got w2/0=w0000000rs at revision 102, though it was to begin after revision 102, at which it was created'
    command: reckon etcd simple watch timeline --duration=14s --etcd-flag=snapshot-count=50 --etcd-flag=snapshot-catchup-entries=10 --failure-timeout=1s '--faults=one-way-in at=6.46s for=3.6s target=all; failing-disk at=7.46s for=5.14s target=follower; power-cut at=11.2s for=1.4s' --hash-every=3s --link-latency=5ms --number-clients=1 --number-nodes=5 --rate=200 --seed=174
areas:
  clocks:
    runs: 55
    valid: 53
    invalid: 2
    simulated: true
    time: 5m54.4s
    new: 68
    yield: 0.402
    faults: {clock-jump: {runs: 25, valid: 25}, clock-skew: {runs: 20, valid: 18, invalid: 2}, leader: {runs: 25, valid: 25}, majority: {runs: 15, valid: 13, invalid: 2}, pause: {runs: 18, valid: 18}, power-cut: {runs: 14, valid: 14}}
    leads:
      - run: 130
        words: [gossip, simple, uniform]
        flags: {duration: [20s], failure-timeout: [500ms], link-latency: [5ms], number-nodes: ["5"]}
        faults: [{fault: clock-skew clock-by=400ms, at: 6.45s, for: 4.66s, target: all}, {fault: leader, at: 11.12s, for: 6.49s}]
        new: 1
        such as: 'leaders: a b c d c'
        varied: 1
      - run: 132
        words: [gossip, simple, uniform]
        flags: {duration: [20s], failure-timeout: [500ms], link-latency: [5ms], number-nodes: ["5"]}
        faults: [{fault: leader, at: 11.12s, for: 6.49s}, {fault: leader, at: 16s, for: 2s, target: random}]
        new: 1
        such as: 'order: somebody leads, leader healed'
        varied: 1
      - run: 139
        words: [gossip, simple, uniform]
        flags: {duration: [20s], failure-timeout: [500ms], link-latency: [5ms], number-nodes: ["5"]}
        faults: [{fault: leader, at: 11.12s, for: 6.49s}, {fault: leader, at: 16s, for: 2s, target: random}, {fault: clock-skew clock-by=400ms, at: 16s, for: 2s, target: random}]
        new: 3
        such as: 'leaders: a b c b d c'
        varied: 1
      - run: 148
        words: [gossip, simple, uniform]
        flags: {duration: [20s], failure-timeout: [500ms], link-latency: [5ms], number-nodes: ["5"]}
        faults: [{fault: leader, at: 11.12s, for: 6.49s}, {fault: leader, at: 16s, for: 2s, target: random}, {fault: clock-skew clock-by=400ms, at: 16s, for: 2s, target: random}]
        new: 1
        such as: 'order: clock-skew struck, down'
        varied: 1
      - run: 152
        words: [gossip, simple, uniform]
        flags: {duration: [20s], failure-timeout: [500ms], link-latency: [5ms], number-nodes: ["5"]}
        faults: [{fault: leader, at: 11.12s, for: 6.49s}, {fault: clock-skew clock-by=400ms, at: 16s, for: 2s, target: random}, {fault: clock-jump clock-by=30s, at: 16s, for: 2s}]
        new: 1
        such as: 'order: somebody leads, clock-skew healed'
        varied: 2
      - run: 165
        words: [gossip, simple, uniform]
        flags: {duration: [20s], failure-timeout: [500ms], link-latency: [5ms], number-nodes: ["5"]}
        faults: [{fault: leader, at: 11.12s, for: 6.49s}, {fault: clock-skew clock-by=400ms, at: 16s, for: 2s, target: random}, {fault: majority, at: 16s, for: 2s}]
        new: 1
        such as: 'order: up, clock-skew healed'
        varied: 1
      - run: 172
        words: [gossip, simple, sessions]
        flags: {duration: [20s], failure-timeout: [1s], link-latency: [1ms], number-nodes: ["3"]}
        faults: [{fault: clock-skew clock-by=400ms, at: 9.42s, for: 7.51s}]
        new: 1
        such as: 'order: up, clock-skew struck'
        varied: 1
      - run: 190
        words: [gossip, simple, sessions]
        flags: {duration: [20s], failure-timeout: [500ms], link-latency: [1ms], number-nodes: ["5"]}
        faults: [{fault: majority, at: 2.42s, for: 4.02s}]
        new: 1
        such as: 'near miss: settled after 16 s or more, with majority in clocks'
        varied: 0
  disaster:
    runs: 18
    valid: 15
    time: 13m15.8s
    new: 87
    yield: 0.71
    faults: {defrag: {runs: 1, valid: 1}, leader: {runs: 4, valid: 4}, lose-quorum: {runs: 1, valid: 0}, pause: {runs: 2, valid: 2}, power-cut: {runs: 4, valid: 4}, restore-snapshot: {runs: 2, valid: 0}, torn-write: {runs: 7, valid: 7}}
    leads:
      - run: 28
        words: [etcd, simple, mixed]
        flags: {auth: ["true"], compact-every: [2s], duration: [26s], failure-timeout: [500ms], link-latency: [5ms]}
        faults: [{fault: torn-write, at: 5.81s, for: 4.89s, target: all}]
        new: 1
        such as: 'log: # [term: # ignored a MsgVote message with lower term from #'
        varied: 0
      - run: 30
        words: [etcd, simple, 'watch,lease']
        flags: {auth: ["true"], duration: [26s], etcd-flag: [snapshot-count=50, snapshot-catchup-entries=10], failure-timeout: [1s], link-latency: [1ms]}
        faults: [{fault: power-cut, at: 7.59s, for: 12.19s}]
        new: 5
        such as: 'near miss: leases ended, with power-cut in disaster'
        varied: 0
      - run: 31
        words: [etcd, simple, kubernetes]
        flags: {duration: [26s], failure-timeout: [1s], link-latency: [1ms]}
        faults: [{fault: power-cut, at: 5.92s, for: 8.67s}, {fault: leader, at: 11.71s, for: 9.43s}]
        new: 7
        such as: 'leaders: a b c'
        varied: 1
      - run: 39
        words: [etcd, simple, kubernetes]
        flags: {duration: [26s], failure-timeout: [1s], link-latency: [1ms]}
        faults: [{fault: leader, at: 11.71s, for: 9.43s}, {fault: power-cut, at: 12.44s, for: 4.82s, target: follower}]
        new: 6
        such as: 'leaders: a b b'
        varied: 1
      - run: 47
        words: [etcd, simple, kubernetes]
        flags: {duration: [26s], failure-timeout: [500ms], link-latency: [1ms]}
        faults: [{fault: leader, at: 11.71s, for: 9.43s}, {fault: power-cut, at: 12.44s, for: 4.82s, target: follower}]
        new: 4
        such as: 'near miss: settled after 8 s or more, with leader in disaster'
        varied: 0
      - run: 78
        words: [etcd, simple, 'kubernetes,lease']
        flags: {auth: ["true"], duration: [26s], failure-timeout: [1s], link-latency: [1ms]}
        faults: [{fault: torn-write, at: 14.34s, for: 2.62s, target: random}]
        new: 2
        such as: 'near miss: settled after 8 s or more, with torn-write in disaster'
        varied: 2
      - run: 163
        words: [etcd, simple, 'kubernetes,lease']
        flags: {auth: ["true"], duration: [26s], failure-timeout: [1s], link-latency: [1ms]}
        faults: [{fault: torn-write, at: 12.32s, for: 8.5s, target: follower}]
        new: 2
        such as: 'near miss: leases ended, with torn-write in disaster'
        varied: 2
      - run: 185
        words: [etcd, simple, 'kubernetes,lease']
        flags: {auth: ["true"], duration: [26s], failure-timeout: [1s], link-latency: [1ms]}
        faults: [{fault: torn-write, at: 5.12s, for: 7.93s, target: random}]
        new: 1
        such as: 'order: up, torn-write struck'
        varied: 0
  downgrade:
    runs: 10
    valid: 0
    invalid: 3
    time: 6m56.6s
    new: 54
    yield: 0.503
    faults: {defrag: {runs: 1, valid: 0}, detach-follower: {runs: 6, valid: 0, invalid: 3}, downgrade: {runs: 10, valid: 0, invalid: 3}, majority: {runs: 1, valid: 0}, pause: {runs: 2, valid: 0}, power-cut: {runs: 1, valid: 0}, replace-member: {runs: 3, valid: 0, invalid: 3}, restart-all: {runs: 1, valid: 0}, torn-write: {runs: 1, valid: 0}}
    leads: []
  etcd-3.6:
    runs: 28
    valid: 21
    time: 13m42s
    new: 119
    yield: 0.612
    faults: {add-learner: {runs: 2, valid: 2}, bad-sector: {runs: 1, valid: 1}, chained: {runs: 1, valid: 1}, compact: {runs: 2, valid: 1}, defrag: {runs: 1, valid: 1}, detach-follower: {runs: 7, valid: 6}, failing-disk: {runs: 1, valid: 1}, flaky-link: {runs: 7, valid: 6}, full-disk: {runs: 1, valid: 1}, intermittent-partial: {runs: 2, valid: 2}, isolate: {runs: 1, valid: 1}, isolate-follower: {runs: 2, valid: 1}, leader: {runs: 3, valid: 2}, lossy: {runs: 1, valid: 1}, majority: {runs: 1, valid: 1}, one-way: {runs: 1, valid: 1}, partial-partition: {runs: 2, valid: 2}, power-cut: {runs: 1, valid: 0}, quota: {runs: 1, valid: 0}, refuse: {runs: 5, valid: 4}, replace-member: {runs: 2, valid: 0}, reset: {runs: 2, valid: 1}, restart-all: {runs: 1, valid: 0}, stalled-disk: {runs: 1, valid: 0}, starve: {runs: 2, valid: 2}, torn-write: {runs: 2, valid: 1}}
    leads:
      - run: 88
        words: [etcd@v3.6, simple, 'append,lease']
        flags: {defrag-every: [2s], duration: [14s], etcd-flag: [snapshot-count=50, snapshot-catchup-entries=10], failure-timeout: [500ms], link-latency: [1ms], number-clients: ["2"], number-nodes: ["3"], rate: ["200"]}
        faults: [{fault: detach-follower, at: 1.64s, for: 1.66s}, {fault: flaky-link, at: 3.67s, for: 4.23s, target: follower}]
        new: 5
        such as: 'log: # [commit: # ignored snapshot [index: # term: #'
        varied: 1
      - run: 96
        words: [etcd@v3.6, simple, 'kubernetes,lease']
        flags: {defrag-every: [2s], duration: [14s], etcd-flag: [snapshot-count=50, snapshot-catchup-entries=10, backend-batch-interval=2s], failure-timeout: [500ms], hash-every: [3s], link-latency: [1ms], number-clients: ["1"], number-nodes: ["5"], rate: ["60"]}
        faults: [{fault: defrag, at: 6.09s, for: 3.88s, target: random}]
        new: 3
        such as: 'order: defrag healed, defragmented'
        varied: 0
      - run: 99
        words: [etcd@v3.6, simple, 'append,lease']
        flags: {defrag-every: [2s], duration: [14s], etcd-flag: [snapshot-count=50, snapshot-catchup-entries=10], failure-timeout: [500ms], link-latency: [1ms], number-clients: ["2"], number-nodes: ["3"], rate: ["200"]}
        faults: [{fault: detach-follower, at: 1.64s, for: 1.66s}, {fault: flaky-link, at: 3.67s, for: 4.23s, target: follower}]
        new: 3
        such as: 'order: defragmented, detach-follower healed'
        varied: 1
      - run: 111
        words: [etcd@v3.6, simple, 'append,lease']
        flags: {defrag-every: [2s], duration: [14s], etcd-flag: [snapshot-count=50, snapshot-catchup-entries=10], failure-timeout: [500ms], link-latency: [1ms], number-clients: ["2"], number-nodes: ["3"], rate: ["200"]}
        faults: [{fault: detach-follower, at: 1.64s, for: 1.66s}, {fault: flaky-link, at: 3.67s, for: 4.23s, target: follower}, {fault: refuse, at: 7.33s, for: 3.82s, target: random}]
        new: 5
        such as: 'near miss: leases ended, with detach-follower in etcd-3.6'
        varied: 1
      - run: 121
        words: [etcd@v3.6, simple, 'append,lease']
        flags: {defrag-every: [2s], duration: [14s], etcd-flag: [snapshot-count=50, snapshot-catchup-entries=10], failure-timeout: [500ms], link-latency: [1ms], number-clients: ["2"], number-nodes: ["3"], rate: ["200"]}
        faults: [{fault: flaky-link, at: 3.67s, for: 4.23s, target: follower}, {fault: refuse, at: 7.33s, for: 3.82s, target: random}, {fault: detach-follower, at: 11.2s, for: 1.4s}]
        new: 3
        such as: 'order: down, flaky-link healed'
        varied: 2
      - run: 134
        words: [etcd@v3.6, simple, 'append,lease']
        flags: {defrag-every: [2s], duration: [14s], etcd-flag: [snapshot-count=50, snapshot-catchup-entries=10], failure-timeout: [500ms], link-latency: [1ms], number-clients: ["2"], number-nodes: ["3"], rate: ["200"]}
        faults: [{fault: flaky-link, at: 3.67s, for: 4.23s, target: follower}, {fault: detach-follower, at: 11.2s, for: 1.4s}, {fault: refuse, at: 1.42s, for: 3.8s, target: random}]
        new: 1
        such as: 'order: settled, refuse struck'
        varied: 2
      - run: 164
        words: [etcd@v3.6, simple, 'append,lease']
        flags: {defrag-every: [2s], duration: [14s], etcd-flag: [snapshot-count=50, snapshot-catchup-entries=10], failure-timeout: [500ms], link-latency: [1ms], number-clients: ["2"], number-nodes: ["3"], rate: ["200"]}
        faults: [{fault: flaky-link, at: 3.67s, for: 4.23s, target: follower}, {fault: refuse, at: 1.42s, for: 3.8s, target: random}, {fault: detach-follower, at: 5.99s, for: 4.47s}]
        new: 2
        such as: 'error: write unknown: through # etcdserver: request timed out, possibly due to connection lost'
        varied: 0
      - run: 188
        words: [etcd@v3.6, simple, 'watch,lease,lock']
        flags: {defrag-every: [2s], duration: [14s], etcd-flag: [snapshot-count=50, snapshot-catchup-entries=10, backend-batch-interval=2s], failure-timeout: [500ms], hash-every: [3s], link-latency: [5ms], number-clients: ["1"], number-nodes: ["3"], payload-size: ["4000"], rate: ["200"], watch-patient: ["true"]}
        faults: [{fault: torn-write, at: 5.65s, for: 3.74s, target: all}]
        new: 4
        such as: 'error: write unknown: through # rpc error: code = Unavailable desc = transport is closing'
        varied: 0
  etcd-3.7:
    runs: 73
    valid: 46
    invalid: 3
    time: 36m34.3s
    new: 501
    yield: 0.666
    faults: {add-learner: {runs: 3, valid: 3}, bad-sector: {runs: 7, valid: 3}, bit-rot: {runs: 2, valid: 2}, bridge: {runs: 4, valid: 0, invalid: 2}, chained: {runs: 1, valid: 1}, compact: {runs: 3, valid: 3}, defrag: {runs: 2, valid: 0}, detach-follower: {runs: 2, valid: 1}, failing-disk: {runs: 4, valid: 1, invalid: 1}, flaky-link: {runs: 4, valid: 2}, full-disk: {runs: 5, valid: 4}, intermittent-partial: {runs: 5, valid: 5}, isolate: {runs: 6, valid: 2}, isolate-follower: {runs: 5, valid: 1}, leader: {runs: 7, valid: 1}, lossy: {runs: 3, valid: 2}, majority: {runs: 4, valid: 2, invalid: 1}, move-leader: {runs: 6, valid: 5}, one-way: {runs: 2, valid: 2}, one-way-in: {runs: 5, valid: 3, invalid: 1}, partial-partition: {runs: 2, valid: 2}, pause: {runs: 2, valid: 2}, power-cut: {runs: 6, valid: 0, invalid: 1}, quota: {runs: 4, valid: 2}, refuse: {runs: 9, valid: 8}, replace-member: {runs: 5, valid: 4}, reset: {runs: 3, valid: 2}, restart-all: {runs: 5, valid: 2}, rolling: {runs: 8, valid: 4}, slow-disk: {runs: 3, valid: 1}, slow-link: {runs: 1, valid: 0}, stalled-disk: {runs: 4, valid: 1}, starve: {runs: 4, valid: 1}, torn-write: {runs: 1, valid: 1}}
    leads:
      - run: 199
        words: [etcd, simple, 'watch,lease']
        flags: {auth: ["true"], defrag-every: [2s], duration: [14s], etcd-flag: [snapshot-count=200, snapshot-catchup-entries=10, 'feature-gates=LeaseCheckpoint=true,LeaseCheckpointPersist=true'], failure-timeout: [500ms], link-latency: [5ms], number-clients: ["2"], number-nodes: ["5"], rate: ["200"]}
        faults: [{fault: isolate, at: 7.25s, for: 3.38s, target: leader}]
        new: 4
        such as: 'order: defragmented, isolate healed'
        varied: 1
      - run: 200
        words: [etcd, simple, 'watch,lease']
        flags: {auth: ["true"], compact-every: [1s], defrag-every: [2s], duration: [14s], etcd-flag: [snapshot-count=50, snapshot-catchup-entries=10, backend-batch-interval=2s], failure-timeout: [500ms], link-latency: [5ms], number-clients: ["2"], number-nodes: ["3"], rate: ["60"]}
        faults: [{fault: restart-all, at: 3.93s, for: 1.51s}]
        new: 3
        such as: 'order: nobody leads, restart-all struck'
        varied: 1
      - run: 202
        words: [etcd, simple, 'watch,lease,lock']
        flags: {auth: ["true"], defrag-every: [2s], duration: [14s], failure-timeout: [1s], link-latency: [5ms], number-clients: ["2"], number-nodes: ["5"], rate: ["60"]}
        faults: [{fault: rolling, at: 1.97s, for: 2.1s}, {fault: replace-member, at: 5.89s, for: 1.08s}, {fault: full-disk, at: 6.41s, for: 6.19s}]
        new: 12
        such as: 'near miss: a process exited, with replace-member in etcd-3.7'
        varied: 1
      - run: 203
        words: [etcd, simple, 'watch,lease']
        flags: {auth: ["true"], compact-every: [1s], defrag-every: [2s], duration: [14s], etcd-flag: [snapshot-count=50, snapshot-catchup-entries=10, backend-batch-interval=2s], failure-timeout: [500ms], link-latency: [5ms], number-clients: ["2"], number-nodes: ["3"], rate: ["60"]}
        faults: [{fault: majority, at: 6.48s, for: 5.92s}]
        new: 3
        such as: 'order: compacted, majority struck'
        varied: 1
      - run: 204
        words: [etcd, simple, 'watch,lease,lock']
        flags: {auth: ["true"], defrag-every: [2s], duration: [14s], failure-timeout: [1s], link-latency: [5ms], number-clients: ["2"], number-nodes: ["5"], rate: ["60"]}
        faults: [{fault: rolling, at: 1.97s, for: 2.1s}, {fault: replace-member, at: 5.89s, for: 1.08s}, {fault: full-disk, at: 4.38s, for: 2.47s, target: all}]
        new: 2
        such as: 'order: defragmented, full-disk struck'
        varied: 2
      - run: 207
        words: [etcd, simple, 'watch,lease,lock']
        flags: {auth: ["true"], defrag-every: [2s], duration: [14s], failure-timeout: [1s], link-latency: [5ms], number-clients: ["2"], number-nodes: ["5"], rate: ["60"]}
        faults: [{fault: rolling, at: 1.97s, for: 2.1s}, {fault: full-disk, at: 4.38s, for: 2.47s, target: all}, {fault: partial-partition, at: 7.25s, for: 5.35s, target: leader}]
        new: 5
        such as: 'log: failed to read WAL, cannot be repaired no space left on device'
        varied: 0
      - run: 208
        words: [etcd, simple, 'watch,lease,lock']
        flags: {auth: ["true"], defrag-every: [2s], duration: [14s], failure-timeout: [1s], link-latency: [5ms], number-clients: ["2"], number-nodes: ["5"], rate: ["60"]}
        faults: [{fault: rolling, at: 1.97s, for: 2.1s}, {fault: replace-member, at: 5.89s, for: 1.08s}, {fault: stalled-disk, at: 3.9s, for: 1.58s, target: random}]
        new: 10
        such as: 'log: raft.node: # changed leader from # to # at term #'
        varied: 0
      - run: 209
        words: [etcd, simple, 'watch,lease,lock']
        flags: {duration: [14s], failure-timeout: [500ms], link-latency: [5ms], number-clients: ["2"], number-nodes: ["3"], rate: ["60"]}
        faults: [{fault: reset, at: 3.48s, for: 950ms, target: random}, {fault: leader, at: 5.75s, for: 660ms, target: all}]
        new: 2
        such as: 'order: reset healed, down'
        varied: 0
  nats:
    runs: 2
    valid: 2
    time: 2m5.5s
    new: 83
    yield: 1
    faults: {full-disk: {runs: 2, valid: 2}, intermittent-partial: {runs: 2, valid: 2}, power-cut: {runs: 2, valid: 2}}
    leads:
      - run: 146
        words: [program, simple, set]
        flags: {duration: [30s], failure-timeout: [1s], link-latency: [5ms], program: [examples/stores/nats/nats.yaml], program-set: [version=v2.15.4, sync_interval=always], rate: ["50"]}
        faults: [{fault: intermittent-partial, at: 9.36s, for: 6.6s}, {fault: power-cut target=all, at: 15.14s, for: 3.23s}, {fault: full-disk, at: 8.42s, for: 9.24s}]
        new: 74
        such as: 'near miss: settled after 8 s or more, with full-disk in nats'
        varied: 1
      - run: 179
        words: [program, simple, set]
        flags: {duration: [30s], failure-timeout: [1s], link-latency: [5ms], program: [examples/stores/nats/nats.yaml], program-set: [version=v2.15.4, sync_interval=always], rate: ["50"]}
        faults: [{fault: intermittent-partial, at: 9.36s, for: 6.6s}, {fault: full-disk, at: 8.42s, for: 9.24s}, {fault: power-cut target=all, at: 8.73s, for: 8.14s, target: leader}]
        new: 9
        such as: 'leaders: a b c a'
        varied: 0
  patroni:
    runs: 1
    valid: 1
    time: 2m8.1s
    new: 221
    yield: 1
    faults: {one-way: {runs: 1, valid: 1}, power-cut: {runs: 1, valid: 1}}
    leads:
      - run: 144
        words: [program, simple, set]
        flags: {duration: [70s], failure-timeout: [1s], link-latency: [5ms], program: [examples/stores/postgresql/postgresql.yaml], program-root: [runs/debian13], program-set: [ttl=20, programs=/usr/lib/postgresql/17/bin, synchronous=true], rate: ["20"]}
        faults: [{fault: one-way, at: 9.32s, for: 23.36s}, {fault: power-cut, at: 36.74s, for: 6.4s, target: all}]
        new: 221
        such as: 'near miss: settled after 32 s or more, with one-way in patroni'
        varied: 0
  redis:
    runs: 7
    valid: 4
    time: 4m54.8s
    new: 140
    yield: 0.763
    faults: {bridge: {runs: 1, valid: 1}, flaky-link: {runs: 2, valid: 1}, leader: {runs: 3, valid: 2}, one-way: {runs: 3, valid: 1}, power-cut: {runs: 2, valid: 1}, restart-all: {runs: 1, valid: 0}, torn-write: {runs: 4, valid: 2}}
    leads:
      - run: 145
        words: [program, simple, set]
        flags: {duration: [20s], failure-timeout: [1s], link-latency: [5ms], program: [examples/stores/redis/redis.yaml], program-root: [runs/debian13], rate: ["50"]}
        faults: [{fault: leader, at: 4.98s, for: 6.95s, target: follower}]
        new: 71
        such as: 'error: read failed: no effect: dial tcp # connect: connection refused'
        varied: 0
      - run: 143
        words: [program, simple, set]
        flags: {duration: [20s], failure-timeout: [1s], link-latency: [1ms], program: [examples/stores/redis/redis.yaml], program-root: [runs/debian13], rate: ["50"]}
        faults: [{fault: flaky-link, at: 11.18s, for: 2.15s, target: leader}, {fault: leader, at: 13.56s, for: 4.42s}, {fault: power-cut target=all, at: 14.49s, for: 1.29s}]
        new: 55
        such as: 'near miss: writes lost, with flaky-link in redis'
        varied: 1
      - run: 155
        words: [program, simple, set]
        flags: {duration: [20s], failure-timeout: [1s], link-latency: [1ms], program: [examples/stores/redis/redis.yaml], program-root: [runs/debian13], rate: ["50"]}
        faults: [{fault: torn-write, at: 7.82s, for: 7.69s, target: leader}, {fault: one-way, at: 7.4s, for: 4s, target: all}]
        new: 12
        such as: 'near miss: writes lost, with one-way in redis'
        varied: 3
      - run: 178
        words: [program, simple, set]
        flags: {duration: [20s], failure-timeout: [1s], link-latency: [1ms], program: [examples/stores/redis/redis.yaml], program-root: [runs/debian13], rate: ["50"]}
        faults: [{fault: torn-write, at: 7.82s, for: 7.69s, target: leader}, {fault: bridge, at: 8.41s, for: 6.87s}]
        new: 2
        such as: 'order: bridge struck, down'
        varied: 0
  upgrade:
    runs: 11
    valid: 3
    time: 7m40.6s
    new: 16
    yield: 0.551
    faults: {add-learner: {runs: 2, valid: 0}, defrag: {runs: 2, valid: 0}, full-disk: {runs: 1, valid: 0}, isolate-follower: {runs: 1, valid: 0}, leader: {runs: 1, valid: 0}, majority: {runs: 2, valid: 0}, pause: {runs: 2, valid: 2}, restart-all: {runs: 3, valid: 1}, torn-write: {runs: 2, valid: 0}, upgrade: {runs: 11, valid: 3}}
    leads:
      - run: 160
        words: [etcd@v3.6, simple, mixed]
        flags: {duration: [40s], etcd-flag: [snapshot-count=50, snapshot-catchup-entries=10], failure-timeout: [500ms], link-latency: [5ms], rate: ["60"]}
        faults: [{fault: upgrade at=14s for=18s, at: 17.17s, for: 18.32s}, {fault: restart-all, at: 4.25s, for: 17.34s}]
        new: 9
        such as: 'near miss: settled after 8 s or more, with restart-all in upgrade'
        varied: 0
  zookeeper:
    runs: 2
    valid: 1
    time: 2m44.5s
    new: 191
    yield: 0.9
    faults: {partial-partition: {runs: 1, valid: 1}, restart-all: {runs: 1, valid: 0}}
    leads:
      - run: 147
        words: [program, simple, set]
        flags: {duration: [20s], failure-timeout: [2s], link-latency: [5ms], program: [examples/stores/zookeeper/zookeeper.yaml], program-root: [runs/debian13], rate: ["50"]}
        faults: [{fault: partial-partition, at: 6.34s, for: 1.13s, target: leader}]
        new: 191
        such as: 'log: # ERROR org.apache.zookeeper.server.NIOServerCnxn - Error sending data synchronously'
        varied: 0
seen: |
  ADasHwBOJIEAVHAkAHK9qwDW7LkA2YySAP+pGwFCacsBvjciAjdTlQI+PYoCP8v2AliJCQJmAXcCnQkdArIHqAK/dNsCzePeA285SQOYDkYDnP/CA7xc
  WAPI7agEMmmxBDYmJwROooMEfIGABLf5WwTpKDkFGVhcBSr7rwVAcZAFXx0FBY3TyAWkLm0GLG5VBkYm0gaC/qgGi0JuBo7a5QalvykG+RLxBwZxrAcL
  /noHS2iEB4A2BwgZ/3AIpWpSCTBA9wk8VtcJcASUCXqmbgmBUjoJnzpbCdkX2Qna1dkKTJLaCoFksgqXcIsKoRslCs39hwrUbfgK+mL7Cwi0CQtBWKQL
  YDiBDA+kGAwi4+0MPp/+DLSOeAzXhsMNDA3FDRdgBg0bMgcNOvLdDUZkRQ1Q7AANX7MXDWvAwg2CLLENmD5ZDZkZ2A27AncNz9lWDlo8Lg6TJy4OrIQ9
  DrHkkQ6+8gwO/SiRDwD4vQ8JqMsPLi9dD0cOwA9PGTYPcxrbD6VNsA+2zmoP9hNUD/311hAORaEQTBP3EFgeeRCqPvkQrjyQEQuJVBE0ucARU8GoEcvd
  xxHq8sUR/e8REjX1qRJg+BASj7QYEpSNexK7a5ETAHAVEwlsVxM7EBMTQcUDE0VFrRNViCgTpO4yE8vchxPYiIET9Wy6FGmFABR0jCcUd8vqFHgk9BTh
  HJkVCqPVFYNswxWzNHEV1S67FfD89RYAX74WCG1eFhwTVxYqVHEWOXa0FmfePRaTtZoWoYw1Fq9ngRbWwCIW/J3FFybZABdBHRwXTB2MF41kxxeTRWIX
  +ko+GAKKehgF0dgYNMwxGK1u4Ri1o2wZDTUAGR+9iRlcHy8ZuwLfGjRmixpe3LsaZh8wGn7yShrQyhga3dPnGwfe5BsS6oUbHpG0G2SWExwxsmIcVngv
  HFd8cxzH77Ic5IWYHOsCsB0ypcQdRrHMHUzOSR10+fUeAMyYHoIw1R7DIzse/AItHwPSih8yXyUfNityH0QteB9jmS8fbcGaH4WUZB+NbGsfmTAYH6V3
  QR+xijggJOtTIDEcoyA7WEEg5yKsIS/r1iEw1XchOpWQIVjJmSFiulkhg4z1IZwiNSHBrUEiAiqgIjJq6CJevSMiaDUgItsE2CNFzAgjfcDUI7lzMyPi
  5LskDI10JCRwdyQtMrYkPG7jJFuL2iRwz2skp+jAJMrAKCT61nolAEYlJUXVLSVtAMsl6SceJgNbJSYv7jAmjAE5Jsg5CSbhNpIm9j5+JzG64Ccx8dUn
  N/qEJ0+eyydw3acnjG2PJ5ELxiejw+woC3EjKBW5lyg3ch8oi2bsKJdvaijJb5ko2ys1KPYxyykxiIAptAWxKjFRGiozE+UqNk9lKkolASpUXX8qeVHu
  KrvPcyrJYtUrG7hcKx43rSsfi54rMjj/K1Kq9StWm3croVOgK6siyyuzxxYrw0tMK90icSv9PAQsBDDELBFcQCwUd/IsMJYzLIZYIiyMyCUsutvALMpy
  7yzupjQtQNWpLVXGNC3Kkr0uDxIGLj5KnS6bMGQutzD6Lr7APi7AgogvPpIIL4QP3TAeOT8wLDhJMC8FITBo/VwwaSTpMGspJjCfF74wuJpCMM/P6TE5
  Iu0xfyrsMaunpjGuopIxsq2IMcHtBzHDWjwx5TuTMfGFbDI7RYEyRP8AMm9txTKMMTgytCdzMsw5aDLnQgsy89djM1Nl6TNq68gzmpkZM7Pz6TQHAmg0
  FS8sNGy7+jS7B/Y1J5ifNXWoXjXssGA2Ed2lNl/wjjZ58VM2fHITNog+Gja/b9E2zrhpNunqxTb9CMs4jy5xOJjaSDieNcs43j+IOQi6uDkPKQs5D3Am
  OSa4Gjk2ycM5omxyOcSx4Tnq2fk6BbjvOl+aRTpmkMg6czoBOoROmzqMB2I7BfxGOwsWgjsMcMU7NjXmOzjcZztX/RI7W0AlO/5I+jwFQ5A8GWHzPGS5
  uzyXRlU8q6QAPLssADy/Gg09Ca9APRJiNT0UhIE9VUTTPX4h/z4YVd4+WygLPnhIXD6t4t0+9oDiPwhMnD9IUek/SnUKP1Ea0D9WytI/duCXP5NcgD+k
  W6c/v/RIP8GuAj/lQIk/7JuKQAGcV0AP88VAVeAaQHW0NUHCLjZBwubWQeOKkUH2JBRB+RN8QgTtmkIcmMxCKD4cQi+Fb0Jw3H5CtWnWQrZT8kLt7QBD
  gv3jQ+KQrUP7tuhEOb/rRFapyURhiZxEdSmXRJMLlkTMBrFE5mS4ROxFIUUeRxtFIa9cRTVDlUU9gV1FP4bZRUExvkVyHeBFqSNnRbqGOkXZtLJGFXUS
  RkQ/6Uaj6XRGsXFwRt+6ZEcJH5JHETrNRy4sIEdIxntHgzAwR54FgEgd7wpIWEO8SHHQAUiGJsxIrzloSL8k/kjn+KFJBbGfSVO3JkmPbVNJqtJLScle
  0UoGFZpKBju/SpLfS0qr7dFK2caWS6EiHEulNfRLtXhsS+fmyUv9sHBL/0bDTApZTEwgvDRMIdJGTDd5fUxZNVhMh1J5TI6V8Uyg3K1MpAB4TShghk1X
  v0JNYLpATWozvE10/FhNdRLFTXf1502mOGhN1/NpTfW9Gk4FljROCrwNThEiDE5nIGZOaW33TnI2uU55NyJOuA9rT4n52k/J4BZP25lPT/QVvVBsPBhQ
  yiTzUP4EJ1EXefBRQHFKUUOXGlFOoNtRnnypUbb0d1Hyj/BR/izMUjW8B1I7ILBS3wJeUuJLLFMbT2RTG4sHU3TOKlPELhpUCLqZVAj+cFQU4LNUQiHh
  VFJixlSu3GZUuz57VSPc3FU6leZVRYjiVUoB1lV5nPNVwxruVcM5eFXk16lWEdh6VihqV1ZrqMRWeninVqLmG1dzUfJXjCpfV5DGt1fwueVY9akMWTDR
  QllYbqpZlDCwWaKXBlnVUsRZ4kTCWebSQ1nuJ1RaO1E/WkFZ7lpaKShazDnNWtY211rfVIlbHeulWykr+Fsx2zxbOTVkWzrKjltQNl9brWTjW9DiXVvT
  14hb0+axW+hKXlvrBi9cGQc7XCizDFw1CGlce3VJXK2NdVzoyXZdR5rEXZsXB12ruitdzkUfXdRs+13V5xFd3njgXf3ebF5NpU9eV9fIXm74i17laUNe
  /AaMXyEn1F8wLxNfPJwvXz4PyF9c0itfZDi6X6JT/V+8cA9f3iOOX/dhQ2Aa83VgJ8dvYF7r9mB5iRZgkcAwYNI4j2D5u/phv3knYcJua2HOxn5h+gPI
  YiYQfWJPKidiT5rnYlWIiWJb6u5it0evYrjrN2MIczBjDVZnYzcQSWNEc2BjXUzAY2tgPmOWEuZjr0iLZA06VWQp/1JkPPotZEccRmRWmWlkY+pYZKG5
  xGTNrBlk5+v2ZWFoZWVqYJ1le26nZaBSMGWw0C9mDdpOZjCZsWY/qO5mTprPZoYK9maMlO5mn29OZuTgnGcFgGdnp511Z60+z2gGze9oCx0faA8TTWhF
  Ohxo1BKDaRrURmkf1wxpYKXKaeY7o2ofHSdqMCRYaknuEmp0Me1qfVsQaw+1G2sQcUprLsxwazWSS2tkgThraEYIa33IcGvEyhZr+KQ5bD21hWxRF5ls
  kWkubMfPH207JoxtVfgSbXh0Mm20xTJt2ndybjKDgm6AyYJugsc6bpF+9G6kFklvG7QlbyqbYW9rj6dvbbvWb3DKM291fmFvxWBSb9aukXB69mpwsBRI
  cLJK3HDi9LFw7naucQiornEfaAdxKdJwcVomTHGM0HFx1rAbceIibnHyJZVytMvFcuzbnnL+a0pzBEIZc1aCF3NnQPdzuvUOc8TuunPO8hJ0auk4dGtr
  GnRtie50f1VadH/ljHSSlmh1WA6kdYNXFnWcxdd1qsS0djCvl3aKh0l2jT98dr4FCXbJRYp3KraKdy3HmXdhSCF3Yyr3d6Mi33esB2B3urKgeAdj8Hgq
  Y/l4MwqqeONBuXkoDlt5YYhteWHLT3lxt655jbpweZ1F4XmwAiR5yl3xefgf+noDQYx6Euxfehtzx3oi+D16Jmmoel9OE3swhq57RE3le1ghx3tehbR7
  jaZ5e6u3yXvOYw974Z36e+ehYHv1m7N7++FPfDwH43xQVn58a1dgfNMI330oGFF9RZOVfZJcl32yCzF9s8T+fc71cX3QkQt+gsnwfp8Om36fcSh+qgls
  fuaMlH7pHk5/TUagf3lbSn+H9/h/kNT2f5kb43+qN6R/xbxTf+10RoAeEvuAQiIkgFVOlYBbgfOAnaragQB2SIEl8ESCDhDtghaBRIJYKdeCaMD2gqn/
  oIKsGgaCzWXhgtm9hoMZeGGDHopQgzNDmIOcs96DrIhgg7ilvIPRmvuD0pwjg9P/CIQPg9+ELCPYhDQ2J4RFboOEZDVbhJXL5ISapZeEn0fPhM8U14Tx
  yQWFA0U3hQie2IUlNgqFJ11DhTnZRoViWjaFfToWhYDIBYWIxjKFlkQ+hZ8IaIXP3p+F1ABxhejKXoXzTVCF+XZyhhzJSIYkeTaGQpY4hlmzE4aD51WG
  iKYAhsax7Yc1MRCHT1YWh3VqpIeTR6SHvc/Rh8lLOIfrzduIAoO2iGE++Ih3IVqIxqmDiM6X5IjSqveI65FgiOzdv4ksfwqJMhvBib9CQonLIoOJ6uDf
  igPkpIpOsVCKnqwtiuXGgYsGqsWLJOfQi1GW8otpqaqLtxc7i9MzvIvgaD+L5vlqjAPyb4wa/C6M6h2IjRHcbo0ghPWNMu3XjWO2yY18BWmNoQSkjbSm
  l43MwC6N3zBHjf1RFI4zEQKORUw2jk2FDI5vQ1qOdBeyjpHdX47kHB+O71majxJVp4/cvBWQO+GqkIvICZDlk+OS/sdsk0ayGpNHa6+TUSSck89OC5P3
  FSiUBf9ulEpKfpSzaI6U1xTYlR7ufpVotqmVbXISldKeOJYjDcyWcMr2lng61Zat0+CW2gZslu2M7ZcykVmXZbcyl3WXPJezWXWX2pKAl+0A5pglqJeY
  XA0TmIUaKJiJcFiY0d4JmOYc9Jk56JCZQ7rOmZ1+x5me4DCZrshemcPzxpnEl4qZ/MolmhxAK5oj+ROaWw7Vmnl+LJrcv4aa3iTYmukFtpuDq2WbsWgV
  nBN6AJwUfqCcIyYmnCOPipxz6uScklhQnJj7YpzRdqqdAA1YnQkrFp03y5adhVWTnbSUIp2/Fwydw45BndmT754o4/2ect77noyO156zRL2ewDkonw09
  OJ9D63yfSMuBn18mpp999u2fhDLzn7tYg5+9erWgXdPvoPoZK6EVLkOhOyROoYSQXaGn+9Gh8YAmofpZMKICXnmiQlwbon1QZKKgh3+i9R+qovwKXaMB
  MHyje+bXo4ewfKOcqnajpjw3pBXJoaQa7eSkKugxpEeqK6RRgQOkUxjSpGUWmKTiERKlNq9dpUcsXKVpsCGlj0ALpl5iCKZxbZemfakqpp2Qs6aqKyqn
  jgAhp/3UHaggodqoU0dDqFr9GKkOGTipKRYZqXK0jqnia3Sp89/sqfv7C6oaOl+qPYtdqkX74KpI5zGqfPWcqukT8qsMK0ur3TWHq/TZBazDk8Cs0mMl
  rNP6va1EbG+tSQCerYJW4a2R0WOtr76ZrtuVcq7697+vUYbor70LIrA4OUGwWAV2sHgynrB7MiCwlae3sL6CVbDAvsiwzLuBsO0NDbD7zA+xGmNasSyk
  E7FRM76xiohtseV55rIUss2yW38osoiEjbKXa32yxWQ2sxBqorMWLOKzH6+As2nvZbOdLDmzpOO/tCmm37QviLW0a1//tHXMfrSEcim0o/GJtTHQhrUz
  haS1mzZ9tZ+mOrW8I2m14QLHtfMIvrX5VtG2FHsutnyJ3baeqha2vCFstu4X+rcDuii3RyT2t1sa1LdzXOG3hXS1t41yULfD89q3yTcVt+AgrrfxDGK4
  MQdHuERNkriblYG4qVx+uNnVDLlL9B65h5TEubGY2rn/4VO6G1iUuiKj87owK3q6YEKsuoE5MLqK9Mi6jAaYurjrZ7q7I5+7AP89uwPB0rsbWsK7UHpE
  u4Ol4LupmJW74JCivN3QObzicH286ciBvWZdLr2QhHm+aSc/voTHNr63T/i/Cosfv2h8Rb/Nt4q/+oFtwARpkMBD50vAZvYJwGvlk8B3xJ3AjSJwwJ+k
  AMD7gVbB69OswfMLlsH8nFzCK9WSwkgYksJql1jCnaJRwtHmxcMuQnjDMe9Bw13pWsNi8v3Dhp2Bw52OHMO7sp7DztJtw/B1+sP2sMnEQ5XExFa0uMRz
  Cl7EuXrxxObMysUQPh3FNf3ExTf8ecVkBXvFfjgcxYEhdMWoYSrFwNBfxj3cG8ZADjHGSSKBxo2mZsa7h3vG2uPwxvKU88cGhzTHfYHIx33SUceFHfvH
  wof5x/KnuchHA1jIYMYRyH7RnsiK6UPIktymyOeMTsj28nDJG7CByeGIHcoKJM/Kt6dsyt3SkcriOw/K5fmWyv5jTssT2uLLG3c2yylNmMuKh7DL1fZ9
  zBASwsxH0HbMmSPdzRv1ac0dFXHNO3FDzVVz0c12mqjOKm+2zkwiv85o96XOqMLqzuojus74NKXPDDkrzw2LMc8tsp7Pnqo1z+hNINAX/W3QK9Tq0E3Q
  p9BZ0AzQzTTk0OFk4dFWkkvRWv5/0gIhgtIWfPzSMTTx0kAcytKMs0HSnlC90rrW/dLBtyDTFJhX0xxp7tM9h2PTk2ui05WMcNPNYkLUAlFq1CLc+tQy
  lSjUTzdm1JUkU9TvS0jU8MTm1WJgNdXUFOLWOCoZ1jmCHNajjVXWs1Mk1tkXftbfbybXH6Lp11/X6tenz/TXxkxJ2I8b0tikFU7Yv9TG2MPlddjLh5XY
  0KGv2OH1/NkV5a/ZNQWt2UgEk9lflUXZqVxJ2a8YTNnp1ATawyVA2sQLstryl07a/s1V2zhmlNs/AtLbUSeq226u6tuiTqzcB5bp3D2Xj9x2qDzchPWW
  3Jtl+NzGblDcxziJ3PHdCd1hYOndhAOK3b1P2t3bl9neJj6l3j0TEt8fzYHfIWVv3010KN9+PjXff8CN4DBaYuCJVsPhFGSL4UVhHuGuVsziEOeJ4pkM
  UuKhcKPi5wZ+4xA29+NaUFbj/YXh4/2ImeQT2+vkL3Tw5EJJHeSZ20bk4Qh/5X7M3OWHa2PlpJNX5fnhnuYG2x7mM0ji5kRIueZ9dWvmg0wX5pazKea2
  rXXm2E9E5tv+B+cPuX7nH6Wh50vMQ+dqHcrnn++u56gHLOewCQnnvJ1l5+CqUef3gz7oCnfe6BkrCegpKQXoPOOB6EqAjuh0Z2LokY9f6J3Sfejg6L3o
  9Rrt6Rvqc+kprUzpu7KZ6ew9S+o5mGLql3SC6xLBy+sv6anrOx1R60l86+uX/hDrpInu67vUe+vet0LsAioD7AYhXeyGuoXs24NO7Qwe3+0tgRHtbp/R
  7avGEO3NfLTt1GMd7kP3ju5ZpQTuW2qr7rhIS+7mLr/u+GWa7w8qx+8h5CDvbmXR73Jl1u+DajPv2dSo8BAft/A8Xebw15O88WVkmPGaajfxnm9u8e36
  kPIKXnryJS/K8jjvA/KiuPzysepa8s7Z8PNWor30AxTP9FjjyfSjvKz0wvKJ9M/M6/Tur471Cmsi9RroVPVyaMb1ylV39eR7xvYN95/2F+Nb9kL0n/ZL
  wAP2bWHf9qgsFfdSfgP3YNN/92u52fd/y2z3lKiI+ALLqfgHyxH4NEB3+Dyzpfirfw34turD+UJ8oPlWCb35bZXr+bvhQ/peuxT6ZCSm+pCIN/qXgjH7
  SeqF+3CsVfvB7vH72Kzg/CsJS/wyqzb8NSr4/FZ3BvybhkL81nI//PSYZP0MDPz9L5VD/XI3af2BtEX9uLXY/i381/62uS3/BU5T/wvd0f9U47r/gc+f
  /73gqg==
