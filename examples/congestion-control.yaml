# How much does TCP's congestion control matter on lossy links? The kernel needs BBR: sudo modprobe tcp_bbr.
# It takes about six minutes. The figure is plots/congestion-control.pdf:
#
#     reckon matrix examples/congestion-control.yaml --result-location runs/tcp
system: etcd
topology: simple
workload: uniform
fault: none
flags:
  congestion-control: [cubic, bbr]
  link-loss: [0, 1, 2]
  payload-size: 4000
  write-ratio: 1
  leader: n1
  duration: 12s
repeats: 3
figures:
  - name: congestion-control
    x: link-loss
    color: congestion-control
    panel: p50
    log-y: true
    label: {cubic: CUBIC, bbr: BBR}
