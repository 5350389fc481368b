title: A watch from a future revision receives past events
cause: >
  A stream may start at a revision that the store has not reached. If its member then received a snapshot from the leader, the stream was sent
  the events after the snapshot, which are older than what it had asked for.
affected: etcd@v3.5.21
fixed: v3.5.22
mended: etcd@v3.5.24
run: simple uniform,script cut
flags:
  script: "put a; wait 10s; via n2: watch * from 3000; via n2: watch * from 4000"
  watch-patient: true
  fault-between: n2,nodes
  leader: n1
  fault-at: 2s
  fault-for: 10s
  duration: 20s
  rate: 900
  write-ratio: 1
  etcd-flag: snapshot-count=100
  link-latency: 1ms
check: watch
detected: {found: 3, runs: 3}
clear: 3
