# Each service prints who it is and what it may do. Docker Compose runs this file too.
x-service: &service
  image: ${IMAGE}
  volumes: ["./identity.sh:/identity.sh:ro", "state:/srv/state"]
  command: sh /identity.sh
services:
  root: {<<: *service}
  named: {<<: *service, user: svc}
  numbered: {<<: *service, user: "1234:77", group_add: [extra]}
  changed: {<<: *service, command: gosu svc sh /identity.sh}
  added: {<<: *service, cap_add: [NET_ADMIN], cap_drop: [MKNOD]}
  dropped: {<<: *service, cap_add: [CHOWN, DAC_OVERRIDE], cap_drop: [ALL]}
volumes: {state: {}}
networks: {default: {internal: true}}
