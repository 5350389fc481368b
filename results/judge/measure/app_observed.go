package measure

import (
	"math"

	"github.com/reckon-bench/reckon/reckon/apprecord"
	"github.com/reckon-bench/reckon/results"
)

// observedApplication is what etcd showed of a user's application.
var observedApplication = needing("the workload app", []Measure{
	{
		Name: "app unregistered", kind: kindDuration, Quantity: "time",
		never: "the application did not register again",
		Doc:   "total time in which a leased key of the application was missing", of: ofObserved(unregisteredTime),
		untilEnd: ofObserved(func(o *results.AppObserved) float64 { return o.Unregistered }),
	},
	{
		Name: "app update delay", kind: kindDuration, Quantity: "time", growsUntilEnd: true,
		never: "the application missed a change or lost a watch",
		Doc:   "longest time that a change in a watched range took to reach an instance", of: ofObserved(updateDelay),
	},
	{
		Name: "app extra watchers", Doc: "how many more watchers it had at the end than before the first fault",
		of: ofObserved(func(o *results.AppObserved) float64 { return growth(o.Watchers) }),
	},
	{
		Name: "app extra leases", Doc: "how many more leases it had at the end than before the first fault",
		of: ofObserved(func(o *results.AppObserved) float64 { return growth(o.Leases) }),
	},
	{
		Name: "app peak requests", Doc: "its highest number of requests a second, over five seconds",
		of: ofObserved(peakRequests),
	},
})

func ofObserved(of func(*results.AppObserved) float64) func(Outcome) (float64, int) {
	return func(o Outcome) (float64, int) {
		if o.App == nil || o.App.Observed == nil || o.App.Observed.NeverConnected() {
			return math.NaN(), 0
		}
		return of(o.App.Observed), 0
	}
}

func unregisteredTime(o *results.AppObserved) float64 {
	switch {
	case len(o.Registrations) == 0:
		return math.NaN()
	case o.StillUnregistered:
		return math.Inf(1)
	}
	return o.Unregistered
}

func updateDelay(o *results.AppObserved) float64 {
	switch updates := o.Rule(string(apprecord.Updates)); {
	case updates.IsBroken(), o.Rule(string(apprecord.Watches)).IsBroken():
		return math.Inf(1)
	case !updates.IsKept():
		return math.NaN()
	}
	return o.UpdateDelay
}

func growth(c results.AppCount) float64 { return float64(max(0, c.After-c.Before)) }

func peakRequests(o *results.AppObserved) float64 {
	if !o.Traced {
		return math.NaN()
	}
	return math.Round(o.PeakRate)
}
