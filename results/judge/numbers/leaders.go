package numbers

import (
	"math"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/judge/outage"
	"github.com/reckon-bench/reckon/results/judge/replay"
)

// Leaders returns who led when, from the start of the load.
func (c *clusterState) Leaders() results.Leaders {
	l := results.Leaders{List: []results.Leadership{}}
	if !c.rec.Info.Leaderless {
		l.List = nonNil(c.leaderships())
		l.Changes = l.ChangesBetween(0, forever)
	}
	return l
}

// leaderships returns each leader and when it began to lead. In a leaderless store, any ready member stands in.
func (c *clusterState) leaderships() (all []results.Leadership) {
	if c.rec.Info.Leaderless && !c.rec.Info.LocalReads { // it may have a leader that reckon cannot see
		return nil
	}
	for _, s := range c.timeline.Changes() {
		if s.Event.Kind != history.Leads {
			continue
		}
		l := results.Leadership{At: c.rec.Since(s.Event.At), Node: s.Leader, Term: s.Term, Rebuilt: s.Rebuilt}
		if l.At <= 0 { // only who led as the load began matters; a simulated load begins as its leader is placed
			all = all[:0]
		}
		all = append(all, l)
	}
	return all
}

// leaderlessSpans returns the times in which nobody led, or only a member that a fault had stopped, as a pause does.
func (c *clusterState) leaderlessSpans() [][2]float64 {
	all := c.leaderships()
	end := c.rec.Since(c.rec.LoadEnd)
	spans := noLeader(all, end)
	if c.rec.Info.Leaderless {
		return spans
	}
	for _, s := range c.timeline.Spans(func(s *replay.State) bool { return s.Stopped(s.Leader) }) {
		if s.To == outage.Never {
			s.To = max(s.From, c.rec.LoadEnd)
		}
		if s.From < s.To {
			spans = append(spans, [2]float64{c.rec.Since(s.From), c.rec.Since(s.To)})
		}
	}
	return spans
}

// ledUntil returns when the i-th leadership ended: at the start of the next one, or at end if it is the last.
func ledUntil(all []results.Leadership, i int, end float64) float64 {
	if i+1 < len(all) {
		return all[i+1].At
	}
	return max(all[i].At, end)
}

// forever is later than any instant of a run, in seconds.
const forever = math.MaxFloat64
