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
func (c *maintenanceChecker) checkMaintenance() {
	c.checkIntervals(c.eventsOf(history.Compacted), c.plan.Options.CompactEvery)
	c.checkIntervals(c.hashedDuringLoad(), c.plan.Options.HashEvery)
	c.checkDefragmentations()
	c.checkRefusedCompactions()
	last := float64(reckon.FirstRevision)
	newest := 0.
	for _, e := range c.eventsOf(history.Collected) {
		newest = e.Data["revision"]
	}
	for _, e := range c.eventsOf(history.Compacted) {
		to := e.Data["revision"]
		beyondLog := c.settled && !c.badWatch && to > newest
		if to < last || to == reckon.FirstRevision || beyondLog {
			c.harnessDefect(Maintenance,
				"the store was compacted to revision %v through %s, after revision %v; its account ends at %v",
				to, e.Subject, last, newest)
		}
		last = to
	}
}

// checkRefusedCompactions checks that the store did not refuse two compactions in a row while no fault was active.
func (c *maintenanceChecker) checkRefusedCompactions() {
	all := c.eventsOf(history.Compacted)
	for i := 1; i < len(all); i++ {
		first := all[i-1]
		second := all[i]
		if first.Refusal() != "" && second.Refusal() != "" && !c.faultActiveBetween(first.At, second.At) {
			c.storeDefect(Maintenance, fmt.Sprintf("%s kept refusing to compact: %q", second.Subject, second.Refusal()),
				"at %s, with no fault active", c.loadTime(second.At))
			return
		}
	}
}

// checkDefragmentations checks that members were defragmented one after another, and that only a fault made one fail.
func (c *maintenanceChecker) checkDefragmentations() {
	var begun []history.Event
	last := time.Duration(0)
	for i, e := range c.eventsOf(history.Defragmented) {
		d, _ := e.Defragmentation()
		if turn := c.plan.Members[i%len(c.plan.Members)].Name; d.Member != turn {
			c.harnessDefect(Maintenance, "%s was defragmented at %s, when it was the turn of %s",
				d.Member, c.loadTime(d.From), turn)
		}
		switch {
		case d.To <= d.From || d.From < last || d.To-d.From > plan.WorkBound+c.maxLateness():
			c.harnessDefect(Maintenance, "%s was defragmented from %s to %s, after the one before had ended at %s",
				d.Member, c.loadTime(d.From), c.loadTime(d.To), c.loadTime(last))
		case e.Refusal() != "" && !c.faultActiveBetween(d.From, d.To):
			c.storeDefect(Maintenance, fmt.Sprintf("%s refused to defragment: %q", d.Member, e.Refusal()),
				"at %s, with no fault active", c.loadTime(d.From))
		case d.Failed != "" && !c.faultActiveBetween(d.From, d.To):
			c.harnessDefect(Maintenance, "%s could not be defragmented at %s, with no fault active: %s",
				d.Member, c.loadTime(d.From), d.Failed)
		}
		last = d.To
		begun = append(begun, e.When(d.From))
	}
	c.checkIntervals(begun, c.plan.Options.DefragEvery)
}

// faultActiveBetween reports whether a fault was active between from and to, or ended just before.
func (c *maintenanceChecker) faultActiveBetween(from, to time.Duration) bool {
	for _, f := range c.faults {
		if len(f.injected) == 0 || f.actedAt() > to {
			continue
		}
		if len(f.healed) == 0 || f.healed[0].At+c.maxLateness() >= from {
			return true
		}
	}
	return false
}

// checkIntervals checks that the steps happened during the load, each at least the planned interval after the previous
// one.
func (c *maintenanceChecker) checkIntervals(steps []history.Event, every time.Duration) {
	last := c.loadStart
	for _, e := range steps {
		switch {
		case every == 0:
			c.harnessDefect(Maintenance, "the store was %s at %s, which the plan does not have", e.Kind, c.loadTime(e.At))
		case e.At < last+every-recordingSkew || e.At > c.loadEnd+c.plan.Bounds.Settle+c.maxLateness():
			c.harnessDefect(Maintenance, "the store was %s at %s, less than %v after %s or after the load",
				e.Kind, c.loadTime(e.At), every, c.loadTime(last))
		}
		last = e.At
	}
}

// hashedDuringLoad returns the first hash of each round of hashes before the collect phase. The hashes of one round
// have the same revision. A node that was cut off may answer after later rounds.
func (c *maintenanceChecker) hashedDuringLoad() (first []history.Event) {
	collect, collected := c.history.PhaseStart(history.PhaseCollect)
	seen := map[float64]bool{}
	for _, e := range c.eventsOf(history.Hash) {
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
