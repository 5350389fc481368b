package atlas

import (
	"errors"
	"io"
	"math/rand/v2"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/cmd/reckon/simulate"
	"github.com/reckon-bench/reckon/reckon/machine/testenv"
	"github.com/reckon-bench/reckon/reckon/machine/testenv/golden"
	"github.com/reckon-bench/reckon/reckon/sim/digraph"
	"github.com/reckon-bench/reckon/results/study/matrix"
)

// The studies of docs/studies/atlas.md.
var (
	three = Study{Nodes: 3, Repeats: 20, Seed: 1, Duration: 30 * time.Second}
	both  = Study{Nodes: 5, BothWays: true, Repeats: 10, Seed: 1, Duration: 60 * time.Second}
)

// record makes the runs of a shard, and returns the lines of the record, sorted.
func recorded(t *testing.T, s Study, dir, shard string) []string {
	t.Helper()
	c := call{Study: s, shard: shard, location: dir}
	require.NoError(t, c.run(io.Discard, io.Discard))
	return lines(t, dir)
}

func lines(t *testing.T, dir string) (all []string) {
	t.Helper()
	files, err := filepath.Glob(filepath.Join(dir, "runs-*.tsv"))
	require.NoError(t, err)
	for _, f := range files {
		b, err := os.ReadFile(f)
		require.NoError(t, err)
		all = append(all, strings.Split(strings.TrimSpace(string(b)), "\n")[2:]...)
	}
	slices.Sort(all)
	return all
}

// A study comes to the same whether it is made in one go, in shards that are put together, or again
// after it was killed in the middle of a line.
func TestStudiesRepeat(t *testing.T) {
	t.Parallel()
	s := Study{Nodes: 3, Repeats: 1, Seed: 7, Duration: 10 * time.Second}
	whole := recorded(t, s, t.TempDir(), "all")
	if len(whole) != 72 {
		t.Errorf("%d runs of 36 cells with pre-vote and without", len(whole))
	}

	merged := t.TempDir()
	if n := len(recorded(t, s, merged, "1/3")); n != 24 {
		t.Errorf("a third has %d runs", n)
	}
	recorded(t, s, merged, "2/3")
	if d := cmp.Diff(whole, recorded(t, s, merged, "all")); d != "" {
		t.Errorf("shards come to something else (-whole +merged):\n%s", d)
	}

	file := filepath.Join(merged, "runs-2-of-3.tsv")
	b, err := os.ReadFile(file)
	require.NoError(t, err)
	require.NoError(t, os.WriteFile(file, b[:len(b)*2/3], 0o666))
	if d := cmp.Diff(whole, recorded(t, s, merged, "2/3")); d != "" {
		t.Errorf("a study that was killed and continued comes to something else (-whole +continued):\n%s", d)
	}

	other := s
	other.Seed++
	_, err = open(merged, other, matrix.Shard{})
	assert.ErrorContains(t, err, "belongs to another study", "another study goes on in the same directory")
}

// Where theory says that the leader stays it does, where another can be elected one is, once, and elsewhere
// there is no service.
func TestTheoryHolds(t *testing.T) {
	t.Parallel()
	for name := range studies {
		for r, o := range outcomes(t, name) {
			p := r.Graph.Prospect()
			switch {
			case p == digraph.Stays && (o.Down > 0 || o.Leaders > 0),
				p == digraph.Elects && (o.Served <= 0 || o.Leaders != 1),
				p < digraph.Elects && o.Served >= 0:
				t.Errorf("%v, pre-vote %t, seed %d: %+v, where theory says %v", r.Graph, r.PreVote, r.Seed, o, p)
			}
		}
	}
}

// studies are those whose records are kept in testdata.
var studies = map[string]Study{"three": three, "both": both}

