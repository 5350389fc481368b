package matrix

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// A number of nodes to kill follows from how many there are; cells of a pair have the same seeds.
func TestDependentValuesAndPairs(t *testing.T) {
	f, err := Parse("m.yaml", []byte(`{system: [etcd, memory], topology: simple, workload: uniform, fault: kill-n, flags: {number-nodes: [3, 5, 7], kill-n: minority, fault-target: majority}, repeats: 2, pair: system,
thresholds: ["ttr < 9s", {where: {kill-n: 2}, limits: [ttr < 2 elections, good during > 0.6]}]}`))
	require.NoError(t, err)
	cells, err := f.Cells()
	require.NoError(t, err)
	seeds := map[string][]uint64{}
	for _, c := range cells {
		nodes, _ := c.Value("number-nodes")
		kill, _ := c.Value("kill-n")
		target, _ := c.Value("fault-target")
		assert.Equal(t, "majority", target, "%s of %s nodes are killed, target %s", kill, nodes, target)
		assert.Equal(t, map[string]string{"3": "1", "5": "2", "7": "3"}[nodes], kill,
			"%s of %s nodes are killed, target %s", kill, nodes, target)
		var limits []string
		for _, l := range c.Limits() {
			limits = append(limits, l.Text)
		}
		want := "ttr < 9s"
		if kill == "2" {
			want = "good during > 0.6; ttr < 2 elections"
		}
		if got := strings.Join(limits, "; "); got != want {
			t.Errorf("limits of %s: %q, want %q", c.Name, got, want)
		}
		seeds[nodes+fmt.Sprint(c.Repeat)] = append(seeds[nodes+fmt.Sprint(c.Repeat)], c.Seed)
	}
	all := map[uint64]bool{}
	for what, of := range seeds {
		if assert.Len(t, of, 2, what) {
			assert.Equal(t, of[1], of[0], what)
			assert.False(t, all[of[0]], "%s: seeds %v", what, of)
		}
		all[of[0]] = true
	}
	for text, want := range map[string]string{"pair: fault-at": "sets no fault-at", `thresholds: ["ttr > "]`: "want a measure", "thresholds: [{limits: speed < 1}]": `unknown measure "speed"`} {
		_, err := Parse("m.yaml", []byte("system: etcd\ntopology: simple\nworkload: uniform\nfault: none\n"+text+"\n"))
		assert.ErrorContains(t, err, want, text)
		assert.True(t, strings.HasPrefix(err.Error(), "m.yaml:5: "), "%s: %v", text, err)
	}
	if !slices.Contains(f.names(), "kill-n") {
		t.Error("kill-n is no name of the file")
	}
}
