name: NATS
guarantees: [durable]
settings:
  version: v2.15.4
  sync_interval: 2m # NATS' default; always: each write is flushed before it is acknowledged
  replicas: "3"
build:
  nats-server: github.com/nats-io/nats-server/v2@{version}
  client: "{here}/client"
command: [sh, "{here}/member.sh", "{bin}", "{name}", "{addr}", "{dir}", "{peers}", "{sync_interval}", "{replicas}"]
peer: "nats://{addr}:6222"
status: {url: "http://{addr}:8222/jsz?streams=true", leader: "account_details.$G.stream_detail.KV_reckon.cluster.leader={name}"}
client: ["{bin}/client", "-replicas={replicas}", "{targets}"]
target: "{addr}:4222"
