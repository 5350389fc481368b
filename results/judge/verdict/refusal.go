package verdict

import (
	"fmt"
	"math"
	"slices"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/results"
)

// refusalGrace is for how many seconds after another fault a healthy store may refuse a step. etcd changes its members
// only after they have been connected for five seconds.
const refusalGrace = 10

// A miss is the failure of an injection or of its heal.
type miss struct {
	at      float64 // when it was first recorded, in seconds since the start of the load
	refusal string  // the store's answer, if it refused a step
}

// misses returns the misses by injection.
func (r reading) misses() map[int]miss {
	all := map[int]miss{}
	for _, e := range r.H.Events {
		n, ok := e.InjectionNumber()
		if !ok || e.Kind != history.Missed {
			continue
		}
		m, isKnown := all[n]
		if !isKnown {
			m.at = r.Since(e.At)
		}
		if e.Refusal() != "" {
			m.refusal = e.Refusal()
		}
		all[n] = m
	}
	return all
}

// refusalDefects returns a finding for the first step that the store kept refusing although no other fault explains
// that. It also returns the time of that miss, which is infinite without one.
func refusalDefects(injections []results.Injection, misses map[int]miss) (d []defect, at float64) {
	var others []results.Injection // those that took effect, and that the store did not refuse to heal
	for i, k := range injections {
		if misses[i].refusal == "" && k.Acted != nil {
			others = append(others, k)
		}
	}
	at = math.Inf(1)
	for i, k := range injections {
		m := misses[i]
		explains := func(other results.Injection) bool {
			return *other.Acted <= m.at && (other.Healed == nil || *other.Healed > m.at-refusalGrace)
		}
		if m.refusal == "" || m.at >= at || slices.ContainsFunc(others, explains) {
			continue
		}
		at = m.at
		d = []defect{{
			why:      fmt.Sprintf("fault %d (%s) failed: %s", i+1, k.Fault, k.Missed),
			finding:  fmt.Sprintf("The store kept refusing a step of %s: %q", k.Fault, m.refusal),
			unhealed: k.InEffect != nil,
		}}
	}
	return d, at
}

// collectionDefects returns a finding for each time that the store refused to give its history or its hash.
func (r reading) collectionDefects() (d []defect) {
	for _, e := range r.H.Events {
		if e.Kind == history.CollectRefusedKind {
			finding := fmt.Sprintf("The store served, but refused to give its history or its hash: %q", e.Finding)
			d = append(d, defect{why: e.Detail, finding: finding})
		}
	}
	return d
}
