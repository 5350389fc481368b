kind: ClusterConfiguration
etcd:
  local:
    imageTag: 3.4.13-0
