package compose

import (
	"context"
	"fmt"
	"net/netip"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon/machine/rootfs"
)

var testImages = map[string]rootfs.ImageConfig{
	"bitnami/etcd":    {Cmd: []string{"etcd"}},
	"me/coredns-etcd": {Cmd: []string{"coredns"}},
	"bare":            {},
	"shop-migrate":    {Cmd: []string{"built"}},
	"web": {
		Entrypoint: []string{"entry"}, Cmd: []string{"serve"}, User: "www", WorkingDir: "/srv",
		Healthcheck: &rootfs.Healthcheck{Test: []string{"CMD", "check"}, Timeout: time.Second},
	},
}

func inspectTestImage(_ context.Context, name string) (rootfs.ImageConfig, error) {
	image, ok := testImages[name]
	if !ok {
		return image, rootfs.ErrNoImage
	}
	return image, nil
}

// load writes compose.yaml and the other files, given as name and content, into the directory shop, and loads it.
func load(t *testing.T, text string, etcd []string, others ...string) (p *Project, dir string, err error) {
	t.Helper()
	dir = filepath.Join(t.TempDir(), "shop")
	for file := range slices.Chunk(append(others, "compose.yaml", text), 2) {
		require.NoError(t, os.MkdirAll(filepath.Dir(filepath.Join(dir, file[0])), 0o755))
		require.NoError(t, os.WriteFile(filepath.Join(dir, file[0]), []byte(file[1]), 0o644))
	}
	p, err = Load(t.Context(), Config{Files: []string{dir + "/compose.yaml"}, Etcd: etcd, Inspect: inspectTestImage})
	return p, dir, err
}

const withEtcd = "services:\n  etcd: {image: 'quay.io/coreos/etcd:v3.5.0'}\n"

const shopFile = `version: "3"
` + withEtcd + `  migrate: {build: ., user: "0:0"}
  unused: {image: missing, profiles: [debug]}
  web:
    image: web
    command: run --name "${NAME}"
    env_file: web.env
    environment: {B: "2", EMPTY: "${RECKON_UNSET}"}
    ports: ["80:80"]
    restart: on-failure:3
    deploy: {replicas: 2}
    healthcheck: {test: "curl localhost"}
    depends_on:
      etcd: {condition: service_healthy}
      migrate: {condition: service_completed_successfully}
    volumes: ["data:/var/data", ".:/var:ro"]
    secrets: [token]
volumes: {data: {}}
secrets: {token: {environment: NAME}}
`

func TestServicesAreMergedWithTheirImages(t *testing.T) {
	p, dir, err := load(t, shopFile, nil, ".env", "NAME=a b", "web.env", "A=1\nB=1")
	require.NoError(t, err)
	want := []Service{{
		Name: "migrate", Aliases: []string{}, Image: "shop-migrate", Replicas: 1, Args: []string{"built"}, WorkDir: "/",
		ExtraHosts: map[string][]string{}, Job: true,
	}, {
		Name: "web", Aliases: []string{}, Image: "web", Replicas: 2, Args: []string{"entry", "run", "--name", "a b"},
		Env: []string{"A=1", "B=2", "EMPTY="}, User: "www", WorkDir: "/srv", ExtraHosts: map[string][]string{},
		Healthcheck: &Healthcheck{
			Args: []string{"/bin/sh", "-c", "curl localhost"}, Text: "/bin/sh -c curl localhost",
			Timeout: time.Second, StartTime: 93 * time.Second,
		},
		Restart: OnFailure, Ports: []Port{{Published: 80, Target: 80}},
		ReadyAfter: []string{"migrate"},
		Volumes: []Volume{
			{Kind: Content, Source: "a b", Target: "/run/secrets/token", ReadOnly: true},
			{Kind: Bind, Source: dir, Target: "/var", ReadOnly: true},
			{Kind: Named, Source: "data", Target: "/var/data"},
		},
	}}
	if !reflect.DeepEqual(p.Services, want) {
		t.Errorf("got\n%+v\nwant\n%+v", p.Services, want)
	}
	if assert.Len(t, p.Notes, 2) {
		assert.Contains(t, p.Notes[0], "RECKON_UNSET")
		assert.Equal(t, "service web: ignored ports", p.Notes[1])
	}
}

func TestCommandLineFollowsDocker(t *testing.T) {
	for keys, want := range map[string]string{
		"":                                "entry serve",
		"command: [x]":                    "entry x",
		"command: []":                     "entry",
		"entrypoint: [e]":                 "e",
		"entrypoint: [e], command: [x]":   "e x",
		"entrypoint: '', command: [x]":    "x",
		"entrypoint: [''], command: x -y": "x -y",
	} {
		p, _, err := load(t, withEtcd+"  web: {image: web, "+keys+"}", nil)
		require.NoError(t, err)
		if got := strings.Join(p.Services[0].Args, " "); got != want {
			t.Errorf("%s: got %q, want %q", keys, got, want)
		}
	}
}

