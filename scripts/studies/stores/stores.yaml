# Four stores under the same faults; stores-alone.yaml has the fifth. The script run replaces DIR and the seed.
#
# Each store is set to detect a lost leader after a second, or as soon as it can. NATS elects after 4 to 9 seconds, and
# Patroni replaces a primary after 20. Their faults last longer, so that a new leader ends the outage, and not the heal.
system: etcd
topology: simple
workload: set # each key is written once, so every lost write is noticed
fault: [leader, isolate, partial-partition, pause]
seed: 1 # of the pass
flags: {duration: 12s, fault-at: 2s, fault-for: 7s, failure-timeout: 1s, link-latency: 2ms}

include:
  - {fault: power-cut}
  - {fault: power-cut, flags: {duration: 20s, fault-target: all}}

  - {system: program, fault: &one [leader, isolate, partial-partition, pause, power-cut], flags: {program: redis, program-root: &new DIR/debian13}}
  - {system: program, fault: power-cut, flags: {program: redis, program-root: *new, duration: 20s, fault-target: all}}
  - {system: program, fault: power-cut, flags: {program: redis, program-root: *new, program-set: appendfsync=everysec}}
  - {system: program, fault: power-cut, flags: {program: redis, program-root: *new, program-set: appendfsync=everysec, duration: 20s, fault-target: all}}
  - {system: program, fault: [leader, isolate], flags: {program: redis, program-root: *new, program-set: min_replicas=1}} # its guard against two masters

  - {system: program, fault: *one, flags: {program: nats, program-set: version=v2.15.4, duration: 20s, fault-for: 14s}}
  - {system: program, fault: power-cut, flags: {program: nats, program-set: version=v2.15.4, duration: 20s, fault-target: all}}
  - {system: program, fault: power-cut, flags: {program: nats, program-set: [[version=v2.15.4, sync_interval=always]], duration: 20s, fault-for: 14s}}
  - {system: program, fault: power-cut, flags: {program: nats, program-set: [[version=v2.15.4, sync_interval=always]], duration: 20s, fault-target: all}}

  - system: program
    fault: *one
    flags: {program: postgresql, program-root: *new, program-set: &async [[ttl=20, programs=/usr/lib/postgresql/17/bin]], duration: 36s, fault-for: 28s}
  - system: program
    fault: power-cut
    flags: {program: postgresql, program-root: *new, program-set: *async, duration: 36s, fault-target: all}
  - system: program # later, as Patroni promotes only a standby that it has named synchronous, which takes it some seconds
    fault: power-cut
    flags: {program: postgresql, program-root: *new, program-set: &sync [[ttl=20, programs=/usr/lib/postgresql/17/bin, synchronous=true]], duration: 42s, fault-at: 8s, fault-for: 28s}
  - system: program
    fault: power-cut
    flags: {program: postgresql, program-root: *new, program-set: *sync, duration: 36s, fault-target: all}

  # Patroni 3.0.2, to show what has been fixed since.
  - {system: program, fault: [isolate, pause], flags: {program: postgresql, program-root: DIR/debian12, program-set: ttl=20, duration: 36s, fault-for: 28s}}
