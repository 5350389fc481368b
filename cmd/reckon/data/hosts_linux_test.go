package data

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/cmd/reckon/cli"
	"github.com/reckon-bench/reckon/workloads/data/disk"
)

func TestRestoresOfSeveralHosts(t *testing.T) {
	source := t.TempDir()
	t.Chdir(source)
	const hosts = "hosts: [{count: 3, parameters: {size: 20KiB, files: 5, directories: 0, hole_probability: 0}}]"
	require.NoError(t, os.WriteFile("hosts.yaml", []byte(hosts), 0o600))
	output(t, nil, "generate", "old", "--config=hosts.yaml", "--no-owners")
	require.NoError(t, exec.Command("cp", "-a", "old", "new").Run())
	output(t, nil, "advance", "new")
	const (
		swap      = "mv host1 x; mv host2 host1; mv x host2;"
		single    = "mv host2/* host2/$L .; rm -rf host[123]"
		twice     = "rm -rf host1; cp -a host2 host1;"
		stale     = `rm -rf host2; cp -a "$S/old/host2" .;`
		oldLabels = `sed -i 's/"host":/"unknown":/' */$L;`
		config    = "--config=hosts.yaml"
	)
	for _, tc := range []struct {
		name, restore, flags string
		status               int
		intact, want         string // the numbers of the hosts that are ok, and a pattern of the output
	}{
		{"intact", "", "", 0, "123", "^/"},
		{"swapped", swap, "", 1, "3", "host1: .*tree of host2.*\n.*host2: .*tree of host1"},
		{"swapped, one selected", swap, "--host=host2", 1, "", "tree of host1"},
		{"swapped, configured", swap, config, 2, "", "tree of host2"},
		{"swapped, old labels", swap + oldLabels, "", 0, "123", ""},
		{"twice", twice, "", 1, "23", "host1: missing"},
		{"twice, old labels", twice + oldLabels, "", 1, "123", "host2: missing"},
		{"one left, in the wrong place", "rm -rf host[12]; mv host3 host1", "", 1, "", "host3: missing"},
		{"a spare copy", "cp -a host1 host1.bak", "", 0, "123", ""},
		{"a single tree", single, "", 0, "", ": ok"},
		{"a single tree, selected", single, "--host=host2", 0, "", ": ok"},
		{"a single tree of another host", single, "--host=host1", 1, "", "tree of host2"},
		{"another host's snapshot", single, "--host=host1 --snapshot-of=gone", 2, "", "gone"}, // its origin decides
		{"stale", stale, "", 1, "13", `host2: its label has generation 0, but another host has 1`},
		{"stale, alone", stale, "--host=host2", 0, "2", "^/"},
		{"stale, with a generation", stale, "--generation=1", 1, "13", "^/"},
		{"empty label", ": >host1/$L", "", 1, "23", "host1: .*label is damaged"},
		{"empty label, configured", ": >host1/$L", config, 1, "23", "label is damaged"},
		{"empty label, not needed", ": >host1/$L", config + " --generation=1", 0, "123", ""},
		{"label without keys", "echo {} >host2/$L", "", 1, "13", "host2: .*label is damaged"},
		{"only empty labels", "truncate -s 0 */$L", "--json", 1, "", `host3","ok":false`},
		{"later format", `sed -i 's/"format": 1/"format": 2/' host2/$L`, "", 2, "", "format 2"},
	} {
		dir := filepath.Join(t.TempDir(), `restore [2] \*`)
		restore := exec.Command("sh", "-ec", `cp -a new "$0"; cd "$0";`+tc.restore, dir)
		restore.Env = append(os.Environ(), "L="+disk.LabelName, "S="+source)
		require.NoError(t, restore.Run())
		var out strings.Builder
		cmd := command(append([]string{"verify", dir, "--cached", "--no-owners"}, strings.Fields(tc.flags)...)...)
		cmd.SetOut(&out)
		cmd.SetErr(&out)
		cmd.SilenceErrors = false
		status, _ := cli.ExitCode(cmd.ExecuteContext(t.Context()))
		intact := ""
		for _, m := range regexp.MustCompile(`host(.): generation .: ok`).FindAllStringSubmatch(out.String(), -1) {
			intact += m[1]
		}
		assert.Equal(t, tc.status, status, tc.name)
		assert.Equal(t, tc.intact, intact, tc.name)
		assert.Regexp(t, tc.want, out.String(), tc.name)
	}
}
