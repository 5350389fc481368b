# How do loss and pre-vote change latency and verification under partial and intermittent partitions?
# It takes about 40 minutes. plots/ then has latency.pdf, tail.pdf, verification.pdf and latency-table.tex:
#
#     reckon matrix examples/paper.yaml --result-location runs/paper
system: [etcd, etcd-no-pre-vote]
topology: star
workload: uniform,kibishii
fault: [partial-partition, intermittent-partial]
flags:
  link-loss: [0, 1, 5]
  duration: 20s
  fault-at: 4s
  fault-for: 10s
  mtbf: 2.5s
  rate: 100
  slo: 1s
repeats: 6
reports: on-demand
figures:
  - name: latency
    x: link-loss
    color: system
    columns: fault
    panel: ["p50,p99", missed SLO]
    log-y: true
    label: &labels
      etcd: pre-vote
      etcd-no-pre-vote: no pre-vote
      partial-partition: partial
      intermittent-partial: intermittent
  - name: tail
    where: {link-loss: 1}
    color: system
    columns: fault
    panel: cdf
    log-x: true
    log-y: true
    label: *labels
  - name: verification
    x: link-loss
    color: system
    columns: fault
    panel: verification
    label: *labels
