package matrix_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon/plan"
	"github.com/reckon-bench/reckon/results/study/matrix"
)

// plannedFile returns a simulated matrix of etcd with these further keys, and its planned cells.
func plannedFile(t *testing.T, keys string) (*matrix.File, []*matrix.Cell) {
	t.Helper()
	f, err := matrix.Parse("m.yaml", []byte("{system: etcd, workload: uniform, "+keys+"}"))
	require.NoError(t, err)
	f.Simulated = true
	cells, err := f.Cells()
	if err == nil {
		err = f.Plan(cells)
	}
	require.NoError(t, err, keys)
	return f, cells
}

func TestEntriesApplyAFlagOnlyToCellsThatTakeIt(t *testing.T) {
	const three = "fault: [none, leader, kill-n], "
	for _, tc := range []struct{ keys, want string }{
		{three + "flags: {kill-n: 2, number-nodes: [3, 5]}, exclude: [{kill-n: 2, number-nodes: 3}]",
			"none none leader leader kill-n"},
		{three + "flags: {kill-n: [1, 2], number-nodes: [3, 5]}, exclude: [{kill-n: 2, number-nodes: 3}]",
			"none none leader leader kill-n kill-n kill-n"},
		{three + "flags: {kill-n: 1, rate: [10, 20]}, exclude: [{kill-n: 1, rate: 10}, {rate: 10}]",
			"none leader kill-n"},
		{three + "flags: {kill-n: 1}, exclude: [{kill-n: 1}]", "none leader"},
		{three + "flags: {kill-n: [1, 2], number-nodes: 5}, exclude: [{fault: leader, kill-n: 2}]",
			"none leader kill-n kill-n"},
		{three + "include: [{fault: [leader, kill-n], flags: {kill-n: 1}}]", "none leader kill-n kill-n"},
		{three + "flags: {kill-n: 1}, include: [{fault: leader, repeats: 2}]", "none leader kill-n leader"},
		{"fault: kill-n, flags: {kill-n: [1, 2], number-nodes: 5}, include: [{fault: pause}]", "kill-n kill-n pause"},
	} {
		f, cells := plannedFile(t, "topology: star, "+tc.keys)
		var faults []string
		for _, c := range cells {
			faults = append(faults, c.Args.Fault)
		}
		got := strings.Join(faults, " ")
		assert.Equal(t, tc.want, got, tc.keys)
		assert.Empty(t, f.Notes(), tc.keys)
	}
}

func TestEntriesWithoutEffectAreRefused(t *testing.T) {
	for keys, want := range map[string]string{
		"include: [{fault: kill-n, flags: {kill-n: 1}}, {name: two, fault: leader, flags: {kill-n: 2}}]": "m.yaml:1: " +
			"include: two adds no run, because etcd star uniform leader does not take kill-n",
		"include: [{fault: leader, flags: {mtbf: 2s}}]":             "the entry adds no run",
		"flags: {kill-n: 1}, include: [{fault: leader}]":            "the entry adds no run",
		"flags: {kill-n: 1}, exclude: [{fault: leader, kill-n: 1}]": "exclude: no cell matches",
	} {
		text := "{system: etcd, topology: star, workload: uniform, fault: [leader, kill-n], " + keys + "}"
		f, err := matrix.Parse("m.yaml", []byte(text))
		if err == nil {
			_, err = f.Cells()
		}
		assert.ErrorContains(t, err, want, keys)
	}
}

func TestAFlagDoesNotShrinkAll(t *testing.T) {
	_, all := plannedFile(t, "topology: star, fault: all")
	_, cells := plannedFile(t, "topology: star, fault: all, flags: {mtbf: [1s, 2s]}")
	for _, want := range all {
		var got []string
		for _, c := range cells {
			if mtbf, _ := c.Value("mtbf"); c.Args == want.Args {
				got = append(got, mtbf)
			}
		}
		values := []string{""}
		if _, takesFlag := want.Plan().Flags["mtbf"]; takesFlag {
			values = []string{"1s", "2s"}
		}
		if !slices.Equal(got, values) {
			t.Errorf("%s: got cells with mtbf %q, want %q", want.Args, got, values)
		}
	}
}

