scope: study
restapi: {listen: "0.0.0.0:8008"}
etcd3: {hosts: "etcd:2379"}
bootstrap:
  dcs: {} # the defaults: ttl 30, loop_wait 10, retry_timeout 10
  pg_hba: [host all all 0.0.0.0/0 trust, host replication all 0.0.0.0/0 trust]
postgresql:
  listen: 0.0.0.0:5432
  data_dir: /var/lib/postgresql/data
  basebackup: {checkpoint: fast}
  authentication:
    superuser: {username: postgres}
    replication: {username: replicator}
