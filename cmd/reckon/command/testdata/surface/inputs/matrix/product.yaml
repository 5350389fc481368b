system: etcd
topology: simple
workload: uniform
fault: [none, leader]
flags: {rate: [10, 20]}
exclude: [{fault: none, rate: 20}]
thresholds: {max_ttr_ms: 5000}
