package judge

import (
	"io"
	"slices"
	"strings"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/admin"
	"github.com/reckon-bench/reckon/reckon/check"
	"github.com/reckon-bench/reckon/reckon/etcdapi/model"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/plan"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/judge/validity"
)

// checkAPI runs the check of the workload api on the run's files. It adds a note on the requests that were avoided.
func (r *record) checkAPI() check.Result {
	files, err := results.OpenRecording(r.Dir)
	if err != nil {
		return r.orStoredViolation(check.Result{Name: model.CheckName, Detail: "not decided: " + err.Error()})
	}
	s := r.Plan.Setting
	result, avoided := model.Check(model.Input{
		Open:    func() (io.ReadCloser, error) { return results.OpenRegular(r.Dir.Path(results.APIFile)) },
		Clients: s.Clients, Changes: files.Changes(), Events: files.Events(),
		ElectionTimeout: max(s.ElectionTimeout, s.SlowestElection), OtherLeases: countLeaseUsers(r.History),
		UnrecordedCompactions: mayCompactUnrecorded(r.Plan, files.Events()),
	})
	if len(avoided) > 0 {
		r.Notes = append(r.Notes, "api avoided the requests that show known deviations of this etcd ("+
			strings.Join(avoided, ", ")+"); --send-deviations sends them")
	}
	switch {
	case result.Verdict == check.Invalid && validity.SplicedLog(r.Plan, r.History):
		return splicedResult(result)
	case result.Verdict == check.Unknown:
		return r.orStoredViolation(result)
	}
	return result
}

// countLeaseUsers returns an upper bound on the leases of other workloads. A history in brief form has no grants, but
// it has the renewals.
func countLeaseUsers(h *history.History) (n int) {
	for _, o := range h.Each() {
		if o.Verb == history.Grant || o.Verb == history.KeepAlive {
			n++
		}
	}
	return n
}

// mayCompactUnrecorded reports whether anything but --compact-every may have compacted the store.
func mayCompactUnrecorded(p *plan.Plan, events []history.Event) bool {
	byFault := slices.ContainsFunc(p.Faults, func(f plan.Named[reckon.Fault]) bool {
		return reckon.FaultInfoOf(f.Value).Compacts
	})
	byHandOrBump := slices.ContainsFunc(events, func(e history.Event) bool {
		return e.Kind == history.Typed || (e.Kind == history.Salvaged && e.Resumed() > e.Salvaged())
	})
	byOthers := p.Setting.HasApp || p.Front() != nil || p.Dataset() != nil
	return byFault || byHandOrBump || byOthers || admin.DiscardsHistory(p.System)
}
