system: etcd
topology: simple
workload: uniform
fault: none
flags: {duration: 3s, rate: 10, link-latency: 1ms, etcd-config: testdata/surface/inputs/etcd-config/envfile.service}
repeats: 2
