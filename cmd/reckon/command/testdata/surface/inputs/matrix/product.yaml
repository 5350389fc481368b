system: etcd
topology: simple
workload: uniform
fault: [none, leader]
flags: {rate: [10, 20]}
exclude: [{fault: none, rate: 20}]
thresholds: [ttr <= 5000ms]
