package preview

import (
	"cmp"
	"fmt"
	"slices"
	"sort"
	"strings"
	"time"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/plan/trait"
)

// The code in overlap*.go finds faults that test nothing because another fault keeps their target down throughout. The
// plan and the scorecard both use it, so they warn alike.

// An Injection is one injection of a fault, with its planned times.
type Injection struct {
	Fault    string
	Entry    int // its position in a timeline, from 1; otherwise 0
	From, To time.Duration
	AllNodes bool     // its target is every live node
	Killed   []string // the nodes that it killed
	// Targets has an entry for each other thing that it acted on: one node, or the ends of a path.
	// The action has no effect while any host of the entry is dead.
	Targets [][]string
}

// gap is the time without faults before, between and after the faults of a suggested command line.
const gap = 5 * time.Second

// A masking is all injections of one fault whose targets another fault had killed.
type masking struct {
	fault    string
	killer   Injection
	from, to time.Duration
	count    int
}

// OverlapWarnings returns a sentence for each fault with injections whose targets were dead throughout.
// If the run is a list of only those two faults, it gives the flags that run them one after the other.
func OverlapWarnings(all []Injection, warmup time.Duration) (warnings []string) {
	kills := killsByNode(all)
	total := map[string]int{}
	var found []masking
	for _, in := range all {
		total[in.Fault]++
		killer, masked := kills.maskingKill(in)
		if !masked {
			continue
		}
		i := slices.IndexFunc(found, func(m masking) bool { return m.fault == in.Fault })
		if i < 0 {
			i = len(found)
			found = append(found, masking{fault: in.Fault, killer: killer, from: in.From})
		}
		found[i].count++
		if found[i].killer.From == killer.From {
			found[i].to = in.To
		}
	}
	for _, m := range found {
		warnings = append(warnings, m.warning(total[m.fault])+" To separate them: "+m.advice(all, warmup))
	}
	return warnings
}

// A source is what the user typed to get some injections: a fault of a list, or an entry of a timeline.
type source struct {
	Fault string
	Entry int
}

// useless returns an error for each source of which no injection tests anything.
func useless(all []Injection, warmup time.Duration) map[source]error {
	kills := killsByNode(all)
	found := map[source]masking{}
	isUseful := map[source]bool{}
	for _, in := range all {
		source := source{in.Fault, in.Entry}
		killer, masked := kills.maskingKill(in)
		switch m, isKnown := found[source]; {
		case !masked:
			isUseful[source] = true
		case !isKnown:
			found[source] = masking{fault: in.Fault, killer: killer, from: in.From, to: in.To}
		case m.killer.From == killer.From:
			m.to = in.To
			found[source] = m
		}
	}
	errs := map[source]error{}
	for source, m := range found {
		if isUseful[source] {
			continue
		}
		errs[source] = fmt.Errorf("%s tests nothing: fault %q keeps its target down throughout; to separate them: %s",
			m.fault, m.killer.Fault, m.advice(all, warmup))
		if source.Entry > 0 {
			errs[source] = fmt.Errorf("--faults, entry %d: %w", source.Entry, errs[source])
		}
	}
	return errs
}

// advice returns how to run the two faults one after the other. If the run has only those, these are the flags.
func (m masking) advice(all []Injection, warmup time.Duration) string {
	isOther := func(in Injection) bool { return in.Entry > 0 || (in.Fault != m.fault && in.Fault != m.killer.Fault) }
	if m.fault == m.killer.Fault || slices.ContainsFunc(all, isOther) {
		return "give each fault its own at and for in --faults"
	}
	return m.separatingFlags(warmup)
}

// warning returns the sentence about the masking. total is the number of the fault's injections.
func (m masking) warning(total int) string {
	what := m.fault + " tests nothing"
	if m.count < total {
		what += fmt.Sprintf(" in %d of %d injections", m.count, total)
	}
	return fmt.Sprintf("%s: fault %q keeps its target down throughout.", what, m.killer.Fault)
}

func (m masking) separatingFlags(warmup time.Duration) string {
	first := (m.killer.To - m.killer.From).Round(time.Millisecond)
	second := (m.to - m.from).Round(time.Millisecond)
	return fmt.Sprintf("--faults '%s at=%v for=%v; %s at=%v for=%v' --duration %v",
		m.killer.Fault, gap, first, m.fault, first+2*gap, second, warmup+first+second+3*gap)
}

// EarlyReturns returns a sentence for the first injection whose target is every live node, while others are dead and
// return before its end. A fault on every node does not affect those.
func EarlyReturns(all []Injection, nodes []string) []string {
	kills := killsByNode(all)
	for _, in := range all {
		if !in.AllNodes {
			continue
		}
		var early []string
		back := in.To
		for _, node := range nodes {
			killer, dead := kills.coveringKill([]string{node}, Injection{From: in.From, To: in.From + 1})
			if dead && killer.From < in.From && killer.To < in.To {
				early = append(early, node)
				back = min(back, killer.To)
			}
		}
		if len(early) > 0 {
			return []string{fmt.Sprintf("%s at %v does not affect %s, which another fault keeps down only until %v. "+
				"To keep them down, make that fault last until %v", in.Fault, in.From.Round(time.Millisecond),
				strings.Join(early, ", "), back.Round(time.Millisecond), in.To.Round(time.Millisecond))}
		}
	}
	return nil
}

// kills has the injections that killed each node. Each begins and ends no sooner than the one before it.
type kills map[string][]Injection

func killsByNode(all []Injection) kills {
	by := kills{}
	byStart := func(a, b Injection) int { return cmp.Compare(a.From, b.From) }
	for _, in := range slices.SortedStableFunc(slices.Values(all), byStart) {
		for _, node := range in.Killed {
			if n := len(by[node]); n == 0 || by[node][n-1].To < in.To {
				by[node] = append(by[node], in)
			}
		}
	}
	return by
}

// maskingKill reports whether all targets of the injection were dead throughout, and returns one kill that caused it.
func (k kills) maskingKill(in Injection) (killer Injection, masked bool) {
	if len(in.Killed) > 0 || trait.Has(in.Fault, reckon.Clones) {
		return killer, false
	}
	for _, hosts := range in.Targets {
		if killer, masked = k.coveringKill(hosts, in); !masked {
			break
		}
	}
	return killer, masked
}

// coveringKill returns a kill of one of the hosts that lasts from the start of the injection to its end.
func (k kills) coveringKill(hosts []string, in Injection) (Injection, bool) {
	for _, host := range hosts {
		all := k[host]
		if n := sort.Search(len(all), func(i int) bool { return all[i].From > in.From }); n > 0 && all[n-1].To >= in.To {
			return all[n-1], true
		}
	}
	return Injection{}, false
}
