package config

import (
	"cmp"
	"flag"
	"fmt"
	"path"
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/assert"
)

func knownFlags() *flag.FlagSet {
	fs := flag.NewFlagSet("etcd", flag.ContinueOnError)
	fs.Uint("snapshot-count", 0, "")
	fs.Uint("max-wals", 0, "")
	fs.Bool("peer-auto-tls", false, "")
	fs.Duration("raft-read-timeout", 0, "")
	fs.String("cipher-suites", "", "")
	fs.String("name", "", "")
	fs.String("data-dir", "", "")
	fs.Bool("force-new-cluster", false, "")
	fs.String("auto-compaction-mode", "", "")
	return fs
}

var around = Environment{
	Environ:  []string{"TIMEOUT=5s"},
	ReadFile: func(name string) ([]byte, error) { return files.ReadFile(path.Clean(name)) },
	Glob:     func(pattern string) []string { paths, _ := files.Glob(pattern); return paths },
}

var files = fstest.MapFS{
	".env":         {Data: []byte("TIMEOUT=1s\nSUITES=A,B\n")},
	"etcd.env":     {Data: []byte("ETCD_SNAPSHOT_COUNT=1\nETCD_PEER_AUTO_TLS=true\n")},
	"three.env":    {Data: []byte("\ufeff; tuning\r\nETCD_MAX_WALS=\"3\"\r\n")},
	"flags.env":    {Data: []byte("OPTS=--name=a \\\n  --max-wals=3\n")},
	"lib.sh":       {Data: []byte("WALS=3\n")},
	"export.env":   {Data: []byte("# tuning\n\nexport ETCD_MAX_WALS=3\n")},
	"name.env":     {Data: []byte("export ETCD_NAME=a\n")},
	"password.env": {Data: []byte("PASSWORD=a${b\nETCD_MAX_WALS=3\n")},
	"quoted.env":   {Data: []byte("OPTS='--max-wals \"3\"'\n")},
	"conf.d/a.env": {Data: []byte("ETCD_MAX_WALS=1\n")},
	"conf.d/b.env": {Data: []byte("ETCD_MAX_WALS=3\n")},
	"lib/load.sh":  {Data: []byte(". \"${BASH_SOURCE%/*}/../lib.sh\"\n")},
	"self.sh":      {Data: []byte(". self.sh\n")},
}

