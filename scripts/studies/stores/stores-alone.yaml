# The cells that must run one at a time: three JVMs that have just started need both cores of a small machine.
system: program
topology: simple
workload: set
fault: [leader, isolate, partial-partition, pause, power-cut]
seed: 1 # of the pass
flags: {program: zookeeper, program-root: DIR/debian13, duration: 12s, fault-at: 2s, fault-for: 7s, failure-timeout: 1s, link-latency: 2ms}

include:
  - {fault: power-cut, flags: {duration: 20s, fault-target: all}}
