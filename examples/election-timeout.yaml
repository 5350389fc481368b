# How long does etcd take to recover from the death of its leader, by election timeout, with pre-vote and without? It takes about nine minutes:
#
#     reckon matrix examples/election-timeout.yaml --result-location runs/elections
#     reckon plot runs/elections --x failure-timeout --colour system
system: [etcd, etcd-no-pre-vote]
topology: simple
workload: uniform
fault: leader
flags:
  duration: 9s
  failure-timeout: [250ms, 500ms, 1s]
repeats: 6 # the fewest with which a median has a 95 % interval
