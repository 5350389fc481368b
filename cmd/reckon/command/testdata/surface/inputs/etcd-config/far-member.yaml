services:
  etcd1: {image: etcd, command: etcd --name a}
  etcd2: {image: etcd, command: etcd --name b}
  etcd3: {image: etcd, command: etcd --name c --election-timeout 5000}
