data-dir: /srv
etcd-arg: [election-timeout=5000, heartbeat-interval=500]
