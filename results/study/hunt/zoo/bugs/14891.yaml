title: A read that its client cancels crashes the server
cause: >
  If a client cancelled its request while the server was evaluating a read-only transaction, there was no response, and the server crashed
  when it logged the response. Transactions that compare 8,000 keys, on a member that gets little CPU, widen the window.
affected: etcd@v3.5.6
fixed: v3.5.7
mended: etcd@v3.5.7
run: simple mixed starve
flags:
  starve-cpu: 15
  max-key: 7999
  compare-all: 100
  write-ratio: 0
  rate: 60
  op-timeout: 100ms
  duration: 12s
  link-latency: 1ms
check: recovers
detected: {found: 3, runs: 3}
clear: 3
