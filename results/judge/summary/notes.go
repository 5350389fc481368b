package summary

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"github.com/reckon-bench/reckon/reckon/lib/human"
	"github.com/reckon-bench/reckon/reckon/link"
	"github.com/reckon-bench/reckon/reckon/plan"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/judge/numbers"
)

// silenceNotes returns notes on members that did not answer while no fault was active. The cause may be the system or
// the machine, so the reader must be told. qualifier is the result of faultQualifier.
func (r reading) silenceNotes(qualifier string, hasLocks bool) (notes []string) {
	all := r.Silences()
	for _, node := range slices.SortedFunc(maps.Keys(all), link.CompareHosts) {
		if hasLocks { // an operation takes several requests, and the few that end on a member show nothing of it
			all[node] = slices.DeleteFunc(all[node], func(s numbers.Silence) bool { return s.Few > 0 })
		}
		if len(all[node]) == 0 {
			continue
		}
		longest := slices.MaxFunc(all[node], func(a, b numbers.Silence) int {
			return cmp.Compare(a.To-a.From, b.To-b.From)
		})
		count := ""
		if n := len(all[node]); n > 1 {
			count = fmt.Sprintf("%d times, at the longest ", n)
		}
		note := fmt.Sprintf("%s did not answer %sfor %s from %.2f s on, with no %sfault active",
			node, count, human.Length(human.Millis(longest.To-longest.From)), r.Since(longest.From), qualifier)
		if longest.Few > 0 {
			note += fmt.Sprintf("; %d operations were sent to it, too few to be sure of an outage", longest.Few)
		}
		notes = append(notes, note)
	}
	return notes
}

// faultQualifier returns "known ", to put before "fault", if the user may have caused faults that are not on record.
// That is possible in an external cluster, or with commands on hosts. Otherwise it returns "".
func faultQualifier(s *results.Summary) string {
	if slices.Contains(s.Args, plan.ObservedTopology) || len(s.Typed) > 0 {
		return "known "
	}
	return ""
}