func TestAllRefusalsComeInOneMessage(t *testing.T) {
	_, _, err := load(t, `services:
  a: {image: web, cap_add: [cap_kill, FLY], network_mode: host, devices: [/dev/fuse]}
  b: {image: gone, volumes: ["./docker.sock:/var/run/docker.sock", "/sys/fs:/x"]}
  c: {build: .}
  d: {image: bare}
  etcd: {image: bitnami/etcd, command: "etcd --listen-client-urls https://0.0.0.0:2379"}
`, nil)
	want := "cannot honour a: devices, network_mode: host, the unknown capability FLY; " +
		"b: the Docker socket, a mount of the machine's /sys/fs, image gone is missing (run docker compose pull); " +
		"c: image shop-c is not built yet (run docker compose build); d: no command, and the image has none; " +
		"etcd: its client URLs (the cluster serves http, without TLS)"
	assert.EqualError(t, err, want)
}

func TestBadFilesGetOneLine(t *testing.T) {
	for text, want := range map[string]string{
		"":                              "empty",
		"services: [":                   "yaml",
		"services: {web: {image: web}}": "name the one to replace with --compose-etcd (web)",
		withEtcd:                        "no service besides etcd",
		withEtcd + "  web: {image: web, comand: x}":         "comand",
		withEtcd + "  web: {image: web, scale: 101}":        "at most 100",
		withEtcd + "  web: {image: web, env_file: no}":      "not found",
		withEtcd + "  a: {image: web, depends_on: [a]}":     "cycle",
		withEtcd + "# " + strings.Repeat("x", maxFileBytes): "want a Compose file",
	} {
		_, _, err := load(t, text, nil)
		assert.ErrorContains(t, err, want, "%.100q", text)
		assert.NotContains(t, err.Error(), "\n", "%.100q", text)
	}
}

func TestEtcdIsFoundByItsImage(t *testing.T) {
	for service, want := range map[string]bool{
		"image: etcd": true, "image: 'localhost:5000/bitnami/etcd:3.5@sha256:1'": true,
		"image: rancher/mirrored-coreos-etcd": true, "image: etcd, command: sh -c 'etcd & etcdctl put a b'": true,
		"image: evildecay/etcdkeeper": false, "image: etcd/manager": false,
		"image: etcd, command: etcdctl --endpoints etcd:2379 put etcd b": false,
	} {
		p, _, err := load(t, "services:\n  web: {image: web}\n  store: {"+service+"}", nil)
		if got := err == nil && len(p.Etcd) == 1; got != want {
			t.Errorf("%s: got %t, %v", service, got, err)
		}
	}
	_, _, err := load(t, withEtcd, []string{"ectd"})
	assert.ErrorContains(t, err, "etcd", "a misspelt service")
}

// resolve returns the hosts to which the first service's replica resolves the name.
func resolve(t *testing.T, p *Project, replica int, name string) string {
	t.Helper()
	hosts := []string{"n1", "n2", "n3", "c1", "c2", "c3"}
	addrs := map[string]netip.Addr{}
	byAddr := map[string]string{"192.0.2.1": "extra"}
	for i, host := range hosts {
		addrs[host] = netip.AddrFrom4([4]byte{10, 0, 0, byte(i)})
		byAddr[addrs[host].String()] = host
	}
	placed, err := p.Place(hosts[:3], hosts[3:])
	require.NoError(t, err)
	placed.Leader = "n3"
	var found []string
	for line := range strings.Lines(placed.hostsFile(p.Services[0], replica, addrs)) {
		if fields := strings.Fields(line); fields[1] == name {
			found = append(found, byAddr[fields[0]])
		}
	}
	return strings.Join(found, " ")
}

func TestNamesResolveAsUnderCompose(t *testing.T) {
	p, _, err := load(t, withEtcd+`  api: {image: web, scale: 2, links: ["db:sql"], extra_hosts: ["far=192.0.2.1"]}
  db: {image: web, container_name: pg, networks: {default: {aliases: [main]}}}`, nil)
	require.NoError(t, err)
	if got := resolve(t, p, 0, "etcd"); got != "n3 n1 n2" {
		t.Errorf("etcd resolves to %q, want the leader n3 first", got)
	}
	for name, want := range map[string]string{
		"etcd": "n1 n2 n3", "api": "c2 c1", "shop-api-1": "c1", "db": "c3", "pg": "c3", "main": "c3", "sql": "c3",
		"far": "extra", "c2": "c2", "other": "",
	} {
		if got := resolve(t, p, 1, name); got != want {
			t.Errorf("%s resolves to %q, want %q", name, got, want)
		}
	}
}

