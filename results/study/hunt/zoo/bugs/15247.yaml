title: Leases that were kept alive expire
cause: >
  A leader that was paused for longer than an election does not know, when it resumes, that it has been replaced. It finds leases that have
  not been renewed for long and revokes them; its requests are forwarded to the new leader, which applies them. Versions from 3.5.16 on have
  the bug again: see lease-resume.
affected: etcd@v3.5.12
fixed: v3.5.13
mended: etcd@v3.5.13
run: simple lease pause
flags:
  fault-at: 5s
  fault-for: 7s
  duration: 20s
  leases: 50
  link-latency: 1ms
check: lease
detected: {found: 2, runs: 4}
clear: 4
