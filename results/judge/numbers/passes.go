package numbers

import (
	"slices"
	"time"

	"github.com/reckon-bench/reckon/reckon/check"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/lib/human"
	"github.com/reckon-bench/reckon/reckon/lib/stats"
	"github.com/reckon-bench/reckon/results"
)

// How many damaged paths, and how many reasons for passes that did not pass, a summary lists.
const (
	maxDamagedPaths = 100
	maxPassReasons  = 100
)

// passNumbers summarises the passes that generate and verify files. It returns nil if there were none.
func passNumbers(r *record, window faultWindow, injections []results.Injection) *results.Kibishii {
	if len(r.H.Passes) == 0 {
		return nil
	}
	k := &results.Kibishii{Damaged: []results.DamagedPath{}, VerifyPassed: new(0)}
	passes := check.PassOutcomeOf(r.H)
	for _, pass := range passes {
		p := pass.Record
		countPass(&k.Outcomes, pass.Outcome)
		if p.Stage == history.Load.String() && p.Call < r.LoadEnd { // that stage lasts until the last operation has ended
			countPass(&k.LoadOutcomes, pass.Outcome)
			if endedInWarmup(r, p) {
				countPass(&k.WarmupOutcomes, pass.Outcome)
			}
		}
		addDamage(r, k, pass)
		addReason(r, k, pass)
		k.Retries += p.Retries
		k.StalledAtEnd = k.StalledAtEnd || pass.NeededHeal
		if p.Command == "verify" {
			countOutcome(&k.Verify, p.Outcome)
			if pass.Outcome == check.Passed {
				*k.VerifyPassed++
			}
		} else {
			countOutcome(&k.Generate, p.Outcome)
			addTreeSizes(k, p)
		}
	}
	k.Once = r.H.Passes[0].Stage == history.Preload.String()
	k.Targeted = isWorkerTargeted(r, injections)
	countDistinctFiles(k, passes)
	addPassTimes(r, window, k, passes)
	return k
}

// addTreeSizes adds the trees that the generate pass completed.
func addTreeSizes(k *results.Kibishii, p *history.Pass) {
	for _, n := range p.Nodes {
		if n.State != "success" {
			continue
		}
		if k.Trees == nil {
			k.Trees = &results.TreeSizes{MinFiles: n.Files, MinBytes: n.Bytes}
		}
		k.Trees = &results.TreeSizes{
			MinFiles: min(k.Trees.MinFiles, n.Files), MaxFiles: max(k.Trees.MaxFiles, n.Files),
			MinBytes: min(k.Trees.MinBytes, n.Bytes), MaxBytes: max(k.Trees.MaxBytes, n.Bytes),
		}
	}
}

func endedInWarmup(r *record, p *history.Pass) bool {
	return r.Info.Warmup > 0 && p.Return < r.measuredFrom()
}

func countPass(c *results.PassOutcomes, o check.PassOutcome) {
	switch o {
	case check.Passed:
		c.Passed++
	case check.Incomplete:
		c.Incomplete++
	case check.Failed:
		c.Failed++
	case check.Damaged:
		c.Damaged++
	}
}

// isWorkerTargeted reports whether a fault acted on a worker, or cut off its host alone.
func isWorkerTargeted(r *record, injections []results.Injection) bool {
	faults := check.HostFaultsOf(r.H)
	return slices.ContainsFunc(r.Info.ClientsIn(r.H), func(host string) bool {
		isolates := func(k results.Injection) bool { return k.CutOff(host) && len(k.Action.Hosts) == 1 }
		return len(faults[host]) > 0 || slices.ContainsFunc(injections, isolates)
	})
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

// addReason counts the pass under its reason, if it has one.
func addReason(r *record, k *results.Kibishii, pass check.JudgedPass) {
	outcome := pass.Outcome.String()
	isSame := func(x results.PassReason) bool { return x.Outcome == outcome && x.Why == pass.Reason }
	if i := slices.IndexFunc(k.Reasons, isSame); i >= 0 {
		k.Reasons[i].Passes++
	} else if pass.Reason != "" && len(k.Reasons) < maxPassReasons {
		k.Reasons = append(k.Reasons, results.PassReason{
			Outcome: outcome, Why: pass.Reason, Passes: 1,
			From: r.Since(pass.Record.Call), Ended: r.Since(pass.Record.Return),
		})
	}
}

// addDamage adds what the pass checked and found.
func addDamage(r *record, k *results.Kibishii, pass check.JudgedPass) {
	p := pass.Record
	for i, n := range p.Nodes {
		intact := n.Files
		switch {
		case pass.Parts[i] == check.Incomplete:
			continue
		case p.Command != "verify":
			intact = n.Rechecked
		case n.State == "success":
			k.Files = k.Files + n.Files
			k.Bytes = k.Bytes + n.Bytes
		}
		k.Missing = k.Missing + n.Missing
		k.Corrupted = k.Corrupted + n.Corrupted
		k.Extra = k.Extra + n.Extra
		k.Checked += intact + n.Missing + n.Corrupted + n.Extra
		for _, d := range n.Damage {
			samePath := func(x results.DamagedPath) bool { return x.Node == n.Node && x.Path == d.Path }
			if len(k.Damaged) < maxDamagedPaths && !slices.ContainsFunc(k.Damaged, samePath) {
				k.Damaged = append(k.Damaged, results.DamagedPath{
					Node: n.Node, Path: d.Path, What: d.What, At: r.Since(p.Return), Copied: d.Copied,
				})
			}
		}
	}
}

// addPassTimes sets how long the passes of the load took, and their longest stall, by phase.
func addPassTimes(r *record, window faultWindow, k *results.Kibishii, passes []check.JudgedPass) {
	var passed, all, stalls [3][]time.Duration
	var longestStall time.Duration
	for _, pass := range measuredPasses(r, passes) {
		p := pass.Record
		phase := window.phaseOf(p.Call, p.Return)
		all[phase] = append(all[phase], p.Return-p.Call)
		stall := check.PassStall(p)
		stalls[phase] = append(stalls[phase], stall.Length())
		if stall.Length() > longestStall {
			longestStall = stall.Length()
			k.StallFrom = new(max(0, r.Since(stall.From))) // the first pass is called just before the load
		}
		if pass.Outcome == check.Passed { // the others may be quick because they did less
			passed[phase] = append(passed[phase], p.LastCompletion()-p.Call)
		}
	}
	k.Time = passTimesByPhase(passed)
	k.Longest = longestByPhase(all)
	k.Standstill = longestByPhase(stalls)
}

// measuredPasses returns the passes of the load that did not end in its warm-up.
func measuredPasses(r *record, passes []check.JudgedPass) []check.JudgedPass {
	return slices.DeleteFunc(slices.Clone(passes), func(pass check.JudgedPass) bool {
		return pass.Record.Stage != history.Load.String() || endedInWarmup(r, pass.Record)
	})
}

// longestByPhase returns the longest time of each phase in milliseconds.
func longestByPhase(times [3][]time.Duration) results.ByPhase[*float64] {
	longest := func(times []time.Duration) *float64 {
		if len(times) == 0 {
			return nil
		}
		ms := human.Millis(slices.Max(times))
		return &ms
	}
	return results.ByPhase[*float64]{
		All:    longest(slices.Concat(times[:]...)),
		Before: longest(times[Before]), During: longest(times[During]), After: longest(times[After]),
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
		N: len(took), P50: human.Millis(stats.Quantile(took, 0.5)), Max: human.Millis(stats.Quantile(took, 1)),
	}
}
