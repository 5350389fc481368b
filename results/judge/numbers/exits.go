package numbers

import (
	"slices"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/plan/trait"
	"github.com/reckon-bench/reckon/results"
)

// findExits returns the processes that exited under faults.
func findExits(r *record, strikes []results.Strike) (all []results.Exit) {
	starting := map[string]bool{} // by member: it has not answered since its process ended
	for _, e := range r.H.Events {
		switch i, ofFault := e.Strike(); {
		case e.Kind == history.Held && ofFault && i < len(strikes):
			if e.State == history.Dead || strikes[i].Restarted == e.Subject {
				starting[e.Subject] = true
			}
		case e.Kind == history.Up:
			starting[e.Subject] = false
		case e.Exited():
			at := r.Since(e.At)
			all = append(all, results.Exit{
				Member: e.Subject, At: at, Why: e.Detail, AtStart: starting[e.Subject],
				Strike: faultBehindExit(strikes, e.Subject, at),
			})
			blameDisk(strikes, &all[len(all)-1])
			starting[e.Subject] = true
		}
	}
	return all
}

// blameDisk adds the active faults of the member's disk as further possible causes of its exit.
func blameDisk(strikes []results.Strike, e *results.Exit) {
	for _, fault := range trait.FaultsWith(reckon.DiskErrors) {
		i := slices.IndexFunc(strikes, func(k results.Strike) bool {
			return k.Fault == fault && k.InForce(e.At) && slices.Contains(k.Troubled, e.Member)
		})
		switch {
		case i < 0:
		case e.Strike == nil:
			e.Strike = &i
		case strikes[*e.Strike].Fault != fault:
			e.Others = append(e.Others, i)
		}
	}
}

// faultBehindExit returns the index of the node fault that best explains the member's exit at the given time. It
// prefers a fault that had just restarted the member, then one that had just begun, then any active one. It returns nil
// if none of these groups has exactly one fault.
func faultBehindExit(strikes []results.Strike, member string, at float64) *int {
	var active, recent []int
	for i, k := range strikes {
		if !k.InForce(at) || k.Clock || !slices.Contains(k.Troubled, member) {
			continue
		}
		active = append(active, i)
		if at-*k.Acted < results.JustThen {
			recent = append(recent, i)
		}
	}
	restarted := slices.DeleteFunc(slices.Clone(recent), func(i int) bool { return strikes[i].Restarted != member })
	for _, candidates := range [][]int{restarted, recent, active} {
		if len(candidates) == 1 {
			return &candidates[0]
		}
	}
	return nil
}
