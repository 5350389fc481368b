title: A watch stream goes back in time when its member receives a snapshot
cause: >
  A follower that is cut off until the leader has discarded the log entries that it needs receives a snapshot instead. Watch streams that had
  stayed open on it were then sent events that they already had, and older ones.
affected: etcd@v3.5.7
fixed: v3.5.8
mended: etcd@v3.5.17
run: simple watch detach-follower
flags:
  fault-at: 2s
  fault-for: 12s
  duration: 28s
  watch-patient: true
  watch-move: 60s
  watchers: 30
  rate: 900
  write-ratio: 1
  etcd-flag: snapshot-count=100
  link-latency: 1ms
check: watch
detected: {found: 1, runs: 4}
clear: 4
