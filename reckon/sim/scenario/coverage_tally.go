package scenario

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/reckon-bench/reckon/reckon/lib/human"
	"github.com/reckon-bench/reckon/reckon/sim/world"
)

// A CoverageReach is how often an item was reached, and by how many runs.
type CoverageReach struct{ Times, Runs int }

// A CoverageTally is what many runs reached.
type CoverageTally struct {
	Runs    int
	reached map[CoverageItem]CoverageReach
}

// Add adds a run.
func (t *CoverageTally) Add(c Coverage) {
	if t.reached == nil {
		t.reached = map[CoverageItem]CoverageReach{}
	}
	t.Runs++
	for item, n := range c {
		r := t.reached[item]
		t.reached[item] = CoverageReach{r.Times + n, r.Runs + 1}
	}
}

// Of returns how often the item was reached.
func (t *CoverageTally) Of(g CoverageGroup, name string) CoverageReach {
	return t.reached[CoverageItem{g, name}]
}

// all lists what can be reached in the group. Of pairs these are those of kinds that were injected.
func (t *CoverageTally) all(g CoverageGroup) (names []string) {
	switch g {
	case CoverageSent, CoverageLost, CoverageTwice:
		return messages()
	case CoverageStep:
		return steps()
	case CoverageInjection:
		for _, k := range Kinds() {
			names = append(names, string(k))
		}
	case CoverageCall:
		for _, f := range world.Hooks() {
			if !f.Shows {
				names = append(names, f.Name)
			}
		}
	case CoveragePair:
		injected := slices.DeleteFunc(Kinds(), func(k Kind) bool {
			return t.Of(CoverageInjection, string(k)).Runs == 0
		})
		for i, a := range injected {
			for _, b := range injected[i:] {
				names = append(names, pair(a, b))
			}
		}
	}
	return names
}

// Never lists what no run reached in the group.
func (t *CoverageTally) Never(g CoverageGroup) []string {
	return slices.DeleteFunc(t.all(g), func(name string) bool { return t.Of(g, name).Runs > 0 })
}

// Print prints a table of what was reached, and the names of what never was.
func (t *CoverageTally) Print(out io.Writer) {
	fmt.Fprintf(out, "reached: how often, and in how many of %d seeds\n", t.Runs)
	w := human.RightColumns(out)
	row := func(name string, cells ...CoverageReach) {
		fmt.Fprintf(w, "  %-40s\t", name)
		for _, r := range cells {
			if r.Runs == 0 {
				fmt.Fprint(w, "-\t-\t")
			} else {
				fmt.Fprintf(w, "%d\t%d\t", r.Times, r.Runs)
			}
		}
		fmt.Fprintln(w)
	}
	fmt.Fprintf(w, "  %-40s\tsent\tseeds\tlost\tseeds\tagain\tseeds\t\n", "raft's messages")
	for _, kind := range messages() {
		if t.Of(CoverageSent, kind).Runs > 0 {
			row(kind, t.Of(CoverageSent, kind), t.Of(CoverageLost, kind), t.Of(CoverageTwice, kind))
		}
	}
	titles := map[CoverageGroup]string{CoverageStep: "raft's steps", CoverageInjection: "faults"}
	for _, g := range []CoverageGroup{CoverageStep, CoverageInjection} {
		fmt.Fprintf(w, "  %-40s\ttimes\tseeds\t\n", titles[g])
		for _, name := range t.all(g) {
			if r := t.Of(g, name); r.Runs > 0 {
				row(name, r)
			}
		}
	}
	w.Flush() // a failed write only affects the display
	t.printPairs(out)
	t.printNever(out)
}

// rarest is how many pairs of injections are shown.
const rarest = 5

func (t *CoverageTally) printPairs(out io.Writer) {
	all := t.all(CoveragePair)
	some := slices.DeleteFunc(slices.Clone(all), func(name string) bool { return t.Of(CoveragePair, name).Runs == 0 })
	slices.SortStableFunc(some, func(a, b string) int { return cmp.Compare(t.Of(CoveragePair, a).Runs, t.Of(CoveragePair, b).Runs) })
	fmt.Fprintf(out, "  %d of %d pairs of these faults were in effect at once", len(some), len(all))
	for i, name := range some[:min(rarest, len(some))] {
		separator := ", "
		if i == 0 {
			separator = "; in the fewest seeds: "
		}
		fmt.Fprintf(out, "%s%s (%d)", separator, name, t.Of(CoveragePair, name).Runs)
	}
	fmt.Fprintln(out)
}

func (t *CoverageTally) printNever(out io.Writer) {
	fmt.Fprintln(out, "never reached:")
	for _, g := range []struct {
		CoverageGroup
		title string
	}{
		{CoverageSent, "messages sent"}, {CoverageLost, "messages lost"}, {CoverageTwice, "messages that arrived again"}, {CoverageStep, "steps"},
		{CoverageInjection, "faults"}, {CoveragePair, "pairs of faults"}, {CoverageCall, "fault hooks"},
	} {
		never := t.Never(g.CoverageGroup)
		if g.CoverageGroup == CoverageLost || g.CoverageGroup == CoverageTwice { // what is never sent is named once
			never = slices.DeleteFunc(never, func(kind string) bool { return t.Of(CoverageSent, kind).Runs == 0 })
		}
		if len(never) > 0 {
			fmt.Fprintf(out, "  %s: %s\n", g.title, strings.Join(never, "; "))
		}
	}
}
