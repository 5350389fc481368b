services:
  etcd: {image: etcd}
  other: {image: "${IMAGE}", command: httpd -f}
  careless:
    image: ${IMAGE}
    privileged: true
    depends_on: [other]
    volumes: ["./safety.sh:/safety.sh:ro", "/volume"]
    command: sh -c 'sh /safety.sh service; touch /done; exec sleep 600'
    healthcheck: {test: "[ -e /done ] && sh /safety.sh check >/proc/1/fd/1"}
