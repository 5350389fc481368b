package compose

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
)

// Each service stands beside one that is certainly etcd.
func TestEtcdIsToldFromItsNeighbours(t *testing.T) {
	for service, want := range map[string]bool{
		"etcd2: {image: web, command: etcd --name b}":                                        true,
		"db: {image: web, command: sh -c 'exec /bin/etcd -listen-client-urls http://:2379'}": true,
		"etcd2: {image: bitnami/etcd, command: bash /opt/run.sh}":                            true,
		"etcd-init: {image: bitnami/etcd, command: sh /init.sh}":                             false,
		"dns: {image: me/coredns-etcd}":                                                      false,
		"etcd: {image: web}":                                                                 false,
		"confd: {image: web, command: etcd --watch}":                                         false,
		"proxy: {image: bitnami/etcd, command: etcd grpc-proxy start}":                       false,
	} {
		p, _, err := load(t, "services:\n  web: {image: web}\n  store: {image: etcd}\n  "+service, nil)
		if assert.NoError(t, err, service) {
			assert.Equal(t, want, len(p.Etcd) == 2, service)
		}
	}
}

func TestClientPortsOfEtcd(t *testing.T) {
	const file = "services: {web: {image: web}, etcd: {image: etcd, command: ['etcd --listen-client-urls %s']}}"
	for urls, want := range map[string][]uint16{
		"http://0.0.0.0:4001,http://[::]:2379/,https://a:1": {2379, 4001},
		"http://$$(hostname -i):2388 --name a":              {2388},
		"$$URLS":                                            {2379},
	} {
		p, _, err := load(t, fmt.Sprintf(file, urls), nil)
		if assert.NoError(t, err, urls) {
			assert.True(t, slices.Equal(p.Etcd[0].ClientPorts, want), "%s: got %+v, %v", urls, p, err)
		}
	}
}

func TestEtcdWithTLSThatIsUsedIsRefused(t *testing.T) {
	_, _, err := load(t, withEtcd+`  secure: {image: etcd, command: "--listen-client-urls=https://0.0.0.0:2378"}
  web: {image: web, environment: {URL: "https://secure:2378"}}`, nil)
	assert.ErrorContains(t, err, "secure: its client URLs")
}

func TestWeakSignsOfEtcdMustAgree(t *testing.T) {
	const store, ask = "a: {image: etcd, command: /run.sh}, ", "cannot tell which of a, b run etcd"
	for services, want := range map[string]string{
		store + "b: {image: etcd, command: /init.sh}":           ask,
		store + "b: {image: me/coredns-etcd, command: /run.sh}": ask,
		store + "b: {image: etcd, command: /run.sh}":            "2 from a",

		"dns: {image: me/coredns-etcd}, etcd: {image: etcd, command: sh -c '/run.sh & etcdctl put a b'}": "1 from etcd",
	} {
		p, _, err := load(t, "services: {web: {image: web}, "+services+"}", nil)
		got := fmt.Sprint(err)
		if err == nil {
			got = fmt.Sprintf("%d from %s", len(p.Etcd), p.Etcd[0].Name)
		}
		if !strings.HasPrefix(got, want) {
			t.Errorf("%s: got %s, want %s", services, got, want)
		}
	}
}
