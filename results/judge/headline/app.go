package headline

import (
	"slices"

	"github.com/reckon-bench/reckon/reckon/apprecord"
	"github.com/reckon-bench/reckon/results"
)

// appSlot returns the headline's part about the application: how well it served, and a rule that only warns.
func appSlot(s *results.Summary) string {
	if s.App == nil {
		return ""
	}
	slot := appAvailability(s.App)
	if o := s.App.Observed; o != nil {
		if o.NeverConnected() {
			return "Application never connected to etcd"
		}
		if i := slices.IndexFunc(o.Rules, hasProblem); i >= 0 && s.Verdict == results.StatusValid {
			slot += ". Warning: it broke the rule " + o.Rules[i].Name
		}
	}
	return slot
}

func hasProblem(r results.AppRule) bool {
	return r.IsBroken() || r.Outcome == string(apprecord.RuleWarned)
}

// appAvailability returns how well the application served: "Application down for 4.41 s".
func appAvailability(a *results.App) string {
	var whole, single results.AppGap
	keepLonger := func(longest *results.AppGap, g results.AppGap, failed bool) {
		if failed && g.Length > longest.Length {
			*longest = g
		}
	}
	probed := false
	for _, s := range a.Services {
		probed = probed || !s.Unprobed
		keepLonger(&whole, s.Longest, s.Longest.Outage || mostFailedAtOnce(s.Instances))
		for _, in := range s.Instances {
			keepLonger(&single, in.Longest, in.Longest.Outage || len(in.Failing) > 0)
		}
	}
	switch o := a.Observed; {
	case whole.Length > 0:
		return "Application down for " + MarkedLength(whole.Length, whole.Unfinished, false)
	case single.Length > 0:
		return "An instance down for " + MarkedLength(single.Length, single.Unfinished, false)
	case o != nil && o.Unregistered > 0:
		return "Application unregistered for " + MarkedLength(o.Unregistered, o.StillUnregistered, false)
	case probed:
		return "Application passed every probe"
	}
	return "Application not probed"
}

// mostFailedAtOnce reports whether the probes of more than half of the instances failed at the same time.
func mostFailedAtOnce(instances []results.AppInstance) bool {
	var starts, ends []float64
	for _, in := range instances {
		for _, span := range in.Failing {
			starts = append(starts, span[0])
			ends = append(ends, span[1])
		}
	}
	slices.Sort(starts)
	slices.Sort(ends)
	half := len(instances) / 2
	for i := half; i < len(starts); i++ {
		if starts[i] < ends[i-half] { // i+1 spans have begun, and at most i-half have ended
			return true
		}
	}
	return false
}
