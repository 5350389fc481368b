system: memory
topology: simple
workload: uniform
fault: none
flags:
  duration: 1s
  rate: 20
  max-key: 9
  link-latency: [1ms, 2ms, 3ms, 4ms]
seed: 1
