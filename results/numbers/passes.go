package numbers

import (
	"slices"
	"time"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/stats"
	"github.com/reckon-bench/reckon/results"
)

// maxDamagedPaths is how many damaged paths a summary lists.
const maxDamagedPaths = 100

// kibishii summarises the passes that generate and verify files. It returns nil if there were none.
func (r *Reading) kibishii() *results.Kibishii {
	if len(r.H.Passes) == 0 {
		return nil
	}
	k := &results.Kibishii{Damaged: []results.DamagedPath{}}
	for i := range r.H.Passes {
		p := &r.H.Passes[i]
		k.Retries += p.Retries
		if p.Command == "verify" {
			countOutcome(&k.Verify, p.Outcome)
			r.addDamage(k, p)
		} else {
			countOutcome(&k.Generate, p.Outcome)
		}
	}
	r.addPassTimes(k)
	return k
}

func countOutcome(c *results.PassCount, o history.Outcome) {
	switch o {
	case history.OK:
		c.OK++
	case history.Failed:
		c.Failed++
	default:
		c.Unknown++
	}
}

// addDamage adds what a verify pass checked and found.
func (r *Reading) addDamage(k *results.Kibishii, p *history.Pass) {
	for _, n := range p.Nodes {
		if n.State == "success" {
			k.Files, k.Bytes = k.Files+n.Files, k.Bytes+n.Bytes
		}
		k.Missing, k.Corrupted, k.Extra = k.Missing+n.Missing, k.Corrupted+n.Corrupted, k.Extra+n.Extra
		k.Checked += n.Files + n.Missing + n.Corrupted + n.Extra
		k.DamagedMore += n.More
		for _, d := range n.Damage {
			samePath := func(x results.DamagedPath) bool { return x.Node == n.Node && x.Path == d.Path }
			switch {
			case slices.ContainsFunc(k.Damaged, samePath):
			case len(k.Damaged) < maxDamagedPaths:
				k.Damaged = append(k.Damaged, results.DamagedPath{
					Node: n.Node, Path: d.Path, What: d.What, At: r.Since(p.Return),
				})
			default:
				k.DamagedMore++
			}
		}
	}
}

// addPassTimes sets how long the passes of the load took, and their longest standstill, by phase.
func (r *Reading) addPassTimes(k *results.Kibishii) {
	var took [3][]time.Duration
	var standstill [3]*float64
	for i := range r.H.Passes {
		p := &r.H.Passes[i]
		if p.Stage != history.Load.String() || (r.Info.Warmup > 0 && p.Return < r.measuredFrom()) {
			continue
		}
		phase := r.phaseOf(p.Call, p.Return)
		if s := Millis(p.Stood); standstill[phase] == nil || s > *standstill[phase] {
			standstill[phase] = &s
		}
		if p.Outcome == history.OK {
			took[phase] = append(took[phase], p.LastCompletion()-p.Call)
		}
	}
	k.Time = passTimesByPhase(took)
	k.Standstill = results.ByPhase[*float64]{
		Before: standstill[Before], During: standstill[During], After: standstill[After],
	}
	for _, s := range standstill {
		if s != nil && (k.Standstill.All == nil || *s > *k.Standstill.All) {
			k.Standstill.All = s
		}
	}
}

func passTimesByPhase(took [3][]time.Duration) results.PassTimes {
	return results.PassTimes{
		All:    passTime(slices.Concat(took[:]...)),
		Before: passTime(took[Before]), During: passTime(took[During]), After: passTime(took[After]),
	}
}

// passTime returns the median and the maximum of the times, or nil if there are none. It sorts took.
func passTime(took []time.Duration) *results.PassTime {
	if len(took) == 0 {
		return nil
	}
	slices.Sort(took)
	return &results.PassTime{
		N: len(took), P50: Millis(stats.Quantile(took, 0.5)), Max: Millis(stats.Quantile(took, 1)),
	}
}
