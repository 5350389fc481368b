# Does pre-vote matter when the leader is killed, and does the link latency? It takes about six minutes:
#
#     reckon matrix examples/matrix.yaml --dry-run
#     reckon matrix examples/matrix.yaml
system: [etcd, etcd-no-pre-vote]
topology: simple
workload: uniform
fault: [none, leader]
flags:
  duration: 15s
  link-latency: [1ms, 20ms]
repeats: 2
blocks: true
seed: 1

# Without a fault no outage may last longer than a second; with one, service must recover within five seconds.
thresholds:
  - outage <= 1s
  - acknowledged >= 99%
  - where: {fault: leader}
    limits: ["ttr <= 5s", "outage <= 5s", "acknowledged >= 70%"]

# A server that lies, to test that the checks still detect it.
include:
  - {system: memory-liar, fault: none, flags: {duration: 3s, link-latency: 0}, repeats: 1}
expect:
  invalid:
    - system: memory-liar
