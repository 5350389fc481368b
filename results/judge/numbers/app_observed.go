package numbers

import (
	"time"

	"github.com/reckon-bench/reckon/reckon/apprecord"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/lib/human"
	"github.com/reckon-bench/reckon/results"
)

const (
	// rateWindow is long enough that the burst of requests after a reconnect is no storm.
	rateWindow = 5 * time.Second
	// A storm has more than minStormRate requests a second, and stormFactor times the usual rate. Requests that
	// a node refuses for lack of a leader do not count, because etcd's Go client repeats them by itself.
	minStormRate, stormFactor = 100, 10
)

type usageSample struct {
	apprecord.Usage
	at time.Duration
}

// appObserved returns what etcd showed of the application, or nil if its rules were not judged.
func appObserved(r *record) *results.AppObserved {
	o := &results.AppObserved{
		Connected: []string{}, Registrations: []results.AppHolding{}, Watches: []results.AppHolding{},
	}
	var samples []usageSample
	var baseline int // the index of the last sample before the first fault
	for _, e := range r.H.Events {
		if e.Kind != apprecord.Kind {
			continue
		}
		switch e.Step {
		case apprecord.Connected:
			o.Connected = append(o.Connected, e.Subject)
		case apprecord.Registered:
			o.Registrations = append(o.Registrations, appHolding(r, e))
		case apprecord.Watching:
			o.Watches = append(o.Watches, appHolding(r, e))
		case apprecord.Baseline:
			o.Traced = apprecord.IsTraced(e)
			baseline = max(0, len(samples)-1)
		case apprecord.Used:
			samples = append(samples, usageSample{apprecord.UsageOf(e), e.At})
		case apprecord.RuleKept, apprecord.RuleBroken, apprecord.RuleWarned, apprecord.RuleUnchecked:
			f := apprecord.FindingOf(e)
			o.Rules = append(o.Rules, appRule(f))
			o.UpdateDelay = max(o.UpdateDelay, human.Millis(f.Delay))
		}
	}
	if len(o.Rules) == 0 || len(samples) == 0 {
		return nil
	}
	o.Unregistered = human.Millis(unregisteredTime(samples))
	o.StillUnregistered = samples[len(samples)-1].MissingKeys > 0
	before := samples[baseline]
	after := samples[len(samples)-1]
	o.Watchers = results.AppCount{Before: before.Watchers, After: after.Watchers}
	o.Leases = results.AppCount{Before: before.Leases, After: after.Leases}
	for _, p := range apprecord.ProblemsIn(r.H.Events) {
		o.Watchers.Leaks = o.Watchers.Leaks || p.What == apprecord.LeakedWatchers
		o.Leases.Leaks = o.Leases.Leaks || p.What == apprecord.LeakedLeases
	}
	o.UsualRate = requestRate(samples[0], before)
	o.PeakRate = peakRequestRate(samples[baseline:])
	for i := range samples { // etcd's Go client repeats such a request by itself, 40 times a second
		samples[i].Requests -= samples[i].Leaderless
	}
	o.Storm = baseline > 0 && peakRequestRate(samples[baseline:]) > max(minStormRate, stormFactor*o.UsualRate)
	return o
}

func appHolding(r *record, e history.Event) results.AppHolding {
	h := apprecord.HoldingOf(e)
	return results.AppHolding{Instance: h.Instance, Keys: h.Keys, TTL: h.TTL.Seconds(), Since: r.Since(h.Since)}
}

func appRule(f apprecord.Finding) results.AppRule {
	rule := results.AppRule{Name: string(f.Rule), Outcome: string(f.Outcome), Detail: f.Detail}
	if rule.IsBroken() || f.Outcome == apprecord.RuleWarned {
		rule.Remedy = f.Rule.Remedy()
	}
	return rule
}

func unregisteredTime(samples []usageSample) (total time.Duration) {
	for i, next := range samples[1:] {
		if samples[i].MissingKeys > 0 {
			total += next.at - samples[i].at
		}
	}
	return total
}

func requestRate(from, to usageSample) float64 {
	if to.at <= from.at {
		return 0
	}
	return float64(to.Requests-from.Requests) / (to.at - from.at).Seconds()
}

// peakRequestRate returns the highest rate over a rateWindow, or the mean rate if the samples span less.
func peakRequestRate(samples []usageSample) float64 {
	peak := requestRate(samples[0], samples[len(samples)-1])
	from := 0
	for _, s := range samples {
		for ; s.at-samples[from].at >= rateWindow; from++ {
			peak = max(peak, requestRate(samples[from], s))
		}
	}
	return peak
}
