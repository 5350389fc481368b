# Infrastructure for an application that is not in the file.
services:
  etcd:
    image: etcd
    command: etcd --listen-client-urls http://0.0.0.0:4001
    ports: ["12379:4001"]
  redis:
    image: ${IMAGE}
    command: redis-server --save "" --protected-mode no
    ports: ["16379:6379"]
    healthcheck: {test: [CMD, redis-cli, ping]}
  client:
    image: ${IMAGE}
    command: sh -ec "wget -O /version http://etcd:4001/version; cat /version; exec sleep 600"
