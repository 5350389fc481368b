title: Members differ in data and revision after a crash
cause: >
  The server recorded an entry as applied before it applied it. The database is committed every 100 ms, and a commit may fall between
  the two; a member that is killed then never applies the entry. Transactions with slow conditions, here over 8,000 keys, widen the window.
affected: etcd@v3.5.2
fixed: v3.5.3
mended: etcd@v3.5.4
run: simple mixed timeline
flags:
  faults: kill-n at=3s for=1s; kill-n at=6s for=1s; kill-n at=9s for=1s
  duration: 12s
  max-key: 7999
  compare-all: 100
  write-ratio: 1
  rate: 40
  link-latency: 1ms
check: replicas
detected: {found: 3, runs: 3}
clear: 3
