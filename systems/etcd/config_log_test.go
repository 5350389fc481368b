package etcd

import (
	"bufio"
	"context"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/moby/sys/reexec"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon/plan"
)

// shownSettings has a value other than the default for each setting that the built-in etcd logs when it starts.
var shownSettings = map[string]string{
	"election-timeout": "3000", "heartbeat-interval": "250", "pre-vote": "false", "snapshot-count": "777",
	"quota-backend-bytes": "4294967296", "auto-compaction-mode": "revision", "auto-compaction-retention": "1500",
	"initial-election-tick-advance": "false", "snapshot-catchup-entries": "88", "max-wals": "7", "max-snapshots": "8",
	"max-request-bytes": "2000000", "max-concurrent-streams": "500", "max-learners": "2",
	"feature-gates": "InitialCorruptCheck=true", "compact-hash-check-time": "2m0s", "corrupt-check-time": "3m0s",
	"downgrade-check-time": "7s",
}

// logOfStart starts the built-in etcd, and returns its log up to the line that has the member as a voter.
func logOfStart(t *testing.T, arguments, environment []string) string {
	t.Helper()
	cmd := reexec.Command(append([]string{Role}, arguments...)...)
	cmd.Dir = t.TempDir()
	cmd.Env = append([]string{}, environment...)
	stderr, err := cmd.StderrPipe()
	if err == nil {
		err = cmd.Start()
	}
	require.NoError(t, err)
	ctx, cancel := context.WithTimeout(t.Context(), 2*time.Minute)
	context.AfterFunc(ctx, func() { _ = cmd.Process.Kill() })
	defer cmd.Wait()
	defer cancel()
	var log strings.Builder
	for lines := bufio.NewScanner(stderr); lines.Scan(); {
		log.WriteString(lines.Text() + "\n")
		if strings.Contains(lines.Text(), "added member") {
			return log.String()
		}
	}
	t.Fatalf("etcd did not start:\n%s", &log)
	return ""
}

// etcdFile returns the settings as etcd's YAML file has them.
func etcdFile(settings map[string]string) (file string) {
	for name, value := range settings {
		if d, err := time.ParseDuration(value); err == nil {
			value = fmt.Sprint(d.Nanoseconds())
		} else if name == "auto-compaction-retention" {
			value = `"` + value + `"`
		}
		file += name + ": " + value + "\n"
	}
	return file
}

func TestTheLogOfARealEtcdGivesItsSettings(t *testing.T) {
	const secret, loopback = "planted-secret", "http://127.0.0.1:0"
	settings := map[string]string{
		"name": secret, "initial-cluster-token": secret, "initial-cluster": secret + "=" + loopback,
		"listen-peer-urls": loopback, "initial-advertise-peer-urls": loopback,
		"listen-client-urls": loopback, "advertise-client-urls": loopback, "max-txn-ops": "700",
	}
	maps.Copy(settings, shownSettings)
	var arguments, environment []string
	for name, value := range settings {
		arguments = append(arguments, "--"+name+"="+value)
		environment = append(environment, "ETCD_"+strings.ToUpper(strings.ReplaceAll(name, "-", "_"))+"="+value)
	}
	file := filepath.Join(t.TempDir(), "etcd.yaml")
	require.NoError(t, os.WriteFile(file, []byte(etcdFile(settings)), 0o600))
	for source, log := range map[string]string{
		"flags":     logOfStart(t, arguments, nil),
		"variables": logOfStart(t, []string{"--log-format", "console", "--discovery-password", secret}, environment),
		"file":      logOfStart(t, []string{"--config-file", file, "--max-wals", "99"}, nil),
	} {
		e := &etcd{preVote: true, configFile: filepath.Join(t.TempDir(), "etcd.log")}
		require.NoError(t, os.WriteFile(e.configFile, []byte(log), 0o600))
		given := plan.Flags{configFlag: {e.configFile}}
		system, flags, imported, err := e.ImportFlags(given, plan.ImportTarget{Nodes: 3})
		require.NoError(t, err, source)
		want := plan.Flags{"failure-timeout": {"3s"}, nodesFlag: {"1"}}
		for name, value := range shownSettings {
			if name != electionSetting && name != preVoteSetting {
				want["etcd-flag"] = append(want["etcd-flag"], name+"="+value)
			}
		}
		if source != "file" {
			want["etcd-flag"] = append(want["etcd-flag"], "max-txn-ops=700")
		}
		slices.Sort(want["etcd-flag"])
		slices.Sort(flags["etcd-flag"])
		assert.Equal(t, "etcd-no-pre-vote", system, "%s: want etcd-no-pre-vote %v", source, want)
		assert.True(t, maps.EqualFunc(flags, want, slices.Equal),
			"%s: got %s %v, want etcd-no-pre-vote %v", source, system, flags, want)
		if warns := len(imported.Warnings) > 0; warns != (source == "file") {
			t.Errorf("%s: got the warnings %q, want some only for a file", source, imported.Warnings)
		}
		got := fmt.Sprint(imported)
		assert.NotContains(t, got, secret, "%s: want no name, address or password", source)
		assert.NotContains(t, got, "127.0.0.1", "%s: want no name, address or password", source)
	}
}