// sameConfig has one configuration as people save it.
var sameConfig = map[string]string{
	"YAML": `# comment
snapshot-count: 5000
wal-dir:
raft-read-timeout: 5000000000
cipher-suites: [A, B]
peer-transport-security:
  auto-tls: yes
`,
	"JSON": `{"snapshot-count": 5e3, "raft-read-timeout": "5s", "cipher-suites": ["A", "B"],
 "peer-transport-security": {"auto-tls": true}}`,
	"pod": `---
kind: Service
---
kind: Pod
spec:
  containers:
  - {name: backup, image: etcd, command: [etcd, --snapshot-count=1]}
  - name: etcd
    env: [{name: ETCD_SNAPSHOT_COUNT, value: "1"}, {name: N, value: "5000"}]
    command: [etcd, --snapshot-count, $(N), --peer-auto-tls]
    args: [--raft-read-timeout=5s, "--cipher-suites=A,B"]
`,
	"shell in a StatefulSet": `kind: StatefulSet
spec:
  template:
    spec:
      containers:
      - image: example/etcd
        command:
        - sh
        - -ec
        - |
          exec etcd --snapshot-count 5000 --peer-auto-tls \
            --raft-read-timeout 5s --cipher-suites A,B
`,
	"variables": `#ETCD_NAME="it's off"
export ETCD_SNAPSHOT_COUNT="5000" # isn't the default
ETCD_PEER_AUTO_TLS='true'
ETCD_WAL_DIR=
ETCD_RAFT_READ_TIMEOUT = 5s
ETCDCTL_API=3
DAEMON_ARGS="--cipher-suites A,B"
`,
	"unit": `[Unit]
Description=the site's etcd
; don't edit
[Service]
Environment="ETCD_SNAPSHOT_COUNT=5000" ETCD_PEER_AUTO_TLS=true
ExecStart=/usr/bin/etcd \
  --raft-read-timeout=5s \
  --cipher-suites="A,B"
`,
	"Compose": `version: "3.8"
services:
  app: {image: app, command: wait-for etcd, environment: [ETCD_SNAPSHOT_COUNT=2]}
  init: {image: example/etcd, command: etcdctl put a b}
  store:
    image: example/etcd:${TAG:-v3.6.5}
    env_file: [{path: etcd.env, required: false}]
    environment: {ETCD_SNAPSHOT_COUNT: 5000, ETCD_CIPHER_SUITES: $SUITES, ETCD_WAL_DIR: }
    command: [--raft-read-timeout, "${TIMEOUT}"]
`,
	"Compose with a shell": `x-member: &member
  environment: [COUNT=5000, ETCD_PEER_AUTO_TLS=true]
services:
  a:
    <<: *member
    image: all-in-one
    command: >
      sh -c "mkdir --parents /d && exec etcd --snapshot-count $$COUNT
      --raft-read-timeout 5s --cipher-suites A,B"
`,
	"Talos": `version: v1alpha1
cluster:
  etcd:
    extraArgs: {snapshot-count: "5000", peer-auto-tls: true, raft-read-timeout: 5s, cipher-suites: "A,B"}
`,
	"RKE2": `data-dir: /srv
etcd-arg: [snapshot-count=5000, --peer-auto-tls, raft-read-timeout=5s, "cipher-suites=A,B"]
`,
	"Helm": `extraEnvVars: [{name: ETCD_ENDPOINTS, value: etcd}]
etcd:
  defrag: {args: [--snapshot-count=1, --cluster]}
  extraArgs: [--snapshot-count=$(N), --peer-auto-tls]
  extraEnvVars: [{name: ETCD_RAFT_READ_TIMEOUT, value: 5s}, {name: N, value: "5000"}]
  statefulSet: {env: {ETCD_CIPHER_SUITES: "A,B"}}
`,
	"Cluster API": `kind: KubeadmControlPlane
spec:
  kubeadmConfigSpec:
    clusterConfiguration:
      apiServer: {extraArgs: {cipher-suites: C}}
      etcd:
        local:
          extraArgs: [{name: snapshot-count, value: "5000"}, {name: peer-auto-tls, value: "true"}]
          extraEnvs: [{name: ETCD_RAFT_READ_TIMEOUT, value: 5s}, {name: ETCD_CIPHER_SUITES, value: "A,B"}]
`,
	"RKE": `services:
  etcd:
    extra_args: {snapshot-count: 5000, peer-auto-tls: true}
    extra_env: [ETCD_RAFT_READ_TIMEOUT=5s, "ETCD_CIPHER_SUITES=A,B"]
`,
	"unit with drop-ins": `[Service]
EnvironmentFile=/etc/etcd.env
Environment=ETCD_NAME=old
ExecStart=/usr/bin/etcd --wal-dir=/old \
  --max-wals=3
[Service]
EnvironmentFile=
Environment=
Environment=COUNT=1
ExecStart=
ExecStart=/usr/bin/etcd --snapshot-count=${COUNT} --peer-auto-tls --raft-read-timeout=5s --cipher-suites=A,B
[Service]
Environment=COUNT=5000
`,
	"shell in a unit": `[Service]
ExecStartPre=/bin/sh -c "mkdir --parents /var/lib/etcd"
ExecStart=/bin/sh -c "GOMAXPROCS=4 /opt/etcd --snapshot-count=5000 --peer-auto-tls \
  --raft-read-timeout=5s --cipher-suites=A,B"
`,
	"script": `docker run --rm -e ETCD_PEER_AUTO_TLS=true example/etcd:v3 etcd --snapshot-count "${COUNT:-5000}" \
  --raft-read-timeout=5s --cipher-suites=A,B | tee --append log
echo started with cipher-suites enabled; curl --silent localhost
`,
	"unit with files": `[Service]
EnvironmentFile=etcd.env
Environment=ETCD_PEER_AUTO_TLS=false "ARGS=--raft-read-timeout 5s"
ExecStartPre=/usr/bin/backup --max-wals 7
ExecStart=-/usr/bin/etcd $ARGS \
# --max-wals=3 \
  --snapshot-count 5000 --cipher-suites A,B
`,
	"K3s's unit": `[Service]
ExecStart=/usr/local/bin/k3s \
    server --data-dir /k3s \
	'--etcd-arg=snapshot-count=5000' '--etcd-arg' 'peer-auto-tls' \
	--etcd-arg raft-read-timeout=5s --etcd-arg=--cipher-suites=A,B \

`,
	"K3s's installer": `curl -sfL "$URL" | INSTALL_K3S_EXEC="server --cluster-init --etcd-arg=snapshot-count=5000 \
  --etcd-arg peer-auto-tls=true --etcd-arg=raft-read-timeout=5s --etcd-arg=cipher-suites=A,B" sh -
`,
	"RKE2's flags": "--token=t\n--etcd-arg snapshot-count=5000\n--etcd-arg=peer-auto-tls\n" +
		"--etcd-arg=raft-read-timeout=5s\n--etcd-arg=cipher-suites=A,B\n",
	"script that writes a unit": `COUNT=5000
cat <<END | sudo tee /etc/systemd/system/etcd.service
[Service]
ExecStart=/usr/bin/etcd \\
  --snapshot-count $COUNT --peer-auto-tls \\
  --raft-read-timeout=5s --cipher-suites=A,B
END
sudo systemctl start etcd
`,
	"docker with a file": `docker run -d --name etcd --env-file etcd.env -e ETCD_SNAPSHOT_COUNT=5000 \
  --env=ETCD_RAFT_READ_TIMEOUT=5s example/etcd:v3 --cipher-suites A,B
`,
	"flags":      "snapshot-count=1\nsnapshot-count=5000\n--peer-auto-tls\n-raft-read-timeout 5s\ncipher-suites A,B",
	"YAML items": "- etcd\n- --snapshot-count=5000\n- --peer-auto-tls\n- --raft-read-timeout=5s\n- '--cipher-suites=A,B'\n",
}

