package measure

import (
	"fmt"
	"slices"

	"github.com/reckon-bench/reckon/reckon/plan"
)

// CheckClosedLoop returns an error if the plan's closed loop would hide a fault from a limit on latency. Its callers
// send nothing while they wait, so an outage of any length delays only one operation of each. A limit on the outage or
// on the slowest operation makes up for that.
func CheckClosedLoop(all []Threshold, p *plan.Plan) error {
	i := slices.IndexFunc(all, Threshold.allowsSlowOps)
	if p.Setting.InFlight == 0 || len(p.Injections) == 0 || i < 0 || slices.ContainsFunc(all, Threshold.limitsStalls) {
		return nil
	}
	return fmt.Errorf("threshold %q cannot see the fault, as a closed loop sends nothing while it waits; "+
		"limit outage or max too, as in 'outage < 5s'", all[i].Text)
}

// allowsSlowOps reports whether the threshold limits how long operations take, and a few may take any time. A phase
// before or after the fault has no stall to hide.
func (t Threshold) allowsSlowOps() bool {
	m := t.Measure.Whole()
	switch {
	case !t.limitsWorse() || m.selects == nil || !m.selects.phase.hasFault():
		return false
	case m.kind == kindShare && m.Higher:
		return m.ByLimit && t.Limit < 100
	case m.kind == kindShare:
		return m.ByLimit && t.Limit > 0
	}
	return m.IsLatencyOfOps() && !m.isMaximum()
}

// limitsStalls reports whether a single long wait under the fault misses the threshold.
func (t Threshold) limitsStalls() bool {
	m := t.Measure.Whole()
	// The outage of all clients misses a stall of only some, and after heal one that ends with the fault.
	isOutage := slices.Contains([]string{Outage, PartOutage, Downtime}, m.Name)
	isRecovery := m.Name == TimeToRecover && !t.IsValueOnly() // its value alone is that of all clients
	isSlowest := m.isMaximum() && m.ops.phase.hasFault()
	return t.Below && (isOutage || isRecovery || isSlowest)
}

// isMaximum reports whether the measure is the latency of the slowest operation.
func (m Measure) isMaximum() bool { return m.IsLatencyOfOps() && m.isQuantile && m.tail == 0 }

// hasFault reports whether the phase includes the time of the faults.
func (p phase) hasFault() bool { return p == wholeLoad || p == phases[1] }
