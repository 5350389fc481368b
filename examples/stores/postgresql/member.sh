#!/bin/sh
# Run a member, Patroni with its PostgreSQL and an etcd, and what reports its state:
# member.sh BUILT NAME ADDRESS DIRECTORY PEERS ELECTION_MS PROGRAMS TTL SYNCHRONOUS
set -eu
mkdir -p "$4"
rm -f "$4/postgresql/postmaster.pid" # whoever has that number now is no PostgreSQL of this member's
cat >"$4/patroni.yaml" <<END
scope: reckon
name: $2
restapi: {listen: "$3:8008", connect_address: "$3:8008"}
etcd3: {hosts: "$(echo "$5" | sed 's,[^,]*://,,g; s/:2380/:2379/g')"}
bootstrap:
  dcs:
    ttl: $8
    loop_wait: 1
    retry_timeout: $((($8 - 1) / 2))
    synchronous_mode: $9
    postgresql:
      use_pg_rewind: true
      parameters:
        max_connections: 200 # a client has up to 8 for operations, as each is a process that must be started
        unix_socket_directories: "" # of the machine, which all members share
        dynamic_shared_memory_type: mmap
  initdb: [data-checksums, encoding: UTF8]
  post_init: psql -qc "CREATE TABLE kv (key text PRIMARY KEY, value text NOT NULL)" -d
postgresql:
  listen: "$3:5432"
  connect_address: "$3:5432"
  data_dir: $4/postgresql
  bin_dir: $7
  pgpass: $4/pgpass
  pg_hba: ["host all all all trust", "host replication all all trust"]
  authentication: {superuser: {username: postgres}, replication: {username: replicator}}
END
exec "$1/together" etcd --name "$2" --data-dir "$4/etcd" --log-level warn --pre-vote --initial-cluster "$5" \
	--listen-peer-urls "http://$3:2380" --initial-advertise-peer-urls "http://$3:2380" \
	--listen-client-urls "http://$3:2379" --advertise-client-urls "http://$3:2379" \
	--election-timeout "$6" --heartbeat-interval "$(($6 / 10))" -- \
	patroni "$4/patroni.yaml" -- \
	"$1/state" "$3:8000" "$3:5432"