// describe returns the settings of each member, without those that say where it is, or the error.
func describe(file string) string {
	c, err := Parse([]byte(file), knownFlags(), around)
	if err != nil {
		return "error: " + err.Error()
	}
	var members []string
	for _, m := range c.Members {
		var settings []string
		for _, s := range m.Settings {
			if !slices.Contains([]string{"name", "data-dir", "force-new-cluster"}, s.Name) {
				settings = append(settings, s.Name+"="+cmp.Or(s.Problem, s.Value()))
			}
		}
		members = append(members, strings.Join(slices.Sorted(slices.Values(settings)), " "))
	}
	return strings.Join(append(members, c.Absent...), " | ")
}

func checkFiles(t *testing.T, wants map[string]string) {
	t.Helper()
	for file, want := range wants {
		if got := describe(file); got != want {
			t.Errorf("%q:\n got %s\nwant %s", file, got, want)
		}
	}
}

func TestEveryFormatGivesTheSameSettings(t *testing.T) {
	const want = "cipher-suites=A,B peer-auto-tls=true raft-read-timeout=5s snapshot-count=5000"
	for _, file := range sameConfig {
		checkFiles(t, map[string]string{file: want, "\ufeff" + strings.ReplaceAll(file, "\n", "\r\n"): want})
	}
	for _, heading := range []string{"USER-SUPPLIED VALUES:\n", "COMPUTED VALUES:\r\n"} {
		checkFiles(t, map[string]string{heading + sameConfig["Helm"]: want})
	}
}

