package server

import (
	"bytes"
	"context"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/moby/sys/reexec"
	"go.etcd.io/etcd/etcdctl/v3/ctlv3"
	"go.uber.org/goleak"

	"github.com/reckon-bench/reckon/reckon/lib/human"
	"github.com/reckon-bench/reckon/reckon/machine/testenv/golden"
)

func TestMain(m *testing.M) {
	reexec.Register("etcdctl", ctlv3.MustStart)
	if reexec.Init() {
		return
	}
	goleak.VerifyTestMain(m)
}

// script is what a client does, the same with either store; DIR is a directory of its own. A second
// word is what it reads.
var script = [][2]string{
	{"put a 1"}, {"put a 2 --prev-kv"}, {"get a"}, {"get a --consistency=s"}, {"put b 3"}, {"put ab 4"}, {"get a --prefix"}, {"get a c"}, {"get a --from-key --limit=2"},
	{"get a --prefix --keys-only"}, {"get a --prefix --count-only -w fields"}, {"get a --prefix --sort-by=VALUE --order=DESCEND"}, {"get a --print-value-only"},
	{"get a --rev=1"}, {"get a --rev=1000000"}, {"del b --prev-kv"}, {"del b"}, {"get b"}, {"del a --prefix"}, {"get a --prefix"},
	{"put k v --lease=1234"}, {"lease grant 60"}, {"lease list"}, {"put k v"}, {"put k --ignore-value"},
	{"txn", "value(\"k\") = \"v\"\n\nput k w\n\nput k x\n\n"}, {"compaction 1"}, {"defrag"}, {"alarm list"}, {"alarm disarm"},
	{"lock l true"}, {"elect e p --listen"}, {"auth status"}, {"user list"}, {"snapshot save DIR/snapshot"},
	{"member list"}, {"endpoint health"}, {"endpoint hashkv"}, {"move-leader 1"},
	{"member add other --peer-urls=http://127.0.0.1:1"}, // last: an etcd of one has no quorum then
}

// TestScript runs one script against etcd and against the store. Where they answer differently, the
// table in testdata/etcdctl.md says so: it is made of this.
func TestScript(t *testing.T) {
	c := start(t, 1, nil)
	stores := []string{startEtcd(t, 1)[0], "http://" + c.options[0].ListenClient}
	said := make([][2]string, len(script))
	var both sync.WaitGroup
	for i, endpoint := range stores {
		both.Go(func() {
			for k, line := range script {
				said[k][i] = etcdctl(t, endpoint, line[0], line[1])
			}
		})
	}
	both.Wait()
	table := human.NewMarkdownTable("etcdctl", "etcd", "gossip")
	for k, line := range script {
		said := said[k]
		name := strings.ReplaceAll(line[0], "DIR/", "")
		if said[0] != said[1] {
			table.AddRow(human.MarkdownCode(name), said[0], said[1])
		}
	}
	path := filepath.Join("testdata", "etcdctl.md")
	want := "# What etcdctl prints differently\n\nOne script of 40 commands against etcd and against gossip; where both print the same, there is no row.\n\n" + table.String()
	golden.Check(t, path, want)
}

// noise is what etcdctl logs, and what differs between any two clusters.
var noise = []struct {
	what *regexp.Regexp
	by   string
}{
	{regexp.MustCompile(`(?m)^\{"level".*\n`), ""},
	{regexp.MustCompile(`(?m)^"(ClusterID|MemberID|Revision|RaftTerm)".*\n`), ""},
	{regexp.MustCompile(`https?://[0-9.:]+|127\.[0-9.]+:[0-9]+`), "URL"},
	{regexp.MustCompile(`/\S*/snapshot`), "snapshot"},
	{regexp.MustCompile(`\b([0-9a-f]{12,16}|[0-9]{5,})\b`), "N"},
	{regexp.MustCompile(`(?m), [0-9]+$`), ", N"},
	{regexp.MustCompile(`(?m)^ETCD_(.*\n)*`), ""}, // in an order of its own
	{regexp.MustCompile(`Server version \S+`), "Server version V"},
	{regexp.MustCompile(`took = \S+`), "took = T"},
	{regexp.MustCompile(`\[[0-9.]+(µs|ms|s)\]|[0-9.]+(µs|ms|s)\b`), "T"},
	{regexp.MustCompile(`\s*[\n|]\s*`), "; "},
	{regexp.MustCompile(`  +`), " "}, // before an id that begins with a zero
	{regexp.MustCompile(`^Error: |rpc error: code = \w+ desc = |; $`), ""},
}

// etcdctl returns what the built-in tool of that name answers, in a line.
func etcdctl(t *testing.T, endpoint, line, in string) string {
	t.Helper()
	within := time.Minute // however slow the machine is
	if strings.Contains(line, "--listen") {
		within = 5 * time.Second // it never ends by itself
	}
	limit, cancel := context.WithTimeout(t.Context(), within)
	defer cancel()
	args := append([]string{"etcdctl", "--endpoints=" + endpoint, "--command-timeout=50s"}, strings.Fields(strings.ReplaceAll(line, "DIR", t.TempDir()))...)
	cmd := exec.CommandContext(limit, reexec.Self())
	cmd.Args = args
	cmd.Stdin = strings.NewReader(in)
	var out bytes.Buffer
	cmd.Stdout = &out
	cmd.Stderr = &out
	err := cmd.Run()
	text := out.String()
	for _, n := range noise {
		text = n.what.ReplaceAllString(text, n.by)
	}
	text = strings.Trim(text, "; ")
	switch {
	case limit.Err() != nil:
		return "(does not end)"
	case err != nil:
		return "refused: " + text
	case text == "":
		return "(nothing)"
	}
	return text
}
