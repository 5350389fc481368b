package rules

import (
	"slices"
	"time"

	"github.com/reckon-bench/reckon/reckon/apprecord"
)

const (
	// In a single run, an instance gets at least minStartup after its first request to register and to open its
	// watches. What it acquires later is waited for until maxStartup, because short leases never stop coming.
	minStartup, maxStartup = 3 * time.Second, 15 * time.Second
	// maxSteadyWait is long enough to see the first renewal of a lease of one minute.
	maxSteadyWait = 35 * time.Second
	// MinSurvey and MaxSurvey bound a survey, which goes on while the holdings change.
	MinSurvey, MaxSurvey = 30 * time.Second, 90 * time.Second
	// maxAwaitedTTL is the longest lease that a client renews within a survey, after a third of its TTL.
	maxAwaitedTTL = 3 * MaxSurvey
	// maxFirstRound is for how long requests are failed while the application starts.
	maxFirstRound = 4 * time.Minute
	// maxRecovery is the longest time to recover that a run allows.
	maxRecovery = 2 * time.Minute
)

// startup is what is known of the time before the baseline.
type startup struct {
	began    time.Duration
	firstUse time.Duration // of the instance that connected last

	// Only a survey has these.
	held      []tenure      // what it would expect now
	givenUp   []tenure      // what it would have expected
	changedAt time.Duration // when held last changed
}

// isHeldBefore applies the test before the faults. Without a trace, what appears during the load may be another
// workload's. A scenario knows from the survey what lasts, and so need not wait as long.
func (t *Tracker) isHeldBefore(n tenure) bool {
	if t.Config.Mode == apprecord.Scenario {
		return n.isHeld(minLasting, 0)
	}
	isApplications := t.Config.Traced || t.loadAt == 0 || n.since <= t.loadAt
	return isApplications && n.isHeld(t.MinHoldingTime(), 0) && !t.isReplacement(n)
}

// isReplacement reports whether the tenure had yet to last when the application gave up one like it.
func (t *Tracker) isReplacement(n tenure) bool {
	return slices.ContainsFunc(t.startup.givenUp, func(g tenure) bool {
		return g.kind == n.kind && g.until < n.since+t.MinHoldingTime() && t.isLike(class{g.kind, g.keys.Key}, n.keys.Key)
	})
}

func (t *Tracker) followStartup() {
	s := &t.startup
	if s.firstUse == 0 && len(t.keys)+len(t.watches) > 0 {
		s.firstUse = t.Now
	}
	if t.Config.Mode != apprecord.Survey {
		return
	}
	held := t.tenures(t.isHeldBefore)
	before := make([]expectedHolding, len(s.held))
	for i, n := range s.held {
		before[i] = expectedHolding{tenure: n, pattern: n.keys.Key}
	}
	for i, n := range t.match(before, held) {
		if n == nil {
			s.givenUp = append(s.givenUp, s.held[i])
		}
	}
	if len(held) != len(s.held) {
		s.changedAt = t.Now
	}
	s.held = held
}

// IsInUse reports whether there is any sign of the application in etcd.
func (t *Tracker) IsInUse() bool { return t.startup.firstUse > 0 }

// SteadyBound returns the longest time from the application's first request until the load begins.
func SteadyBound(c apprecord.Config) time.Duration {
	if c.Expected.InjectsAtStart() { // the probes get the time to recover, and then the holdings do
		return acquireBound(c) + maxFirstRound + 2*maxRecovery
	}
	return acquireBound(c)
}

// acquireBound returns the time that the application has to acquire its holdings, without a fault.
func acquireBound(c apprecord.Config) time.Duration {
	if c.Mode == apprecord.SingleRun {
		return maxSteadyWait
	}
	return c.Expected.WarmUp + MaxSurvey
}

// HasAcquired reports whether it is clear what the application holds without a fault, or the time for that is up.
func (t *Tracker) HasAcquired() bool {
	s := &t.startup
	elapsed := t.Now - s.firstUse
	isUntested := func(n tenure) bool { return isAwaited(n) && !t.isHeldBefore(n) && !t.isReplacement(n) }
	switch {
	case !t.IsInUse():
		return false
	case elapsed >= acquireBound(t.Config):
		return true
	case t.Config.Mode == apprecord.Scenario:
		lacksLease := t.Config.Expected.LeaseTTL > 0 && t.LongestTTL == 0
		return elapsed >= minStartup && !lacksLease && !t.LacksHoldings(s.began) && t.Stopped(0, RequestKind.IsRead) == nil
	case t.Config.Mode == apprecord.Survey:
		isQuiet := elapsed >= MinSurvey && t.Now-s.changedAt >= drillLasting
		return isQuiet && len(t.tenures(isUntested)) == 0 && !t.awaitsRoutine()
	}
	isEarly := func(n tenure) bool { return n.since <= s.firstUse+maxStartup }
	return elapsed >= minStartup && !slices.ContainsFunc(t.tenures(isUntested), isEarly)
}

// LacksHoldings reports whether a scenario lacks one of the survey's holdings, before its baseline. Other names than
// the survey's count only when those would have come, given that the application has been undisturbed since that time.
func (t *Tracker) LacksHoldings(since time.Duration) bool {
	_, absent, uncertainty := t.findExpected()
	return len(absent) > 0 || (uncertainty > 0 && t.Now <= since+t.Config.Expected.WarmUp+uncertainty)
}

func isAwaited(n tenure) bool { return n.ttl <= maxAwaitedTTL }
