package numbers

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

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
	assert.Equal(t, results.AppCount{Before: 1, After: 4, Leaks: true}, o.Watchers)
	assert.False(t, o.Leases.Leaks)
	assert.Equal(t, 3, o.Leases.After)
}

func TestRequestStorm(t *testing.T) {
	for extra, storm := range map[int]bool{100: false, 1000: true} {
		o := observedFor40s(func(second int) apprecord.Usage {
			return apprecord.Usage{Requests: 20*second + extra*min(max(0, second-15), 8)}
		})
		assert.Equal(t, 20.0, o.UsualRate, "%d more requests a second", extra)
		assert.Equal(t, float64(20+extra), o.PeakRate, "%d more requests a second", extra)
		assert.Equal(t, storm, o.Storm, "%d more requests a second", extra)
	}
}

func TestRetriesWithoutALeaderAreNoStorm(t *testing.T) {
	o := observedFor40s(func(second int) apprecord.Usage {
		refused := 1000 * min(max(0, second-15), 8)
		return apprecord.Usage{Requests: 20*second + refused, Leaderless: refused}
	})
	assert.Equal(t, 1020.0, o.PeakRate)
	assert.False(t, o.Storm)
}

func TestUnregisteredTime(t *testing.T) {
	o := observedFor40s(func(second int) (u apprecord.Usage) {
		if (second >= 11 && second < 14) || second >= 37 {
			u.MissingKeys = 1
		}
		return u
	})
	assert.Equal(t, 5000.0, o.Unregistered)
	assert.True(t, o.StillUnregistered)
}
