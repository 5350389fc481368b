# To confirm the cause, add --etcd-flag log-level=debug. The resumed node logs "The member is active, skip checking
# leadership", becomes a follower, and then applies its own lease_revoke requests.
title: A paused leader revokes renewed leases when it resumes
cause: >
  The fix for 15247 makes a leader confirm its leadership before it revokes expired leases. Since 3.5.16, it skips that
  check if its raft clock ticked within the last three heartbeats (ensureLeadership in etcdserver/server.go). A paused
  process ticks as soon as it resumes. If it looks for expired leases before it learns of its successor, it revokes
  leases that the successor has renewed. The control is a version that always checks.
report: https://github.com/etcd-io/etcd/issues/15247
affected: etcd
run: simple lease timeline
control: etcd@v3.5.13
flags:
  faults: pause at=4s for=4s; pause at=17s for=4s; pause at=30s for=4s
  duration: 36s
  leases: 50
  link-latency: 25ms
check: lease
symptom: {fault: pause, evidence: "nobody revoked the lease|and within its time to live"}
detected: {found: 6, runs: 6}
clear: 6
