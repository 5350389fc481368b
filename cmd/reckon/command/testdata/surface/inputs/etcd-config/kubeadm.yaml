kind: ClusterConfiguration
etcd:
  local:
    extraArgs:
    - {name: election-timeout, value: "3000"}
