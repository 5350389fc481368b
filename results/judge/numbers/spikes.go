package numbers

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"sort"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/lib/human"
)

// verifySpikes verifies each injection that raises the load, by the recorded operations that were due in it. The load
// drivers keep its planned times, however late its events are recorded.
//
// Package validity verifies its end: it compares every later operation with the plan.
func verifySpikes(r *record, injected *injectionLog) {
	var spikes []history.Injection
	for _, e := range r.H.Events {
		if _, numbered := e.InjectionNumber(); numbered && e.Kind == history.Injected && e.Injection().Rate > 0 {
			spikes = append(spikes, e.Injection())
		}
	}
	if spikes == nil {
		return
	}
	slices.SortFunc(spikes, func(a, b history.Injection) int { return cmp.Compare(a.PlannedFrom, b.PlannedFrom) })
	sent := make([]int, len(spikes))
	for _, o := range r.H.Rows() {
		due := o.Due - r.loadStart
		i := sort.Search(len(spikes), func(i int) bool { return spikes[i].PlannedTo > due })
		if o.Stage == history.Load && i < len(spikes) && due >= spikes[i].PlannedFrom {
			sent[i]++
		}
	}
	for i, in := range spikes {
		length := in.PlannedTo - in.PlannedFrom
		planned := in.Rate * length.Seconds()
		raised := float64(sent[i]) >= planned-6*math.Sqrt(planned)-1 // allows for Poisson arrivals
		s := &injected.injections[in.Number]
		s.Verified = raised && s.Healed != nil && s.Missed == ""
		s.Seen = append(s.Seen, fmt.Sprintf("%.3f s: %s operations were sent in %s",
			in.PlannedTo.Seconds(), human.Count(sent[i]), human.Length(human.Millis(length))))
		injected.verifications[in.Number] = &verification{injected: raised, healed: raised}
	}
}
