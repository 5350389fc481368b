package etcdconfig

import (
	"flag"
	"maps"
	"strings"
	"testing"
)

func knownFlags() *flag.FlagSet {
	fs := flag.NewFlagSet("etcd", flag.ContinueOnError)
	fs.Uint("snapshot-count", 0, "")
	fs.Bool("peer-auto-tls", false, "")
	fs.Duration("raft-read-timeout", 0, "")
	fs.String("cipher-suites", "", "")
	return fs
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
    env: [{name: ETCD_SNAPSHOT_COUNT, value: "1"}, {name: N, value: "5000"}, {name: ETCD_NAME, valueFrom: {}}]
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
	"flags":      "snapshot-count=1\nsnapshot-count=5000\n--peer-auto-tls\n-raft-read-timeout 5s\ncipher-suites A,B",
	"YAML items": "- etcd\n- --snapshot-count=5000\n- --peer-auto-tls\n- --raft-read-timeout=5s\n- '--cipher-suites=A,B'\n",
}

func TestEveryFormatGivesTheSameSettings(t *testing.T) {
	want := map[string]string{
		"snapshot-count": "5000", "peer-auto-tls": "true", "raft-read-timeout": "5s", "cipher-suites": "A,B",
	}
	for name, file := range sameConfig {
		for _, saved := range []string{file, "\ufeff" + strings.ReplaceAll(file, "\n", "\r\n")} {
			c, err := Parse([]byte(saved), knownFlags())
			got := map[string]string{}
			for _, s := range c.Settings {
				got[s.Name] = s.Value
			}
			if err != nil || !maps.Equal(got, want) {
				t.Errorf("%s: %v, %v", name, got, err)
			}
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
		_, err := Parse([]byte(file), knownFlags())
		if err == nil || !strings.HasPrefix(err.Error(), want) || strings.Contains(err.Error(), "\n") {
			t.Errorf("%q: %v, expected %q", file, err, want)
		}
	}
}

func FuzzParse(f *testing.F) {
	for _, file := range sameConfig {
		f.Add([]byte(file))
	}
	f.Fuzz(func(t *testing.T, file []byte) {
		c, _ := Parse(file, knownFlags())
		for _, s := range c.Settings {
			if s.Value == "" || c.Value(s.Name) != s.Value {
				t.Errorf("%q is empty or there twice", s.Name)
			}
		}
	})
}
