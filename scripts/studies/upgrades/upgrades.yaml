# Which upgrades of etcd fail? docs/studies/upgrades.md has the results.
#
# Each version is upgraded to the newest patch of the next minor version, one node at a time, under load. Version 3.4.23
# comes from Debian 12's package etcd-server, 3.7 is built into reckon, and the others are built from source.
system: &from34 etcd@/usr/bin/etcd
topology: simple
workload: uniform
fault: timeline
flags: {number-nodes: 3, rate: 20, link-latency: 25ms, duration: 25s, faults: &to35 "upgrade at=3s for=12s to-version=v3.5.36"}
repeats: 5

include:
  # The other versions as they are; then with users and their rights.
  - {system: &from35 [etcd@v3.5.0, etcd@v3.5.19, etcd@v3.5.36], flags: {faults: &to36 "upgrade at=3s for=12s to-version=v3.6.17"}}
  - {system: &from36 [etcd@v3.6.0, etcd@v3.6.17], flags: {faults: &to37 "upgrade at=3s for=12s"}}
  - {system: *from34, flags: {faults: *to35, auth: true}}
  - {system: *from35, flags: {faults: *to36, auth: true}}
  - {system: *from36, flags: {faults: *to37, auth: true}}

  # With sessions and watches. A member that has watches open takes seven seconds to end, which delays the next.
  - {system: *from34, workload: "watch,lease", flags: {balance: sticky, duration: 58s, faults: "upgrade at=3s for=12s to-version=v3.5.36"}}
  - {system: *from35, workload: "watch,lease", flags: {balance: sticky, duration: 58s, faults: "upgrade at=3s for=12s to-version=v3.6.17"}}
  - {system: *from36, workload: "watch,lease", flags: {balance: sticky, duration: 58s, faults: "upgrade at=3s for=12s"}}

  # Interrupted: all members are killed while the second one changes.
  - {system: *from34, flags: {duration: 27s, faults: "upgrade at=3s for=12s to-version=v3.5.36; restart-all at=8s for=1s"}}
  - {system: *from35, flags: {duration: 27s, faults: "upgrade at=3s for=12s to-version=v3.6.17; restart-all at=8s for=1s"}}
  - {system: *from36, flags: {duration: 27s, faults: "upgrade at=3s for=12s; restart-all at=8s for=1s"}}

  # A member was replaced before.
  - {system: *from34, flags: {duration: 35s, faults: "replace-member at=5s for=3s target=n1; upgrade at=13s for=12s to-version=v3.5.36"}}
  - {system: *from35, flags: {duration: 35s, faults: "replace-member at=5s for=3s target=n1; upgrade at=13s for=12s to-version=v3.6.17"}}
  - {system: *from36, flags: {duration: 35s, faults: "replace-member at=5s for=3s target=n1; upgrade at=13s for=12s"}}

  # Two members were replaced by learners before, which were then promoted.
  - {system: *from34, flags: {duration: 45s, faults: "add-learner at=5s for=3s target=n1; add-learner at=14s for=3s target=n2; upgrade at=23s for=12s to-version=v3.5.36"}}
  - {system: *from35, flags: {duration: 45s, faults: "add-learner at=5s for=3s target=n1; add-learner at=14s for=3s target=n2; upgrade at=23s for=12s to-version=v3.6.17"}}
  - {system: *from36, flags: {duration: 45s, faults: "add-learner at=5s for=3s target=n1; add-learner at=14s for=3s target=n2; upgrade at=23s for=12s"}}

  # Back to the minor version before, which etcd supports from 3.6 on.
  - {system: &down36 etcd@v3.6.17, flags: {duration: 39s, auth: [false, true], faults: "downgrade at=16s for=12s to-version=v3.5.36"}}
  - {system: &down37 etcd, flags: {duration: 39s, auth: [false, true], faults: "downgrade at=16s for=12s to-version=v3.6.17"}}
  - {system: *down36, workload: "watch,lease", flags: {balance: sticky, duration: 73s, faults: "downgrade at=16s for=12s to-version=v3.5.36"}}
  - {system: *down37, workload: "watch,lease", flags: {balance: sticky, duration: 73s, faults: "downgrade at=16s for=12s to-version=v3.6.17"}}
