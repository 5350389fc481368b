package campaign

import (
	"fmt"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon/plan"
	"github.com/reckon-bench/reckon/reckon/plan/preview"
	"github.com/reckon-bench/reckon/reckon/sim"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/judge"
	"github.com/reckon-bench/reckon/results/judge/measure"
	"github.com/reckon-bench/reckon/results/study/matrix"
	"github.com/reckon-bench/reckon/results/study/matrix/index"
	"github.com/reckon-bench/reckon/results/study/matrix/report"
)

// planOfCommand plans the cell's printed command.
func planOfCommand(t *testing.T, c *matrix.Cell) *plan.Plan {
	t.Helper()
	flags := plan.Flags{}
	newPlan := plan.New
	for _, arg := range c.Arguments()[len(matrix.Kinds()):] {
		name, value, _ := strings.Cut(strings.TrimPrefix(arg, "--"), "=")
		flags[name] = append(flags[name], value)
	}
	if c.Simulated {
		newPlan = plan.Simulated
	}
	p, err := newPlan(c.Args, flags)
	require.NoError(t, err)
	return p
}

// placeboCells returns a matrix of etcd with these keys and flags, and with an axis that has no effect.
func placeboCells(t *testing.T, simulated bool, keys, flags string) (*matrix.File, []*matrix.Cell) {
	t.Helper()
	const text = "{system: etcd, workload: uniform, %s, flags: {%s, rate: 30, max-key: 9, payload-size: [10, 11]}}"
	f, err := matrix.Parse("placebo.yaml", fmt.Appendf(nil, text, keys, flags))
	require.NoError(t, err)
	f.Simulated = simulated
	cells, err := f.Cells()
	require.NoError(t, err)
	require.NoError(t, f.Plan(cells))
	return f, cells
}

// predictedHits returns what the cell's faults do to a model of the cluster.
func predictedHits(t *testing.T, c *matrix.Cell) (all []string) {
	for _, state := range preview.Of(planOfCommand(t, c)) {
		all = append(all, state.Details...)
	}
	return all
}

// faultsWithAChoice returns those whose repeats differ under one leader. It checks that the rows of every fault agree.
func faultsWithAChoice(t *testing.T, simulated bool) (names []string) {
	_, cells := placeboCells(t, simulated, "topology: simple, fault: all, trials: true, repeats: 3", "leader: n1")
	byFault := map[string]map[int][]string{}
	for _, c := range cells {
		fault := c.Args.Fault
		hits := predictedHits(t, c)
		if byFault[fault] == nil {
			byFault[fault] = map[int][]string{}
		}
		if other, ok := byFault[fault][c.Repeat]; ok && !slices.Equal(hits, other) {
			t.Errorf("%s: got %q, and %q in the other row", c.Name, hits, other)
		}
		byFault[fault][c.Repeat] = hits
		if !slices.Equal(hits, byFault[fault][1]) {
			names = append(names, fault)
		}
	}
	return slices.Compact(names)
}

func TestEveryFaultMakesTheSameChoicesInAllRows(t *testing.T) {
	got := faultsWithAChoice(t, false)
	for _, want := range []string{"kill-n", "majority", "ring", "churn", "flaky-link", "replace-member", "bit-rot"} {
		if !slices.Contains(got, want) {
			t.Errorf("got the faults with a choice %q, want %s among them", got, want)
		}
	}
}

func TestRowsOfOtherFaultsAndSizesShareTheirTargets(t *testing.T) {
	for _, tc := range []struct{ fault, flags string }{
		{"kill-n", "number-nodes: 5, kill-n: [1, 2, 3]"},
		{"kill-n", "number-nodes: 5, kill-n: [1, 2, 3], fault-target: follower"},
		{"[leader, pause, kill-n]", "fault-target: random"},
		{"pause, include: {flags: {fault-every: 20s}}", "fault-target: random"},
		{"timeline", "faults: ['pause at=5s target=random', 'leader at=9s target=random']"},
		{"[partial-partition, 'slow-disk,intermittent-partial']", "number-nodes: 5"},
	} {
		_, cells := placeboCells(t, true, "topology: simple, repeats: 5, fault: "+tc.fault, tc.flags)
		fewer := map[int][]string{}
		for _, c := range cells {
			hits := strings.Join(predictedHits(t, c)[:1+strings.Count(c.Args.Fault, ",")], " ")
			isSpared := func(node string) bool { return !strings.Contains(hits, node) }
			if slices.ContainsFunc(fewer[c.Repeat], isSpared) {
				t.Errorf("%+v: %s: got %q, want it to hit %v", tc, c.Name, hits, fewer[c.Repeat])
			}
			fewer[c.Repeat] = slices.DeleteFunc(slices.Clone(c.Plan().Setting.Nodes), isSpared)
		}
	}
}

