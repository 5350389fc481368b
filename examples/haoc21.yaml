# The experiments of "Examining Raft's behaviour during partial network failures" (Jensen, Howard and Mortier,
# HAOC 2021), on today's etcd. The figures go to plots/. Run it on a machine that does nothing else:
#
#     reckon matrix examples/haoc21.yaml --result-location runs/haoc21
#
# The paper's "etcd" is etcd-no-pre-vote here. The rates of the last three experiments are ones that suit two cores.
# Raise them on a larger machine: the paper sends 1,000 writes a second on the WAN, and up to 30,000 in its sweep.
system: [etcd-no-pre-vote, etcd]
topology: simple
workload: uniform
fault: partial-partition
flags:
  write-ratio: 1
  rate: 1000
  duration: 24s
  link-latency: 0
  failure-timeout: 500ms
  etcd-flag: heartbeat-interval=100
  leader: n1
  slo: 100ms
include:
  - {system: etcd-no-pre-vote, fault: leader}
  # Ten cuts and ten heals.
  - fault: intermittent-full
    flags: {fault-target: n3, mtbf: 3s, fault-at: 4s, fault-for: 60s, duration: 66s}
  - system: etcd-no-pre-vote
    topology: wan
    fault: none
    flags: {number-nodes: 7, link-latency: 20ms, balance: pinned, rate: 35, warmup: 2s}
  - system: etcd-no-pre-vote
    fault: none
    flags: {number-nodes: [3, 5, 7, 9], link-latency: 1ms, rate: 45, warmup: 1s, duration: 11s}
  # With an SLO as long as the timeout, goodput counts every answer that arrives during the load.
  - system: etcd-no-pre-vote
    fault: none
    flags: {rate: [1000, 2000, 4000, 6000, 8000, 9000], warmup: 1s, duration: 11s, slo: 5s}
figures:
  - name: leader
    where: {fault: leader}
    panel: [goodput, traffic]
  - name: partial-partition
    where: {fault: partial-partition}
    columns: system
    panel: [goodput, traffic]
    label: {etcd-no-pre-vote: without pre-vote, etcd: with pre-vote}
    width: 7in
  - name: intermittent-full
    where: {fault: intermittent-full}
    columns: system
    panel: [goodput, traffic]
    label: {etcd-no-pre-vote: without pre-vote, etcd: with pre-vote}
    width: 7in
  - name: wan-cdf
    where: {topology: wan}
    panel: cdf
  - name: nodes-cdf
    where: {topology: simple, fault: none, rate: 45}
    x: number-nodes
    panel: cdf
    log-x: true
  - name: latency-by-throughput
    where: {fault: none, slo: 5s}
    x: goodput
    x-label: achieved throughput (ops/s)
    log-y: true
    panel: "p50,p90"
