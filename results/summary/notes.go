package summary

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/reckon-bench/reckon/reckon/amount"
	"github.com/reckon-bench/reckon/reckon/link"
	"github.com/reckon-bench/reckon/reckon/parts"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/numbers"
)

// silences returns notes on members that did not answer while no fault was active. It may be the
// system, or the machine: the reader must know. The faults are all that acted, or all known ones.
func (r reading) silences(known string, locks bool) (notes []string) {
	all := r.Silences()
	for _, node := range slices.SortedFunc(maps.Keys(all), link.CompareHosts) {
		if locks { // an operation takes several requests, and the few that end on a member show nothing of it
			all[node] = slices.DeleteFunc(all[node], func(s numbers.Silence) bool { return s.Few > 0 })
		}
		if len(all[node]) == 0 {
			continue
		}
		longest := slices.MaxFunc(all[node], func(a, b numbers.Silence) int { return cmp.Compare(a.To-a.From, b.To-b.From) })
		often := ""
		if n := len(all[node]); n > 1 {
			often = fmt.Sprintf("%d times, at the longest ", n)
		}
		say := fmt.Sprintf("%s did not answer %sfor %s from %.2f s on, with no %sfault active",
			node, often, amount.Length(numbers.Millis(longest.To-longest.From)), r.Since(longest.From), known)
		if longest.Few > 0 {
			say += fmt.Sprintf("; %d operations were sent to it, too few to be sure of an outage", longest.Few)
		}
		notes = append(notes, say)
	}
	return notes
}

// How busy a machine may be on average, in percent, before it is worth a note: beyond, what runs
// waits for its turn, and latencies are partly the machine's.
const (
	busyFrom     = 90 // of all processors' time
	stolenFrom   = 10 // taken by the hypervisor
	pressureFrom = 40 // of the time something waited for a processor
)

// lagShare is the share of the median latency that the generator's lag may reach at p99 without a note.
const lagShare = 0.25

// busyWith returns what shows that the machine was too busy to measure well on.
func busyWith(s *results.Summary) (why []string) {
	for _, k := range []struct {
		name, what string
		from       float64
	}{
		{"busy_pct", "its CPUs were busy %.0f %% of the time", busyFrom},
		{"steal_pct", "the hypervisor took %.0f %% of the time", stolenFrom},
		{"psi_cpu_pct", "some task waited for a CPU %.0f %% of the time", pressureFrom},
	} {
		if l, ok := s.Host[k.name]; ok && l.Mean >= k.from {
			why = append(why, fmt.Sprintf(k.what, l.Mean))
		}
	}
	return why
}

// lagging reports whether the generator's lag is a large part of the latencies.
func lagging(s *results.Summary) bool {
	lag, usual := s.Load.Lag, s.Latency.Before
	return lag != nil && usual != nil && lag.P99/1e3 > lagShare*usual.P50
}

// busy are notes on a machine and a generator that were too busy to measure well.
func busy(s *results.Summary) (notes []string) {
	if why := busyWith(s); len(why) > 0 {
		notes = append(notes, "latencies are partly the machine's: "+strings.Join(why, ", "))
	}
	if lagging(s) {
		notes = append(notes, fmt.Sprintf("the generator lagged by %s at p99, which is part of every latency; the median before any fault is %s",
			amount.Length(s.Load.Lag.P99/1e3), amount.Length(s.Latency.Before.P50)))
	}
	return notes
}

// known stands before "fault" where people may have made some that are not on record: in a cluster of their own, or
// by commands on hosts.
func known(s *results.Summary) string {
	if slices.Contains(s.Words, parts.ObservedTopology) || len(s.Typed) > 0 {
		return "known "
	}
	return ""
}