func TestANoteExplainsTheSizeOfARunOfOneMembersFile(t *testing.T) {
	const (
		start  = `{"caller":"a/b.go:1","msg":"starting an etcd server","name":"a"}` + "\n"
		voters = `{"caller":"a/b.go:1","msg":"1 switched to configuration voters=(%s)"}` + "\n"
		first  = "may be the first of several, so the run has 3 nodes; for a single node, add --number-nodes 1"
	)
	for file, want := range map[string]string{
		start + fmt.Sprintf(voters, "1"):               "so the run has one node",
		start + fmt.Sprintf(voters+voters, "1 2", "1"): "but names more, so the run has 3 nodes",
		start:                                   first,
		"initial-cluster: a=u":                  first,
		"name: a":                               first,
		"name: a\ninitial-cluster: a=u,b=u,c=u": "",
		"max-wals: 3":                           "",
	} {
		e := &etcd{preVote: true, configFile: filepath.Join(t.TempDir(), "config")}
		require.NoError(t, os.WriteFile(e.configFile, []byte(file), 0o600))
		_, _, imported, err := e.ImportFlags(plan.Flags{configFlag: {e.configFile}}, plan.ImportTarget{Nodes: 3})
		require.NoError(t, err)
		notes := slices.DeleteFunc(imported.Notes, func(n string) bool { return !strings.Contains(n, "the run has") })
		if got := strings.Join(notes, ""); !strings.Contains(got, want) {
			t.Errorf("%q: got %q, want %q", file, got, want)
		}
		if want == "" && len(notes) > 0 {
			t.Errorf("%q: got %q, want no note on the size", file, notes)
		}
	}
}

func TestALogGivesTheClusterItsSizeAndTLS(t *testing.T) {
	entry := func(text string) string { return `{"level":"info","caller":"a/b.go:1","msg":"` + text + "}\n" }
	started := func(name, fields string) string {
		return entry(`starting an etcd server","etcd-version":"3.6.1","name":"` + name + `"` + fields)
	}
	voters := func(ids string) string { return entry(`1a switched to configuration voters=(` + ids + `)"`) }
	const five = `,"initial-cluster":"a=u,b=u,c=u,d=u,e=u"`
	checkImports(t, plan.ImportTarget{}, []importCase{
		{started("a", five), "", "etcd --number-nodes=5"},
		{started("a", five) + voters("1 2 3 4 5") + voters("1 2 3"), "", "etcd"},
		{started("a", "") + voters("1a 2b"), "", "etcd --number-nodes=2"},
		{started("a", five) + voters("") + voters("1") + voters("1 2"), "", "etcd --number-nodes=5"},
		{started("a", `,"initial-cluster":"a=u,b=u,c=u"`) + voters("") + voters("1 2"), "", "etcd"},
		{started("a", five) + voters("") + voters("1 2 3 4 5") + voters("1 2"), "", "etcd --number-nodes=2"},
		{started("a", five) + voters("1 2"), "", "etcd --number-nodes=2"},
		{started("a", "") + voters("") + voters("1 2"), "", "etcd --number-nodes=2"},
		{started("a", "") + voters("") + voters("1"), "", "etcd --number-nodes=1"},
		{started("a", `,"initial-cluster":"a=u,a=v"`) + voters("1"), "", "etcd --number-nodes=1"},
		{started("a", "") + voters("1"), "--number-nodes=3", "etcd --number-nodes=3"},
		{started("a", `,"initial-cluster":"a=u"`), "", "etcd"},
		{started("a", five) + voters("") + voters("1"), "", "etcd --number-nodes=5"},
		{started("a", five) + started("a", "") + voters("1"), "", "etcd"},
		{started("a", "") + voters("1 2 3") + voters("1"), "", "etcd"},
		{started("a", "") + voters("1) learners=(2"), "", "etcd"},
		{started("a", "") + started("b", "") + voters("1"), "", "etcd"},
		{started("a", "") + voters("1") + entry(`added remote peer","remote-peer-id":"2"`), "", "etcd"},
		{
			entry(`Running: ","args":["etcd","--initial-cluster=a=u,b=u,c=u"]`) + started("a", "") + voters("1"),
			"", "etcd",
		},
		{voters("1a 2b") + started("a", ""), "", "etcd"},
		{started("a", "") + started("b", "") + started("c", "") + started("d", ""), "", "etcd --number-nodes=4"},
		{started("c", `,"max-wals":7`) + started("a", "") + started("b", ""), "", "etcd n3:max-wals=7"},
		{started("a", `,"listen-client-urls":["https://h:1"],"listen-peer-urls":["http://h:2"]`),
			"", "etcd --tls=clients"},
		{strings.Repeat("another line\n", maxConfigBytes/10) + started("a", five), "", "etcd --number-nodes=5"},
		{voters("1"), "", "error: a member's start, or etcd's YAML file"},
	})
}
