name: PostgreSQL
guarantees: [] # replication is asynchronous by default
settings:
  synchronous: "false" # true: a write is acknowledged once a standby has it too (synchronous_mode)
  ttl: "7"             # seconds without a sign of life after which a primary is replaced
  programs: /usr/lib/postgresql/15/bin
needs: {"{programs}/postgres": postgresql, patroni: patroni, etcd: etcd-server}
build: {client: "{here}/client", state: "{here}/state", together: "{here}/../together"}
user: postgres
command: [sh, "{here}/member.sh", "{bin}", "{name}", "{addr}", "{dir}", "{peers}", "{election_ms}", "{programs}", "{ttl}", "{synchronous}"]
peer: "{name}=http://{addr}:2380"
status: {url: "http://{addr}:8000", leader: primary}
client: ["{bin}/client", "{targets}"]
target: "{addr}:5432"
