package atlas

import (
	"errors"
	"flag"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon/machine/testenv"
	"github.com/reckon-bench/reckon/reckon/machine/testenv/golden"
	"github.com/reckon-bench/reckon/reckon/sim/digraph"
	"github.com/reckon-bench/reckon/results"
)

var realRuns = flag.String("real", "", "with -update: the --result-location of a sample that was run on real clusters")

// realFile has what a sample of cells came to on real clusters, a line each.
var realFile = testenv.Path("docs/studies/atlas-real.tsv")

const realHead = "connections\tverdict\tlongest outage while cut, ms\tit lasted until the heal\tnew leaders while cut\n"

// measured reads the summaries of a sample that was run.
func measured(t *testing.T, dir string) string {
	t.Helper()
	b := strings.Builder{}
	b.WriteString(realHead)
	for i, g := range both.sampleGraphs(realSample) {
		d, err := results.Open(filepath.Join(dir, fmt.Sprintf("real-%d", i+1)))
		if errors.Is(err, fs.ErrNotExist) {
			continue
		}
		require.NoError(t, err)
		s, err := d.ReadSummary()
		if errors.Is(err, fs.ErrNotExist) { // it is still running
			continue
		}
		require.NoError(t, err, "%v", g)
		require.NotNil(t, s.InFault, "%v", g)
		fmt.Fprintf(&b, "%v\t%v\t%.0f\t%t\t%d\n", g, s.Verdict, s.InFault.LongestGap, s.InFault.Lasted, s.InFault.Changes)
	}
	return b.String()
}

// realSample is how many cells were drawn.
const realSample = 20

// Real clusters kept or changed their leader as theory says.
func TestRealSample(t *testing.T) {
	if golden.Updating() && *realRuns != "" {
		require.NoError(t, os.WriteFile(realFile, []byte(measured(t, *realRuns)), 0o666))
	}
	text, err := os.ReadFile(realFile)
	require.NoError(t, err)
	lines, ok := strings.CutPrefix(string(text), realHead)
	if !ok {
		t.Fatalf("%s has other columns", realFile)
	}
	for line := range strings.Lines(lines) {
		f := strings.Split(strings.TrimSpace(line), "\t")
		g, err := digraph.Parse(5, f[0])
		require.NoError(t, err, "%s: %q", realFile, line)
		require.Len(t, f, 5, "%s: %q", realFile, line)
		if f[1] != results.StatusValid.String() && f[1] != results.StatusInconclusive.String() {
			t.Errorf("%v: real etcd was %s", g, f[1])
		}
		// New leaders while cut, and whether there was none until the heal.
		want := map[digraph.Prospect]string{digraph.Stays: "0 false", digraph.Elects: "1 false", digraph.Impossible: "0 true"}[g.Prospect()]
		if got := f[4] + " " + f[3]; got != want {
			t.Errorf("%v: real etcd had %q, where theory says %v", g, got, g.Prospect())
		}
	}
}

// The commands of a sample are for a shell.
func TestSampleIsQuoted(t *testing.T) {
	if got := command(both.sampleGraphs(1)[0], "my runs/real-1"); !strings.HasSuffix(got, " --result-location 'my runs/real-1'") {
		t.Error(got)
	}
}
