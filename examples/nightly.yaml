# A nightly matrix for CI: 20 runs, which take about 12 minutes, or seconds with --simulate.
system: etcd
topology: simple
workload: uniform
fault: [none, leader, partial-partition]
flags: {duration: 30s, fault-at: 10s, number-clients: 2, slo: 1s}
repeats: 5
blocks: true # the same leaders and targets in every row
include:
  - {fault: kill-n, flags: {fault-target: follower}}
thresholds:
  - outage < 5s
  - unanswered < 15%
  - {where: {fault: none}, limits: ["unanswered < 1%", "p99 < 1s"]}
reports: on-demand # draw only the runs that do not pass
