etcd:
  image: {repository: registry.example/etcd, tag: 3.4.24}
