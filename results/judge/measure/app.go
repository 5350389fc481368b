package measure

import (
	"math"
	"slices"

	"github.com/reckon-bench/reckon/results"
)

// application is what the probes of a user's application showed. Of several services, the worst counts.
var application = slices.Concat(needing("the workload app", []Measure{
	{
		Name: "app outage", kind: kindAppOutage, never: "the application did not recover",
		Doc: "longest outage of all instances of the application together; without an outage, their longest gap",
		of:  worstService(func(s results.AppService) float64 { return gapLength(s.Longest) }),

		untilEnd: worstService(func(s results.AppService) float64 { return s.Longest.Length }),
	},
	{
		Name: "instance outage", kind: kindAppOutage, never: "an instance did not recover",
		Doc: "longest outage of any one instance", of: worstService(longestInstanceGap(gapLength)),
		untilEnd: worstService(longestInstanceGap(func(g results.AppGap) float64 { return g.Length })),
	},
	{Name: "app exits", Doc: "how often an instance exited by itself", of: appExits},
}), needing("the workload app with --app-leader", []Measure{
	{
		Name: "app no leader", Label: "app without a leader", kind: kindDuration, Quantity: "time",
		Printed: "app no leader", Doc: "total time in which no instance considered itself the leader",
		of: ofLeadership(func(l *results.AppLeadership) float64 { return l.None }), growsUntilEnd: true,
	},
	{
		Name: "app two leaders", Label: "app with two leaders", kind: kindDuration, Quantity: "time",
		Printed: "app two leaders", Doc: "total time in which two instances provably considered themselves the leader",
		of: ofLeadership(func(l *results.AppLeadership) float64 { return l.Several }),
	},
}), observedApplication)

// worstService returns the largest number of any service that has one.
func worstService(of func(results.AppService) float64) func(Outcome) (float64, int) {
	return func(o Outcome) (float64, int) {
		worst := math.NaN()
		if o.App == nil {
			return worst, 0
		}
		for _, s := range o.App.Services {
			if v := of(s); math.IsNaN(worst) || v > worst {
				worst = v
			}
		}
		return worst, 0
	}
}

// gapLength returns +Inf for an outage that never ended.
func gapLength(g results.AppGap) float64 {
	if g.Unfinished && g.Outage {
		return math.Inf(1)
	}
	return g.Length
}

func longestInstanceGap(length func(results.AppGap) float64) func(results.AppService) float64 {
	return func(s results.AppService) (longest float64) {
		for _, in := range s.Instances {
			longest = max(longest, length(in.Longest))
		}
		return longest
	}
}

func appExits(o Outcome) (float64, int) {
	if o.App == nil {
		return math.NaN(), 0
	}
	return float64(len(o.App.Exits)), 0
}

func ofLeadership(of func(*results.AppLeadership) float64) func(Outcome) (float64, int) {
	return worstService(func(s results.AppService) float64 {
		if s.Leadership == nil {
			return math.NaN()
		}
		return of(s.Leadership)
	})
}
