# What does pre-vote change under an intermittent partial partition, on a star and on a WAN?
# It takes about five minutes. The figure is plots/pre-vote.pdf:
#
#     reckon matrix examples/pre-vote.yaml --result-location runs/pre-vote
system: [etcd, etcd-no-pre-vote]
topology: [star, wan]
workload: uniform,kibishii
fault: intermittent-partial
flags:
  duration: 14s
  fault-at: 2s
  fault-for: 10s
  mtbf: 2.5s
  slo: 1s
  wan-matrix: public-cloud
repeats: 3
reports: on-demand
figures:
  - name: pre-vote
    x: time
    color: system
    columns: topology
    panel: [p90 all, cdf, verification]
    y-label: p90 latency (s)
    log-x: true # of the cdf
    label: {etcd: pre-vote, etcd-no-pre-vote: no pre-vote}
    height: 4.8in
