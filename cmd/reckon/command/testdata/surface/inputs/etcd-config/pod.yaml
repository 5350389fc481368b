apiVersion: v1
kind: Pod
spec:
  containers:
  - name: etcd
    image: registry.example/etcd:3.5.16-0
    command:
    - etcd
    - --advertise-client-urls=https://192.0.2.7:2379
    - --cert-file=/pki/server.crt
    - --client-cert-auth=true
    - --data-dir=/var/lib/etcd
    - --election-timeout=1500
    - --experimental-initial-corrupt-check=true
    - --experimental-watch-progress-notify-interval=5s
    - --initial-cluster=a=https://192.0.2.7:2380
    - --key-file=/pki/server.key
    - --listen-metrics-urls=http://127.0.0.1:2381
    - --listen-peer-urls=https://192.0.2.7:2380
    - --name=a
    - --peer-cert-file=/pki/peer.crt
    - --snapshot-count=10000
    - --trusted-ca-file=/pki/ca.crt
