package coverage

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"strings"
	"sync"

	"github.com/reckon-bench/reckon/internal/syntax/columns"
	"github.com/reckon-bench/reckon/reckon/sim/internal/face"
	"github.com/reckon-bench/reckon/reckon/sim/internal/scenario"
	"github.com/reckon-bench/reckon/reckon/sim/internal/world"
)

// A Reach is how often an item was reached, and by how many runs.
type Reach struct{ Times, Runs int }

// A Tally is what many runs reached. Several may be added at once; it is read after that.
type Tally struct {
	Runs    int
	mu      sync.Mutex
	reached map[Item]Reach
}

// Play plays the scenario as its Run does, and adds what it reached.
func (t *Tally) Play(s scenario.Scenario) (*world.World, error) {
	w, reached, err := Play(s)
	if w != nil {
		t.Add(reached)
	}
	return w, err
}

// Add adds a run.
func (t *Tally) Add(c Counts) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.reached == nil {
		t.reached = map[Item]Reach{}
	}
	t.Runs++
	for item, n := range c {
		r := t.reached[item]
		t.reached[item] = Reach{r.Times + n, r.Runs + 1}
	}
}

// Of returns how often the item was reached.
func (t *Tally) Of(g Group, name string) Reach { return t.reached[Item{g, name}] }

// all lists what can be reached in the group. Of pairs these are those of kinds that struck.
func (t *Tally) all(g Group) (names []string) {
	switch g {
	case Sent, Lost, Twice:
		return messages()
	case Step:
		return steps()
	case Strike:
		for _, k := range scenario.Kinds() {
			names = append(names, string(k))
		}
	case Call:
		for _, f := range face.Faces() {
			if !f.Shows {
				names = append(names, f.Name)
			}
		}
	case Pair:
		struck := slices.DeleteFunc(scenario.Kinds(), func(k scenario.Kind) bool { return t.Of(Strike, string(k)).Runs == 0 })
		for i, a := range struck {
			for _, b := range struck[i:] {
				names = append(names, pair(a, b))
			}
		}
	}
	return names
}

// Never lists what no run reached in the group.
func (t *Tally) Never(g Group) []string {
	return slices.DeleteFunc(t.all(g), func(name string) bool { return t.Of(g, name).Runs > 0 })
}

// Print prints a table of what was reached, and the names of what never was.
func (t *Tally) Print(out io.Writer) {
	fmt.Fprintf(out, "reached: how often, and in how many of %d seeds\n", t.Runs)
	w := columns.Right(out)
	row := func(name string, cells ...Reach) {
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
		if t.Of(Sent, kind).Runs > 0 {
			row(kind, t.Of(Sent, kind), t.Of(Lost, kind), t.Of(Twice, kind))
		}
	}
	for _, g := range []Group{Step, Strike} {
		fmt.Fprintf(w, "  %-40s\ttimes\tseeds\t\n", map[Group]string{Step: "raft's steps", Strike: "strikes"}[g])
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

// rarest is how many pairs of strikes are shown.
const rarest = 5

func (t *Tally) printPairs(out io.Writer) {
	all := t.all(Pair)
	some := slices.DeleteFunc(slices.Clone(all), func(name string) bool { return t.Of(Pair, name).Runs == 0 })
	slices.SortStableFunc(some, func(a, b string) int { return cmp.Compare(t.Of(Pair, a).Runs, t.Of(Pair, b).Runs) })
	fmt.Fprintf(out, "  %d of %d pairs of these faults were in effect at once", len(some), len(all))
	for i, name := range some[:min(rarest, len(some))] {
		separator := ", "
		if i == 0 {
			separator = "; in the fewest seeds: "
		}
		fmt.Fprintf(out, "%s%s (%d)", separator, name, t.Of(Pair, name).Runs)
	}
	fmt.Fprintln(out)
}

func (t *Tally) printNever(out io.Writer) {
	fmt.Fprintln(out, "never reached:")
	for _, g := range []struct {
		Group
		title string
	}{
		{Sent, "messages sent"}, {Lost, "messages lost"}, {Twice, "messages that arrived again"}, {Step, "steps"},
		{Strike, "faults"}, {Pair, "pairs of faults"}, {Call, "fault hooks"},
	} {
		never := t.Never(g.Group)
		if g.Group == Lost || g.Group == Twice { // what is never sent is named once
			never = slices.DeleteFunc(never, func(kind string) bool { return t.Of(Sent, kind).Runs == 0 })
		}
		if len(never) > 0 {
			fmt.Fprintf(out, "  %s: %s\n", g.title, strings.Join(never, "; "))
		}
	}
}
