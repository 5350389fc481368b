package validity

import (
	"fmt"
	"time"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/plan"
)

// A maintenanceChecker checks compactions and defragmentations.
type maintenanceChecker struct {
	*runRecord
	*defectList
	faults faultRecords
}

// checkMaintenance checks the maintenance during the load. Compactions go to revisions of the change log that never
// decrease. Members are defragmented in turn and report their hashes. Each of these keeps its planned interval, and
// happens only if planned.
func (r *maintenanceChecker) checkMaintenance() {
	r.checkIntervals(r.eventsOf(history.Compacted), r.plan.Options.CompactEvery)
	r.checkIntervals(r.hashedDuringLoad(), r.plan.Options.HashEvery)
	r.checkDefragmentations()
	r.checkRefusedCompactions()
	last, newest := float64(reckon.FirstRevision), 0.
	for _, e := range r.eventsOf(history.Collected) {
		newest = e.Data["revision"]
	}
	for _, e := range r.eventsOf(history.Compacted) {
		to := e.Data["revision"]
		beyondLog := r.settled && !r.badWatch && to > newest
		if to < last || to == reckon.FirstRevision || beyondLog {
			r.harnessDefect(Maintenance,
				"the store was compacted to revision %v through %s, after revision %v; its account ends at %v",
				to, e.Subject, last, newest)
		}
		last = to
	}
}

// checkRefusedCompactions checks that the store did not refuse two compactions in a row while no fault was active.
func (r *maintenanceChecker) checkRefusedCompactions() {
	all := r.eventsOf(history.Compacted)
	for i := 1; i < len(all); i++ {
		first, second := all[i-1], all[i]
		if first.Refusal() != "" && second.Refusal() != "" && !r.faultActiveBetween(first.At, second.At) {
			r.storeDefect(Maintenance, fmt.Sprintf("%s kept refusing to compact: %q", second.Subject, second.Refusal()),
				"at %s, with no fault active", r.loadTime(second.At))
			return
		}
	}
}

// checkDefragmentations checks that members were defragmented one after another, and that only a fault made one fail.
func (r *maintenanceChecker) checkDefragmentations() {
	var begun []history.Event
	last := time.Duration(0)
	for i, e := range r.eventsOf(history.Defragmented) {
		d, _ := e.Defragmentation()
		if turn := r.plan.Members[i%len(r.plan.Members)].Name; d.Member != turn {
			r.harnessDefect(Maintenance, "%s was defragmented at %s, when it was the turn of %s",
				d.Member, r.loadTime(d.From), turn)
		}
		switch {
		case d.To <= d.From || d.From < last || d.To-d.From > plan.WorkBound+r.maxLateness():
			r.harnessDefect(Maintenance, "%s was defragmented from %s to %s, after the one before had ended at %s",
				d.Member, r.loadTime(d.From), r.loadTime(d.To), r.loadTime(last))
		case e.Refusal() != "" && !r.faultActiveBetween(d.From, d.To):
			r.storeDefect(Maintenance, fmt.Sprintf("%s refused to defragment: %q", d.Member, e.Refusal()),
				"at %s, with no fault active", r.loadTime(d.From))
		case d.Failed != "" && !r.faultActiveBetween(d.From, d.To):
			r.harnessDefect(Maintenance, "%s could not be defragmented at %s, with no fault active: %s",
				d.Member, r.loadTime(d.From), d.Failed)
		}
		last = d.To
		begun = append(begun, e.When(d.From))
	}
	r.checkIntervals(begun, r.plan.Options.DefragEvery)
}

// faultActiveBetween reports whether a fault was active between from and to, or ended just before.
func (r *maintenanceChecker) faultActiveBetween(from, to time.Duration) bool {
	for _, f := range r.faults {
		if len(f.injected) == 0 || f.actedAt() > to {
			continue
		}
		if len(f.healed) == 0 || f.healed[0].At+r.maxLateness() >= from {
			return true
		}
	}
	return false
}

// checkIntervals checks that the steps happened during the load, each at least the planned interval after the previous
// one.
func (r *maintenanceChecker) checkIntervals(steps []history.Event, every time.Duration) {
	last := r.loadStart
	for _, e := range steps {
		switch {
		case every == 0:
			r.harnessDefect(Maintenance, "the store was %s at %s, which the plan does not have", e.Kind, r.loadTime(e.At))
		case e.At < last+every-recordingSkew || e.At > r.loadEnd+r.plan.Bounds.Settle+r.maxLateness():
			r.harnessDefect(Maintenance, "the store was %s at %s, less than %v after %s or after the load",
				e.Kind, r.loadTime(e.At), every, r.loadTime(last))
		}
		last = e.At
	}
}

// hashedDuringLoad returns the first hash of each round of hashes before the collect phase. The hashes of one round
// have the same revision. A node that was cut off may answer after later rounds.
func (r *maintenanceChecker) hashedDuringLoad() (first []history.Event) {
	collect, collected := r.history.PhaseStart("collect")
	seen := map[float64]bool{}
	for _, e := range r.eventsOf(history.Hash) {
		if collected && e.At >= collect {
			break
		}
		if revision := e.Data["revision"]; !seen[revision] {
			seen[revision] = true
			first = append(first, e)
		}
	}
	return first
}
