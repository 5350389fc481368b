system: etcd
topology: simple
workload: uniform
fault: kill-n
flags: {kill-n: majority, etcd-config: testdata/surface/inputs/etcd-config/five-members.yml}
