cluster:
  etcd:
    image: registry.example/etcd:v3.4.16
