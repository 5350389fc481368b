# Services that start as root and change their user, as the official images do.
services:
  etcd: {image: etcd}
  redis:
    image: ${IMAGE}
    working_dir: /data
    command: sh -ec 'chown svc /data; gosu svc touch /srv/state/new; exec gosu svc redis-server --save ""'
    healthcheck: {test: [CMD, redis-cli, ping]}
  web:
    image: ${IMAGE}
    command: nginx -c /nginx.conf
    volumes: ["./nginx.conf:/nginx.conf"]
    healthcheck: {test: "wget -qO- http://localhost/version"}
  owner: # of the project's directory
    image: ${IMAGE}
    user: "4321"
    volumes: [".:/project"]
    command: sh -ec 'touch /project/new; echo >>/project/nginx.conf; exec sleep 600'
    healthcheck: {test: "[ $$(id -u) = 4321 ] && pidof sleep >/dev/stdout"}
