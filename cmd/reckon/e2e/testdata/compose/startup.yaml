# What Compose tolerates while a stack starts.
services:
  etcd: {image: etcd}
  init: # nothing waits for its success
    image: ${IMAGE}
    command: touch /project/data/initialized
    volumes: [".:/project"]
  retrying:
    image: ${IMAGE}
    restart: always
    depends_on: [init]
    volumes: ["./data:/data"]
    command: sh -ec 'echo >>/starts; [ $$(wc -l </starts) -ge 5 ]; [ -e /data/initialized ]; exec sleep 600'
    healthcheck: {test: pidof sleep}
  slow:
    image: ${IMAGE}
    tty: true
    command: sh
    healthcheck: {test: "mkdir /checking || echo overlap >/proc/1/fd/1; sleep 2.2; rmdir /checking"}
  orphans:
    image: ${IMAGE}
    init: true
    user: svc
    command: bash -c '(timeout 9 sleep 0.2 & echo $$! >/tmp/pid); exec sleep 600'
    healthcheck: {test: "[ ! -e /proc/$$(cat /tmp/pid) ] && : >/proc/1/fd/1"}
  unselected: {image: reckon-none}
