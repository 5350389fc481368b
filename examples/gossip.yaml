# Three members of the gossip store, each in a container of its own, once make image is done:
#
#   docker compose -f examples/gossip.yaml up -d
#   docker compose -f examples/gossip.yaml exec m1 reckon gossip cli
#
# docs/tools/gossip.md goes on from there. Clients outside reach the members at ports 6001 to 6003 of this machine.
services:
  m1: &member
    image: ${RECKON_IMAGE:-reckon}
    hostname: m1
    command: [gossip, serve, --name=m1, --data-dir=/data, --listen-peer=m1:2380, --listen-client=0.0.0.0:2379, --advertise-client=m1:2379]
    ports: ["127.0.0.1:6001:2379"]
    volumes: ["m1:/data"]
  m2:
    <<: *member
    hostname: m2
    command: [gossip, serve, --name=m2, --data-dir=/data, --listen-peer=m2:2380, --listen-client=0.0.0.0:2379, --advertise-client=m2:2379, --join=m1:2380]
    ports: ["127.0.0.1:6002:2379"]
    volumes: ["m2:/data"]
  m3:
    <<: *member
    hostname: m3
    command: [gossip, serve, --name=m3, --data-dir=/data, --listen-peer=m3:2380, --listen-client=0.0.0.0:2379, --advertise-client=m3:2379, --join=m1:2380]
    ports: ["127.0.0.1:6003:2379"]
    volumes: ["m3:/data"]

volumes:
  m1:
  m2:
  m3:
