# One run, once make image and mkdir -p runs are done: docker compose up --exit-code-from reckon
# Its results are in ./runs and belong to that directory's owner. docs/start/install.md says what each line is for.
services:
  reckon:
    image: ${RECKON_IMAGE:-reckon}
    command: ["etcd", "simple", "uniform,kibishii", "leader", "--number-clients", "2", "--duration", "${RECKON_DURATION:-30s}"]
    volumes: ["${RECKON_RUNS:-./runs}:/runs"]
    network_mode: none
    cap_drop: [ALL]
    cap_add: [SYS_ADMIN, NET_ADMIN, NET_RAW, DAC_OVERRIDE, CHOWN, SYS_NICE, SYS_PTRACE]
    security_opt: ["apparmor=unconfined"]
    stop_grace_period: 2m # a run that is stopped heals its faults, and judges what it has