// simulatePlacebo runs a placebo study of three repeats, and checks that its two rows hit the same nodes without a
// warning. It returns the table's entries by their headings.
func simulatePlacebo(t *testing.T, keys, flags string) map[string][]report.Entry {
	f, cells := placeboCells(t, true, keys+", repeats: 3", flags)
	d, err := Create(filepath.Join(t.TempDir(), "m"), f, cells, matrix.Shard{}, "test")
	require.NoError(t, err)
	hits := make([]string, len(cells))
	notes := notesAfter(t, d, func(c *index.Cell, file *results.PlanFile, summary *results.Summary) {
		p := planOfCommand(t, c.Cell)
		s, err := sim.New(p)
		require.NoError(t, err)
		defer s.Close()
		_ = s.RunPlan() // what it found is in the record
		*file = results.NewSimulatedFile(p, d.Path())
		*summary = judge.Of(p, *file, &s.History, s.Verdicts(t.Context()))
		hits[c.Number-1] = summary.Setup.FirstLeader + " led: " + summary.Injections[0].Detail
	})
	if !slices.Equal(hits[:3], hits[3:]) || strings.Contains(notes, "also differ") {
		t.Errorf("%s\ngot %q and %q with the notes %q, want the same and no warning", f.Text, hits[:3], hits[3:], notes)
	}
	table := report.NewTable(d.Index, nil, d.Path())
	shown := map[string][]report.Entry{}
	for _, c := range append(table.Columns, table.ColumnOf(measure.Outage)) {
		shown[c.Heading] = c.Entries
	}
	return shown
}

func TestTheTableOfAPlaceboStudyShowsTheSameOutages(t *testing.T) {
	faults := []string{"kill-n", "partial-partition", "leader", "intermittent-partial", "intermittent-full"}
	seeds := 3
	if testing.Short() {
		faults = faults[:2]
		seeds = 1
	}
	for i := range seeds * len(faults) {
		fault := faults[i%len(faults)]
		keys := fmt.Sprintf("topology: %s, fault: %s, seed: %d", []string{"wan", "simple"}[i%2], fault, i)
		shown := simulatePlacebo(t, keys, "duration: 9s, balance: pinned")
		var isLong [2][]bool
		for row, e := range shown["outage"] {
			half := 2 * row / len(shown["outage"])
			for _, r := range e.Readings {
				isLong[half] = append(isLong[half], r.Rank() > 1000)
			}
		}
		assert.Len(t, isLong[0], 3, "%s: %v; want over a second in the same repeats", keys, shown["outage"])
		assert.True(t, slices.Equal(isLong[0], isLong[1]),
			"%s: got the outages %v, want over a second in the same repeats", keys, shown["outage"])
		var want []report.Entry
		if fault == "kill-n" {
			want = slices.Repeat([]report.Entry{{Text: "leader (1 run)"}, {Text: "follower (2 runs)"}}, 2)
		}
		if got := shown["hit"]; !reflect.DeepEqual(got, want) {
			t.Errorf("%s: got the hits %v, want %v", keys, got, want)
		}
	}
}

func TestTheTableOfAPlaceboStudyShowsTheSameHits(t *testing.T) {
	faults := []string{"majority"}
	if !testing.Short() {
		faults = faultsWithAChoice(t, true)
	}
	for seed, fault := range faults {
		flags := "duration: 12s, number-nodes: 5"
		switch fault {
		case "chained":
			flags = "duration: 12s"
		case "cut":
			flags += ", fault-between: 'leader,follower'"
		case "shape":
			flags += ", fault-between: 'leader,follower', fault-loss: 10%"
		case "timeline":
			flags += ", faults: 'pause at=3s for=2s target=random'"
		case "churn":
			flags = "duration: 24s, churn-slot: 4s"
		}
		hits := simulatePlacebo(t, fmt.Sprintf("topology: simple, fault: %s, seed: %d", fault, seed), flags)["hit"]
		isRandom := slices.Contains([]string{"kill-n", "majority", "bridge", "timeline"}, fault)
		if assert.Equal(t, isRandom, hits != nil, "%s: want equal entries if the target is random, or else none", fault) {
			assert.Equal(t, hits[len(hits)/2:], hits[:len(hits)/2],
				"%s: want equal entries if the target is random, or else none", fault)
		}
	}
}

func TestRepeatedInjectionsSplitNoRow(t *testing.T) {
	const flags = "duration: 4s, fault-target: random, fault-at: 1s, fault-for: 500ms, fault-every: 1500ms"
	if hits := simulatePlacebo(t, "topology: simple, fault: leader", flags)["hit"]; hits != nil {
		t.Errorf("got the hits %v, want none", hits)
	}
}
