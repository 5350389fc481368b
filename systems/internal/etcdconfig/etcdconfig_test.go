package etcdconfig

import (
	"flag"
	"fmt"
	"maps"
	"strings"
	"testing"
	"testing/fstest"
)

func knownFlags() *flag.FlagSet {
	fs := flag.NewFlagSet("etcd", flag.ContinueOnError)
	fs.Uint("snapshot-count", 0, "")
	fs.Uint("max-wals", 0, "")
	fs.Bool("peer-auto-tls", false, "")
	fs.Duration("raft-read-timeout", 0, "")
	fs.String("cipher-suites", "", "")
	return fs
}

var around = Surroundings{
	Environ: []string{"TIMEOUT=5s"},
	ReadFile: fstest.MapFS{
		".env":     {Data: []byte("TIMEOUT=1s\nSUITES=A,B\n")},
		"etcd.env": {Data: []byte("ETCD_SNAPSHOT_COUNT=1\nETCD_PEER_AUTO_TLS=true\n")},
	}.ReadFile,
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
    env_file: [etcd.env, {path: local.env, required: false}]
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
	"flags":      "snapshot-count=1\nsnapshot-count=5000\n--peer-auto-tls\n-raft-read-timeout 5s\ncipher-suites A,B",
	"YAML items": "- etcd\n- --snapshot-count=5000\n- --peer-auto-tls\n- --raft-read-timeout=5s\n- '--cipher-suites=A,B'\n",
}

func TestEveryFormatGivesTheSameSettings(t *testing.T) {
	want := map[string]string{
		"snapshot-count": "5000", "peer-auto-tls": "true", "raft-read-timeout": "5s", "cipher-suites": "A,B",
	}
	for name, file := range sameConfig {
		for _, saved := range []string{file, "\ufeff" + strings.ReplaceAll(file, "\n", "\r\n")} {
			c, err := Parse([]byte(saved), knownFlags(), around)
			got := map[string]string{}
			for _, s := range c.Settings {
				got[s.Name] = s.Value
			}
			if err != nil || !maps.Equal(got, want) || len(c.Missed)+len(c.Unread) > 0 {
				t.Errorf("%s: %+v, %v", name, c, err)
			}
		}
	}
}

func TestOutputOfHelmGetValuesIsRead(t *testing.T) {
	for _, heading := range []string{"USER-SUPPLIED VALUES:\n", "COMPUTED VALUES:\r\n"} {
		c, err := Parse([]byte(heading+sameConfig["Helm"]), knownFlags(), around)
		if err != nil || len(c.Settings) != 4 || c.Value("snapshot-count") != "5000" || len(c.Missed) > 0 {
			t.Errorf("%q: %+v, %v", heading, c, err)
		}
	}
}

func TestErrorsNameTheLine(t *testing.T) {
	for file, want := range map[string]string{
		"A=1\nETCD_NAME=\"a\n":   "line 2: a quote is not closed",
		"a:\n\tb: 1\n":           "line 2 is indented with a tab",
		"name: a\nname: b\n":     "line 2: mapping key",
		"name: a\nwal-dir: [b\n": "line ",
	} {
		_, err := Parse([]byte(file), knownFlags(), around)
		if err == nil || !strings.HasPrefix(err.Error(), want) || strings.Contains(err.Error(), "\n") {
			t.Errorf("%q: %v, expected %q", file, err, want)
		}
	}
}

func TestNothingIsDroppedSilently(t *testing.T) {
	for file, want := range map[string]string{
		"EnvironmentFile=/tuning.env\nExecStart=etcd":         "Unread:[/tuning.env]",
		"docker run --env-file a.env etcd --max-wals=3":       "Unread:[a.env]",
		"etcd-arg+:\n- max-wals=3":                            "Unread:[the files to which etcd-arg+ adds] Missed:[]",
		"etcd-arg+: max-wals=3\netcd-arg: [max-wals=2]":       "max-wals Value:3",
		"extraEnvVars: [{name: ETCD_MAX_WALS, value: 3}]":     "max-wals Value:3",
		"a: &a {etcd: {args: [max-wals=3]}}\nb: *a":           "Unread:[b.etcd.args]",
		"EnvironmentFile=-/tuning.env\nExecStart=etcd $EXTRA": "Unread:[/tuning.env $EXTRA]",
		"name: a\nstore: {snapshotCount: 5}":                  "Missed:[snapshot-count]",
		"args=(--snapshot-count 5)\netcd ${args[@]}":          "Missed:[snapshot-count]",
		"ETCD_SNAPSHOT_COUNT=1 etcd --snapshot-count=2":       "takes the flag: snapshot-count",
		"etcd --config-file /etc/etcd.yml":                    "config-file Value:/etc/etcd.yml",
		"cert-file: a.crt":                                    "peer-transport-security: cert-file",
		"snapshot-catch-up-entries: 7":                        "snapshot-catchup-entries Value:7",
		"services: {etcd: {extends: base}}":                   "docker compose config",
		"services: {etcd: {env_file: gone.env}}":              "service etcd: gone.env",
		"services: {web: {image: nginx}}":                     "none of its services",
	} {
		c, err := Parse([]byte(file), knownFlags(), around)
		if got := fmt.Sprintf("%+v %v", c, err); !strings.Contains(got, want) {
			t.Errorf("%q: %s, expected %q", file, got, want)
		}
	}
}

func FuzzParse(f *testing.F) {
	for _, file := range sameConfig {
		f.Add([]byte(file))
	}
	for _, file := range severalMembers {
		f.Add([]byte(file))
	}
	f.Fuzz(func(t *testing.T, file []byte) {
		c, _ := Parse(file, knownFlags(), around)
		for _, s := range c.Settings {
			if s.Value == "" || c.Value(s.Name) != s.Value {
				t.Errorf("%q is empty or there twice", s.Name)
			}
		}
	})
}
