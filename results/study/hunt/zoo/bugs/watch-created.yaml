title: A new watch stream receives events that are not newer than its start
cause: >
  A stream without a start revision is to receive what follows the revision at which it was created. Since the correction of 20221 the server
  reads this revision only after it has registered the stream, so a write in between is in both. The bug is open; its control is
  a version from before it.
report: https://github.com/jcferretti/etcd-gotchas/blob/c61190acbd4722c023d6464eb7bd77200209304f/analysis/watchers-claude.md
affected: etcd
run: simple uniform,script none
control: etcd@v3.5.21
flags:
  script: put a; watch 0 100 times
  max-key: 0
  number-nodes: 1
  rate: 1000
  write-ratio: 1
  duration: 11s
  link-latency: 0
check: watch
detected: {found: 4, runs: 9}
clear: 9