func TestErrorsNameTheLine(t *testing.T) {
	for file, want := range map[string]string{
		"A=1\nETCD_NAME=\"a\n":                                 "line 2: not valid in a shell script",
		"\ncat <<END\na\n END\netcd --max-wals 3":              "line 2: a here-document has no end",
		"a:\n\tb: 1\n":                                         "line 2 is indented with a tab",
		"name: a\nname: b\n":                                   "line 2: mapping key",
		"[Service]\nType=notify\nnonsense\nA=1":                "line 3: not valid in a systemd unit",
		"[Service]\n\nExecStart=etcd --name 'a":                "line 3: a quote",
		"\nEnvironmentFile=/gone\nExecStart=etcd --max-wals 3": "line 2: /gone does not exist",
		"\ndocker run --env-file=gone etcd --max-wals=3":       "line 2: gone does not exist",
		"\n. /etc/default/gone\netcd --max-wals=3":             "line 2: /etc/default/gone does not exist",
		"services:\n  etcd: {env_file: gone.env}":              "line 2: gone.env does not exist",
		"services:\n  etcd: {extends: base}":                   "line 2: etcd extends",
		"services: {web: {image: nginx}}":                      "none of its services",
		pod("Pod", "\n envFrom: [{configMapRef: {name: a}}]"):  "line 2: envFrom",
		"\netcd --max-wals 3 $(cat flags)":                     "line 2: etcd gets arguments that are computed",
		"\nexport $(cat etcd.env)\netcd --max-wals 3":          "line 2: it sets variables that are computed",
		"\netcd --name a\u00a0--max-wals 3":                    "line 2: a no-break space, U+00A0",
		"name: a\n\u00a0max-wals: 3":                           "line 2: a no-break space, U+00A0",
		"# Z\xFCrich\netcd":                                    "line 1 has the byte 0xFC",
		"\n```sh\netcd --max-wals 3\n```":                      "line 2: a Markdown code fence",
		"$ helm get values a\netcd:\n  args: []":               "line 2: this looks like YAML",
		"\netcd --name <NAME> --peer-auto-tls":                 "line 2: a shell takes <NAME> for redirections",
		". self.sh":                                            "line 1 of self.sh: more than 500 scripts",
		`export A='sh -c "$A"'; sh -c "$A"`:                    "line 1: more than 500 scripts",
	} {
		got := describe(file)
		assert.True(t, strings.HasPrefix(got, "error: "+want), "%q: got %s, want %s", file, got, want)
		assert.NotContains(t, got, "\n", "%q", file)
	}
}

func TestNothingIsDroppedSilently(t *testing.T) {
	const unread = "it is set on line 2, in a place that reckon cannot read"
	checkFiles(t, map[string]string{
		"EnvironmentFile=-/gone\nExecStart=etcd $EXTRA": " | /gone on line 1 does not exist | " +
			"$EXTRA on line 2 is not defined",
		"services: {etcd: {env_file: [{path: gone, required: false}]}}": " | gone on line 1 does not exist",
		"[ -f gone ] && . gone\netcd --max-wals 3":                      "max-wals=3 | gone on line 1 does not exist",

		"etcd-arg+: max-wals=3\netcd-arg: [max-wals=2]":   "max-wals=3",
		"extraEnvVars: [{name: ETCD_MAX_WALS, value: 3}]": "max-wals=3",
		"etcd --config-file /etc/etcd.yml":                "config-file=/etc/etcd.yml",
		"snapshot-catch-up-entries: 7":                    "snapshot-catchup-entries=7",
		"[Service]\nETCD_MAX_WALS=\"3\"\nExecStart=etcd":  "max-wals=3",

		"etcd --name a\nssh b 'etcd --max-wals 5'":         "max-wals=" + unread,
		"CMD etcd --name a\nENV ETCD_MAX_WALS=5":           "max-wals=" + unread,
		"cat <<END\nETCD_MAX_WALS=5 $0\nEND\netcd":         "max-wals=" + unread,
		"\nset -- --max-wals 5\netcd --name a \"$@\"":      "max-wals=" + unread,
		"kind: Store\nspec: {maxWals: 5}":                  "max-wals=" + unread,
		"f() { g \"$@\"; }; g() { etcd; }\nf --max-wals 5": "max-wals=" + unread,
		"ExecStart=etcd --name a\n  --max-wals=5":          "max-wals=" + unread,
		"\nexport ETCD_MAX_WALS=5\ndocker run etcd":        "max-wals=" + unread,
		"a: {etcd: {args: [max-wals=3]}}\nb: {etcd: {args: [name=b]}}": "max-wals=it is set on line 1, " +
			"but not for the member on b.etcd",
	})
}