// Earlier releases left out more cells, or accepted an entry that is now refused.
func TestStoredMatrixKeepsItsCellsUnderOtherRules(t *testing.T) {
	const head = "topology: star, flags: {mtbf: 2s}, "
	for text, began := range map[string]string{
		"fault: all": "fault: [intermittent-full, intermittent-partial]",
		"fault: [leader, intermittent-full], include: {fault: leader}": "fault: [leader, intermittent-full]",
	} {
		former, stored := plannedFile(t, head+began)
		f, err := matrix.Parse("m.yaml", []byte("{system: etcd, workload: uniform, "+head+text+"}"))
		require.NoError(t, err)
		f.Simulated = true
		got, err := f.Restore(former.Basis(), stored, len(stored))
		notes := strings.Join(f.Notes(), "\n")
		assert.NoError(t, err, "%s: want the stored ones and a note", text)
		assert.True(t, slices.Equal(got, stored),
			"%s: got %d cells, %v and the notes %.200q, want the stored ones and a note", text, len(got), err, notes)
		assert.Contains(t, notes, "keeps the cells with which it began", "%s: want the stored ones and a note", text)
	}
}

func TestCellsOfRandomFilesHaveThePlansOfTheirCommandLines(t *testing.T) {
	rng := rand.New(rand.NewPCG(1, 0))
	pick := func(from ...string) string { return from[rng.IntN(len(from))] }
	for range 15 {
		count := pick("minority", "majority", "all")
		keys := fmt.Sprintf("topology: %s, fault: %s, flags: {kill-n: %s, %s}",
			pick("[star, wan]", "[wan, simple]", "wan"), pick("kill-n", "[none, kill-n]"), count,
			pick("wan-regions: 'a,b,c,d,e'", "wan-regions: ['a,b,c', 'a,b,c,d,e,f,g']", "number-nodes: [3, 5]",
				"wan-regions: 'a,b,c,d,e', number-nodes: 5", "rate: [10, 20]")+", link-latency: 5ms")
		_, cells := plannedFile(t, keys)
		for _, c := range cells {
			flags := plan.Flags{}
			for _, argument := range c.Arguments()[len(matrix.Kinds()):] {
				name, value, _ := strings.Cut(strings.TrimPrefix(argument, "--"), "=")
				flags[name] = append(flags[name], value)
			}
			p, err := plan.Simulated(c.Args, flags)
			if err != nil {
				t.Fatalf("%s: %s: %v", keys, c.Name, err)
			}
			nodes := len(p.Setting.Nodes)
			if got := len(c.Plan().Setting.Nodes); got != nodes || len(c.Plan().Injections) != len(p.Injections) {
				t.Errorf("%s: %s: got a plan with %d nodes, want that of its command line", keys, c.Name, got)
			}
			want := map[string]int{"minority": (nodes - 1) / 2, "majority": nodes/2 + 1, "all": nodes}[count]
			if got, has := c.Value("kill-n"); has && got != strconv.Itoa(want) {
				t.Errorf("%s: %s kills %s of %d nodes, want %d", keys, c.Name, got, nodes, want)
			}
		}
	}
}

func TestACellBesideACorrectedOneKeepsItsNameAndSeed(t *testing.T) {
	const keys = "topology: [star, wan], fault: kill-n, flags: {wan-regions: 'a,b,c,d,e', link-latency: 5ms, kill-n: "
	_, got := plannedFile(t, keys+"minority}")
	_, want := plannedFile(t, keys+"2}") // as earlier releases read it
	assert.Equal(t, want[1].Name, got[1].Name)
	assert.Equal(t, want[1].Seed, got[1].Seed)
}

func TestAFileMayNameTheCellThatCountedOtherRegions(t *testing.T) {
	const keys = "topology: [star, wan], fault: kill-n, " +
		"flags: {kill-n: minority, wan-regions: ['a,b,c', 'a,b,c,d,e'], link-latency: 5ms}, "
	for _, entry := range []string{
		"exclude: [{topology: star, kill-n: 2}]",
		"thresholds: [{where: {topology: star, kill-n: 2}, limits: p99 < 9s}]",
	} {
		if _, cells := plannedFile(t, keys+entry); len(cells) != 3 {
			t.Errorf("%s: got %d cells, want one star and two WANs", entry, len(cells))
		}
	}
}
