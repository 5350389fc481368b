package check

import (
	"math"
	"slices"
	"time"

	"github.com/reckon-bench/reckon/reckon/history"
)

// A HostFault is an injection that acted on a host's processes, disk or files, or a command that a user ran there.
// Partitions and impairments are none, because they cannot reach a worker's files.
type HostFault struct {
	Injection int // the injection's number; -1 for a command
	// Time lasts from when it may first have acted until its heal was observed. What a command did has no end.
	history.Span
}

// HostFaults are the faults of a run, by host.
type HostFaults map[string][]HostFault

// HostFaultsOf returns the faults on the hosts of the run.
func HostFaultsOf(h *history.History) HostFaults {
	loadStart, _ := h.PhaseStart("load")
	planned := map[int]time.Duration{} // an effect is recorded only some time after it began
	for _, e := range h.Events {
		if e.Kind == history.Injected {
			i := e.Injection()
			planned[i.Number] = loadStart + i.PlannedFrom
		}
	}
	all := HostFaults{}
	for _, e := range h.Events {
		switch e.Kind {
		case history.Typed:
			took, _ := e.Typed()
			all.add(e.Subject, -1, e.At-took)
		case history.Held, history.Verified:
			n, _ := e.InjectionNumber()
			i := slices.IndexFunc(all[e.Subject], func(f HostFault) bool { return f.Injection == n })
			if i < 0 {
				all.add(e.Subject, n, min(e.At, planned[n]))
			} else if e.End == history.EndHealed {
				all[e.Subject][i].To = e.At
			}
		}
	}
	return all
}

func (all HostFaults) add(host string, injection int, from time.Duration) {
	all[host] = append(all[host], HostFault{injection, history.Span{From: from, To: math.MaxInt64}})
}

// During returns the faults on the host that were in effect at some time from one instant to the other.
func (all HostFaults) During(host string, from, to time.Duration) []HostFault {
	return slices.DeleteFunc(slices.Clone(all[host]), func(f HostFault) bool { return f.From > to || f.To < from })
}
