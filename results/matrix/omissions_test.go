package matrix_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/reckon-bench/reckon/reckon/plan"
	"github.com/reckon-bench/reckon/results/matrix"
)

// plannedFile returns a simulated matrix of etcd with these further keys, and its planned cells.
func plannedFile(t *testing.T, keys string) (*matrix.File, []*matrix.Cell) {
	t.Helper()
	f, err := matrix.Parse("m.yaml", []byte("{system: etcd, workload: uniform, "+keys+"}"))
	if err != nil {
		t.Fatal(err)
	}
	f.Simulated = true
	cells, err := f.Cells()
	if err == nil {
		err = f.Plan(cells)
	}
	if err != nil {
		t.Fatalf("%s: %v", keys, err)
	}
	return f, cells
}

func TestCellsThatAreLeftOutGetANote(t *testing.T) {
	const (
		three    = "fault: [none, leader, kill-n], "
		excluded = "m.yaml:1: exclude also leaves out cells that do not take kill-n: "
	)
	for _, tc := range []struct {
		keys  string
		cells int
		note  string
	}{
		{three + "flags: {kill-n: 2, number-nodes: [3, 5]}, exclude: [{kill-n: 2, number-nodes: 3}]", 3,
			excluded + "etcd star uniform none, etcd star uniform leader; " +
				"to keep them, name the arguments in the entry"},
		{three + "flags: {kill-n: [1, 2], number-nodes: [3, 5]}, exclude: [{kill-n: 2, number-nodes: 3}]", 7, ""},
		{three + "flags: {kill-n: 1, rate: [10, 20]}, exclude: [{fault: kill-n, kill-n: 1, rate: 10}]", 5, ""},
		{three + "flags: {kill-n: 1, rate: [10, 20]}, exclude: [{kill-n: 1, rate: 10}, {rate: 10}]", 3, ""},
		{three + "repeats: 2,\ninclude: [{name: 50%, fault: leader, flags: {kill-n: 1}},\n" +
			"{fault: kill-n, flags: {kill-n: 1}}]", 8,
			"m.yaml:2: include: 50% adds no run of etcd star uniform leader, which does not take kill-n, " +
				"and is otherwise in the matrix already"},
		{three + "include: [{fault: leader, flags: {kill-n: 1}}, {fault: kill-n, flags: {kill-n: 1}}]", 4,
			"m.yaml:1: include: the entry adds no run of etcd star uniform leader, which does not take kill-n, " +
				"and is otherwise in the matrix already"},
		{"fault: kill-n, flags: {kill-n: [1, 2], number-nodes: 5}, include: [{fault: pause}]", 3, ""},
	} {
		f, cells := plannedFile(t, "topology: star, "+tc.keys)
		if got := strings.Join(f.Notes(), "\n"); got != tc.note || len(cells) != tc.cells {
			t.Errorf("%s: got %d cells and %q, want %d and %q", tc.keys, len(cells), got, tc.cells, tc.note)
		}
	}
}

func TestAFlagThatShrinksAllGetsOneWarning(t *testing.T) {
	whole, all := plannedFile(t, "topology: star, fault: all")
	f, cells := plannedFile(t, "topology: star, fault: all, flags: {mtbf: 2s}")
	isAdvice := func(text string) bool { return strings.Contains(text, "under include") }
	if slices.ContainsFunc(whole.Notes(), isAdvice) {
		t.Errorf("without a flag: got %q, want no advice", whole.Notes())
	}
	want := fmt.Sprintf("m.yaml:1: fault: all leaves out %d faults that cannot take mtbf; "+
		"move that under include, with the faults that it is for", len(all)-len(cells))
	if !slices.Contains(f.PlanWarnings(), want) || len(f.Notes()) > len(whole.Notes())+1 {
		t.Errorf("got the notes %q, want only one more: %q", f.Notes(), want)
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
			p, err := plan.Simulated(c.Words, flags)
			if err != nil {
				t.Fatalf("%s: %s: %v", keys, c.Name, err)
			}
			nodes := len(p.Setting.Nodes)
			if got := len(c.Plan().Setting.Nodes); got != nodes || len(c.Plan().Strikes) != len(p.Strikes) {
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
	if got[1].Name != want[1].Name || got[1].Seed != want[1].Seed {
		t.Errorf("got %s with seed %d, want %s with %d", got[1].Name, got[1].Seed, want[1].Name, want[1].Seed)
	}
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
