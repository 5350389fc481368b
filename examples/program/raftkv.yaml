# How reckon runs ../raftkv, a store of which it knows nothing else:
#
#   (cd examples/raftkv && go build)
#   reckon program simple uniform leader --program examples/program/raftkv.yaml
#
# docs/tasks/store.md describes the keys.
command:
  - "{here}/../raftkv/raftkv"
  - --id={name}
  - --data={dir}
  - --http={addr}:8000
  - --peers={peers}
  - --election-timeout={election_ms}ms
peer: "{name}={addr}:7000"
status: {url: "http://{addr}:8000/status", ready: ready, leader: leader, term: term}
client: [python3, "{here}/client.py", "{targets}"]
target: "{addr}:8000"