func pod(kind, container string) string {
	return fmt.Sprintf("{kind: %s, spec: {containers: [{image: example/etcd, %s}]}}", kind, container)
}

func TestEachContainerKeepsItsOwnSettings(t *testing.T) {
	const near, far, want = "command: [etcd, --max-wals=1]", "args: [--max-wals=9]", "max-wals=1 | max-wals=9"
	others := []string{
		pod("Job", "env: [{name: ETCD_MAX_WALS, value: 4}]"), "kind: Service",
		pod("Pod", "command: [etcd, grpc-proxy, start, --data-dir=/p]"),
		"{kind: Pod, spec: {containers: [{image: app, command: [app, --store, etcd, --name, a]}]}}",
		pod("Pod", "command: [etcdutl, defrag, --data-dir=/d]"),
		"{kind: Pod, spec: {containers: [{image: example/etcd-exporter}]}}",
	}
	checkFiles(t, map[string]string{
		strings.Join(append(others, pod("Pod", near), pod("Pod", far)), "\n---\n"): want,
		"{kind: List, items: [" + pod("Pod", near) + ", " + pod("Pod", far) + "]}": want,
		pod("Pod", near+"}, {image: example/etcd, "+far):                           want,
		"services: {b: {image: etcd, command: --max-wals=9}, a: {" + near + "}}":   want,
	})
}

func TestTheImageIsFoundInEveryFormat(t *testing.T) {
	for _, file := range []string{
		"{kind: Pod, spec: {containers: [{image: 'example/etcd:3.4.9'}]}}",
		"services: {a: {image: 'example/etcd:3.4.9'}}",
		"docker run -v /d:/d example/etcd:3.4.9 etcd --name a",
		"{kind: ClusterConfiguration, etcd: {local: {imageTag: 3.4.9}}}",
		"cluster: {etcd: {image: 'example/etcd:3.4.9'}}",
		"{image: {repository: app, tag: 3.1.0}, etcd: {image: {tag: 3.4.9}, backup: {image: 'etcd:3.5.0'}}}",
		"image: {repository: example/etcd, tag: 3.4.9}",
	} {
		c, err := Parse([]byte(file), knownFlags(), around)
		if assert.NoError(t, err, "%q", file) {
			assert.True(t, strings.HasSuffix(c.Members[0].Image, "etcd:3.4.9"), "%q: got %+v, %v", file, c, err)
		}
	}
}

func FuzzParse(f *testing.F) {
	for _, file := range sameConfig {
		f.Add([]byte(file))
	}
	for _, file := range certainScripts {
		f.Add([]byte(file))
	}
	for file := range openScripts {
		f.Add([]byte(file))
	}
	f.Add([]byte("()0")) // the parser accepts this function without a name
	f.Fuzz(func(t *testing.T, file []byte) {
		c, _ := Parse(file, knownFlags(), around)
		for _, m := range c.Members {
			for _, s := range m.Settings {
				assert.NotEmpty(t, s.Value(), "%+v is empty, or has several values without a problem", s)
				assert.False(t, len(s.Values) > 1 && s.Problem == "",
					"%+v is empty, or has several values without a problem", s)
			}
		}
	})
}
