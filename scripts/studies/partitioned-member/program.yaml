# Three copies of the program in client/ meet the same partition. The script run builds it.
system: etcd
topology: simple
workload: app
fault: partial-partition
flags:
  app: >-
    sh -c 'for n in 0 2 10; do bin/least-request-client -choices $n -endpoints {endpoints} & done; sleep 600'
  duration: 25s
  fault-at: 3s
  fault-for: 10s
  link-loss: 1
repeats: 3
reports: on-demand
