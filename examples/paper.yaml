# What does pre-vote save under partial partitions, and do the workers' files survive the faults?
# It takes about 15 minutes, and needs root for the worker's disk. plots/ then has service.pdf, tail.pdf,
# verification.pdf, service-table.tex and verification-table.tex:
#
#     reckon matrix examples/paper.yaml --result-location runs/paper
system: [etcd, etcd-no-pre-vote]
topology: star
workload: uniform,kibishii
fault: [partial-partition, intermittent-partial]
flags:
  duration: 18s
  fault-at: 2s
  fault-for: 6s # without pre-vote the heal causes an outage, which must end before the load does
  mtbf: 2s
  rate: 30
  slo: 1s
  number-clients: 2
  kibishii-once: true # the files that are verified after a fault were written before it
include:
  - {system: etcd, fault: [none, corrupt-data], repeats: 3}
  - {system: etcd, fault: power-cut, flags: {fault-target: c2}, repeats: 3}
expect:
  invalid: [{fault: corrupt-data}] # the control: verification must find this damage
repeats: 6
blocks: true
reports: on-demand
figures:
  - name: service
    where: &partitions {fault: [partial-partition, intermittent-partial]}
    x: fault
    color: system
    # Not p99: it leaves out the operations that time out, so it stays just below the timeout for both systems.
    panel: [outage, missed SLO]
    label: &labels
      etcd: pre-vote
      etcd-no-pre-vote: no pre-vote
      partial-partition: partial
      intermittent-partial: intermittent
  - name: tail
    where: *partitions
    color: system
    columns: fault
    panel: cdf
    log-x: true
    log-y: true
    label: *labels
  - name: verification
    x: fault
    color: system
    panel: verification
    label:
      etcd: pre-vote
      etcd-no-pre-vote: no pre-vote
      partial-partition: partial
      intermittent-partial: intermittent
      power-cut: worker's power cut
      corrupt-data: "control: damaged file"
