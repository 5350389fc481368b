version: v1alpha1
cluster:
  etcd:
    extraArgs: {election-timeout: "5000", snapshot-count: "2000"}
