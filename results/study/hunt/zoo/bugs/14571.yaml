title: A new member rejects writes that the others apply
cause: >
  With authentication, each member caches users and their permissions. A member that receives the store's state in a snapshot, as a new one
  does, did not refresh this cache: it rejects the users' writes, and its data differ from then on.
affected: etcd@v3.5.5
fixed: v3.5.6
mended: etcd@v3.5.6
run: simple mixed replace-member
flags:
  auth: true
  fault-at: 5s
  fault-for: 3s
  duration: 12s
  etcd-flag: snapshot-count=100
  link-latency: 1ms
check: recovers
detected: {found: 3, runs: 3}
clear: 3
