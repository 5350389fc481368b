package numbers

import (
	"testing"
	"time"

	"github.com/reckon-bench/reckon/reckon/apprecord"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/results"
)

// observedFor40s returns the numbers of a run whose first fault comes after 10 s.
func observedFor40s(usageAt func(second int) apprecord.Usage, more ...history.Event) *results.AppObserved {
	h := &history.History{Events: more}
	for second := range 40 {
		h.Events = append(h.Events, apprecord.NewUsage(usageAt(second)).When(time.Duration(second)*time.Second))
		if second == 10 {
			h.Events = append(h.Events, apprecord.NewBaseline(true))
		}
	}
	h.Events = append(h.Events, apprecord.NewFinding(apprecord.Watches.Kept()))
	return appObserved(&record{H: h})
}

func TestOnlyWhatTheRuleFoundIsALeak(t *testing.T) {
	o := observedFor40s(func(second int) apprecord.Usage {
		rounds := (second - 1) / 10
		return apprecord.Usage{Watchers: 1 + rounds, Leases: 1 + min(rounds, 2)}
	}, apprecord.NewProblem(apprecord.Problem{What: apprecord.LeakedWatchers}))
	if o.Watchers != (results.AppCount{Before: 1, After: 4, Leaks: true}) || o.Leases.Leaks || o.Leases.After != 3 {
		t.Errorf("watchers %+v, leases %+v", o.Watchers, o.Leases)
	}
}

func TestRequestStorm(t *testing.T) {
	for extra, storm := range map[int]bool{100: false, 1000: true} {
		o := observedFor40s(func(second int) apprecord.Usage {
			return apprecord.Usage{Requests: 20*second + extra*min(max(0, second-15), 8)}
		})
		if o.UsualRate != 20 || o.PeakRate != float64(20+extra) || o.Storm != storm {
			t.Errorf("%d more requests a second: %+v", extra, o)
		}
	}
}

func TestRetriesWithoutALeaderAreNoStorm(t *testing.T) {
	o := observedFor40s(func(second int) apprecord.Usage {
		refused := 1000 * min(max(0, second-15), 8)
		return apprecord.Usage{Requests: 20*second + refused, Leaderless: refused}
	})
	if o.PeakRate != 1020 || o.Storm {
		t.Errorf("got a peak of %v and storm %v, want 1020 and no storm", o.PeakRate, o.Storm)
	}
}

func TestUnregisteredTime(t *testing.T) {
	o := observedFor40s(func(second int) (u apprecord.Usage) {
		if (second >= 11 && second < 14) || second >= 37 {
			u.MissingKeys = 1
		}
		return u
	})
	if o.Unregistered != 5000 || !o.StillUnregistered {
		t.Errorf("%+v", o)
	}
}
