package numbers

import (
	"slices"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/plan/trait"
	"github.com/reckon-bench/reckon/results"
)

// findExits returns the processes that exited under faults.
func findExits(r *record, injections []results.Injection) (all []results.Exit) {
	starting := map[string]bool{} // by member: it has not answered since its process ended
	for _, e := range r.H.Events {
		switch i, ofFault := e.InjectionNumber(); {
		case e.Kind == history.Held && ofFault && i < len(injections):
			if e.State == history.Dead || injections[i].Restarted == e.Subject {
				starting[e.Subject] = true
			}
		case e.Kind == history.Up:
			starting[e.Subject] = false
		case e.Exited():
			at := r.Since(e.At)
			all = append(all, results.Exit{
				Member: e.Subject, At: at, Why: e.Detail, AtStart: starting[e.Subject],
				Injection: faultBehindExit(injections, e.Subject, at),
			})
			blameDisk(injections, &all[len(all)-1])
			starting[e.Subject] = true
		}
	}
	return all
}

// blameDisk adds the active faults of the member's disk as further possible causes of its exit.
func blameDisk(injections []results.Injection, e *results.Exit) {
	for _, fault := range trait.FaultsWith(reckon.DiskErrors) {
		i := slices.IndexFunc(injections, func(k results.Injection) bool {
			return k.Fault == fault && k.InForce(e.At) && slices.Contains(k.Impaired, e.Member)
		})
		switch {
		case i < 0:
		case e.Injection == nil:
			e.Injection = &i
		case injections[*e.Injection].Fault != fault:
			e.Others = append(e.Others, i)
		}
	}
}

// faultBehindExit returns the index of the node fault that best explains the member's exit at the given time. It
// prefers a fault that had just restarted the member, then one that had just begun, then any active one. It returns nil
// if none of these groups has exactly one fault.
func faultBehindExit(injections []results.Injection, member string, at float64) *int {
	var active, recent []int
	for i, k := range injections {
		if !k.InForce(at) || k.Clock || !slices.Contains(k.Impaired, member) {
			continue
		}
		active = append(active, i)
		if at-*k.Acted < results.JustThen {
			recent = append(recent, i)
		}
	}
	restarted := slices.DeleteFunc(slices.Clone(recent), func(i int) bool { return injections[i].Restarted != member })
	for _, candidates := range [][]int{restarted, recent, active} {
		if len(candidates) == 1 {
			return &candidates[0]
		}
	}
	return nil
}