// outcomes reads the record of the study. With -update the runs that it lacks are made.
func outcomes(t *testing.T, name string) map[run]outcome {
	t.Helper()
	s := studies[name]
	dir := filepath.Join("testdata", name)
	if golden.Updating() {
		r, err := open(dir, s, matrix.Shard{})
		require.NoError(t, err)
		c := call{Study: s}
		require.NoError(t, errors.Join(simulate.SimulateStudy(t.Context(), missing(s.Runs(), matrix.Shard{}, r.done), c.one, r.add, io.Discard), r.Close()))
	}
	r, err := read(dir, s)
	require.NoError(t, err)
	if n := len(s.Runs()); len(r.done) != n {
		t.Fatalf("%s has %d runs of %d; run TestTheoryHolds with -update", dir, len(r.done), n)
	}
	return r.done
}

// A sample of the recorded runs comes to the same again.
func TestRecordsRepeat(t *testing.T) {
	t.Parallel()
	for name, s := range studies {
		done := outcomes(t, name)
		runs := s.Runs()
		rng := rand.New(rand.NewPCG(1, 1))
		for range 50 {
			r := runs[rng.IntN(len(runs))]
			o, err := cell{Graph: r.Graph, PreVote: r.PreVote}.simulate(r.Seed, s.Duration)
			if err != nil || o.String() != done[r].String() {
				t.Errorf("%s has %q, and now it is %q, %v; if that is meant to be, remove testdata/%s/* and run TestTheoryHolds with -update", name, done[r].String(), o.String(), err, name)
			}
		}
	}
}

// What keeps raft from electing anybody on the blocked graphs is the entries that the old leader hands out
// until it resigns: where clients pause for so long, there is service again.
func TestBlockedByLogsAlone(t *testing.T) {
	t.Parallel()
	n := 0
	for _, g := range digraph.All(5, 1) {
		if g.Prospect() != digraph.Blocked {
			continue
		}
		if n++; n%200 != 0 {
			continue
		}
		c := cell{Graph: g, PreVote: true}
		o, err := c.simulate(uint64(n), 20*time.Second)
		assert.NoError(t, err, "%v, with writes", g)
		assert.Less(t, o.Served, time.Duration(0), "%v, with writes", g)
		c.Quiet = 2 * electionTimeout
		o, err = c.simulate(uint64(n), 20*time.Second)
		assert.NoError(t, err, "%v, without writes at first", g)
		assert.Positive(t, o.Served, "%v, without writes at first", g)
	}
	if n < 1000 {
		t.Errorf("only %d graphs are blocked", n)
	}
}

// The tables of the page are counted here once more, from the lines of the record.
func TestTables(t *testing.T) {
	t.Parallel()
	done := outcomes(t, "three")
	text := tables(three, done, len(done))
	for _, p := range digraph.Prospects() {
		for _, preVote := range []bool{true, false} {
			runs := 0
			never := 0
			var back []time.Duration
			for r, o := range done {
				if r.PreVote != preVote || r.Graph.Prospect() != p {
					continue
				}
				runs++
				if strings.Contains(o.String(), "never") {
					never++
				} else if o.Served > 0 {
					back = append(back, o.Served)
				}
			}
			if runs == 0 {
				continue
			}
			longest := ""
			if len(back) > 0 {
				longest = seconds(slices.Max(back))
			}
			row := regexp.MustCompile(`(?m)^\| ` + p.String() + ` \| \d+ \| ` + onOff(preVote) + ` \|.*$`).FindString(text)
			f := strings.Split(row, " | ")
			want := []string{strconv.Itoa(runs), strconv.Itoa(runs - never - len(back)), strconv.Itoa(len(back)), longest, strconv.Itoa(never)}
			if assert.Len(t, f, 10, "%q", row) {
				assert.True(t, slices.Equal([]string{f[3], f[4], f[5], f[8], strings.TrimSuffix(f[9], " |")}, want),
					"%q, want %q", row, want)
			}
		}
	}
}

// docs/studies/atlas.md has what the simulator gives today.
func TestDocumentation(t *testing.T) {
	t.Parallel()
	cases, err := caseTable()
	require.NoError(t, err)
	golden.CheckPart(t, testenv.Path("docs/studies/atlas.md"), "<!-- cases -->\n", "<!-- cases end -->", cases)
}
