title: All requests hang when nobody reads the server's log
cause: >
  The server writes its log while it holds locks. If the program that reads the log hangs, all requests hang once the pipe is full, even reads
  of the member's own state. The bug is open; its control is the same run with a log that is read.
affected: etcd
run: simple uniform unread-log
control: none
flags:
  etcd-flag: log-level=debug
  number-nodes: 1
  duration: 12s
  fault-at: 3s
  fault-for: 6s
  link-latency: 0
threshold: outage < 3s
detected: {found: 3, runs: 3}
clear: 3