func TestEachOfThreeEtcdServicesIsOneMember(t *testing.T) {
	text := "services: {a: {image: x}, b: {image: x, hostname: second}, c: {image: x}, web: {image: web}}"
	p, _, err := load(t, text, []string{"c", "b", "a"})
	require.NoError(t, err)
	for name, want := range map[string]string{"a": "n1", "b": "n2", "second": "n2", "c": "n3"} {
		if got := resolve(t, p, 0, name); got != want {
			t.Errorf("%s resolves to %q, want %q", name, got, want)
		}
	}
	_, err = p.Place([]string{"n1"}, []string{"c1"})
	assert.ErrorContains(t, err, "--number-nodes 3", "with one member")
}

func TestStartTimeFollowsTheLongestChain(t *testing.T) {
	p, _, err := load(t, withEtcd+`  a: {image: bare, command: x, depends_on: [b, c]}
  b: {image: web, healthcheck: {start_period: 90s, interval: 10s, timeout: 5s, retries: 2}}
  c: {image: bare, command: x}`, nil)
	require.NoError(t, err)
	if got, want := p.StartTime(), 120*time.Second+minStartTime; got != want {
		t.Errorf("got %v, want %v", got, want)
	}
}

func TestDroppedSettingsGetANote(t *testing.T) {
	p, _, err := load(t, `services:
  etcd:
    image: etcd
    command: sh -c 'etcd --name $$(hostname --short) --max-txn-ops=9 & etcdctl --user root put a b'
    environment: {ETCD_ROOT_PASSWORD: pw, ETCD_DATA_DIR: /data, TZ: UTC}
    volumes: ["./data:/data"]
  tls: {image: etcd, command: "--listen-client-urls=https://0.0.0.0:2378"}
  web:
    image: web
    privileged: true
    depends_on: {etcd: {condition: service_started, required: false}}
    extra_hosts: ["machine:host-gateway"]
    tmpfs: ["/run:size=1m"]
    secrets: [{source: key, uid: "1"}]
secrets: {key: {file: data/member}}`, nil, "data/member", "")
	require.NoError(t, err)
	want := []string{
		"service etcd: --compose does not apply --max-txn-ops, ETCD_ROOT_PASSWORD",
		"service etcd: the cluster starts without the data",
		"service tls: left out",
		"service web: ignored required: false, host-gateway, the options of tmpfs, the owner and mode of secrets",
		"service web: privileged was not granted",
	}
	if got := slices.Concat(p.ConfigAdvice, p.Notes); !slices.EqualFunc(got, want, strings.HasPrefix) {
		t.Errorf("got %q", got)
	}
}

func TestServiceThatMustBeHealthyMayNotFinish(t *testing.T) {
	for condition, want := range map[string]bool{"service_healthy": false, "service_started": true} {
		services := "  a: {image: web}\n  b: {image: web, depends_on: {a: {condition: " + condition + "}}}"
		p, _, err := load(t, withEtcd+services, nil)
		if assert.NoError(t, err, condition) {
			assert.Equal(t, want, p.Services[0].MayFinish(), condition)
		}
	}
}

func TestPublishedPortsAreCheckedWhereTheyAreUsed(t *testing.T) {
	const file = `services:
  etcd: {image: etcd, ports: ["4001:4001", "12379:2379"]}
  a: {image: web, ports: ["80:80"]}
  b: {image: web, ports: ["PORT"]}`
	for port, want := range map[string]string{
		"80:81": "b: port 80 (a publishes", "12379:1": "b: port 12379 (etcd publishes", "80:80/udp": "client port: 4001",
	} {
		_, dir, err := load(t, strings.Replace(file, "PORT", port, 1), nil)
		require.NoError(t, err)
		p, err := Load(t.Context(), Config{Files: []string{dir + "/compose.yaml"}, HasApp: true, Inspect: inspectTestImage})
		if got := fmt.Sprint(p, err); !strings.Contains(got, want) {
			t.Errorf("%s: got %s, want %s", port, got, want)
		}
	}
}

func FuzzLoad(f *testing.F) {
	f.Add(shopFile)
	f.Add(withEtcd + "  a: &a {image: web, links: ['etcd:e'], hostname: h, tmpfs: [/t]}\n  b: {<<: *a, scale: 2}")
	f.Fuzz(func(t *testing.T, text string) {
		p, _, err := load(t, text, nil, "web.env", "A=1")
		if err != nil {
			return
		}
		placed, err := p.Place(make([]string, len(p.Etcd)), make([]string, maxInstances))
		require.NoError(t, err)
		for _, s := range p.Services {
			assert.NotEmpty(t, s.Args, "%+v has no command or no host", s)
			assert.NotEmpty(t, placed.Hosts[s.Name], "%+v has no command or no host", s)
			placed.hostsFile(s, s.Replicas-1, nil)
		}
	})
}

func TestAPastedFileIsRefusedWithItsCause(t *testing.T) {
	for text, want := range map[string]string{
		"services:\n\u00a0\u00a0etcd: {image: etcd}\n": "line 2: a no-break space, U+00A0",
		"# Z\xFCrich\n" + withEtcd:                     "line 1 has the byte 0xFC",
	} {
		_, _, err := load(t, text, nil)
		assert.ErrorContains(t, err, want, "%q", text)
	}
}
