package plan

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"

	"github.com/reckon-bench/reckon/reckon"
)

// steadyRate returns --rate, or 0 if no workload has that flag.
func (p *Plan) steadyRate() float64 {
	values := p.Flags["rate"]
	if len(values) == 0 {
		return 0
	}
	rate, _ := strconv.ParseFloat(values[0], 64) // 0 if another module's workload means something else by it
	return rate
}

// applySpikes passes the injections that raise the load to the workloads. The load is fixed before the run, so nothing
// may delay them.
func (p *Plan) applySpikes() error {
	mayDelay := map[string]bool{} // by queue
	for _, s := range p.Injections {
		mayDelay[s.Queue] = mayDelay[s.Queue] || s.Rate == 0 || !s.Once.None()
	}
	var all []reckon.Spike
	for _, s := range p.Injections {
		if s.Rate == 0 {
			continue
		}
		if mayDelay[s.Queue] {
			return fmt.Errorf("fault %s: the load is planned before the run, so it cannot wait for a condition or "+
				"in a queue; give it a time, with --fault-at or with at in a timeline", s.Fault)
		}
		all = append(all, reckon.Spike{From: s.From, To: s.To, Rate: s.Rate})
	}
	if all == nil {
		return nil
	}
	slices.SortStableFunc(all, func(a, b reckon.Spike) int { return cmp.Compare(a.From, b.From) })
	for i, s := range all[1:] {
		if s.From < all[i].To {
			return fmt.Errorf("a load spike begins at %v, and another lasts until %v; they must not overlap",
				s.From, all[i].To)
		}
	}
	p.Setting.Spikes = all
	if err := p.validate(); err != nil { // workloads limit their number of operations
		return fmt.Errorf("with the load spikes, %w", err)
	}
	return nil
}

// PlannedOperations returns how many operations a workload with a --rate sends on average, spikes included.
func (p *Plan) PlannedOperations() int64 {
	n := p.Setting.Rate * p.Setting.Duration.Seconds()
	for _, s := range p.Setting.Spikes {
		n += (s.Rate - p.Setting.Rate) * (s.To - s.From).Seconds()
	}
	return int64(n)
}
