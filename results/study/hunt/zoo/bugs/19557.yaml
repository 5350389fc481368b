title: Members that were promoted cannot be upgraded to 3.6
cause: >
  The promotion of a learner was recorded in one of the server's two stores of members, which 3.6 no longer reads. With two members that
  joined as learners, the first one that is upgraded finds more learners than are allowed, and ends.
affected: etcd@v3.5.19
fixed: v3.5.20
mended: etcd@v3.5.36
run: simple uniform timeline
flags:
  faults: >-
    add-learner at=5s for=3s target=n1;
    add-learner at=14s for=3s target=n2;
    upgrade at=23s for=12s to-version=v3.6.17
  duration: 38s
  rate: 30
  link-latency: 1ms
check: recovers
detected: {found: 3, runs: 3}
clear: 3
