package drill

import (
	"fmt"
	"slices"

	"github.com/reckon-bench/reckon/reckon/apprecord"
	"github.com/reckon-bench/reckon/reckon/apprecord/rules"
	"github.com/reckon-bench/reckon/reckon/plan"
)

// Times in seconds.
const (
	requestTimeout = 7 // etcd's, with its default election timeout
	maxRound       = 120
	// maxRestartWait is the longest wait of an instance that exits after each failed request.
	maxRestartWait = 16
	// minReady and maxReady are the default of --app-ready-timeout, and the most that a scenario sets.
	minReady, maxReady = 30, 600
)

// requests is what the scenarios with faults on single requests depend on.
type requests struct {
	rules.RequestSurvey
	expected apprecord.Expectations
	onlyKind apprecord.RequestKind // of --app-request
}

func newRequests(survey *plan.Plan, seen Observation) requests {
	r := requests{RequestSurvey: seen.Requests, expected: seen.Kept}
	for _, kind := range survey.Flags["app-request"] {
		r.onlyKind = apprecord.RequestKind(kind)
	}
	return r
}

// requestScenario returns a scenario with two rounds of the fault. The first lasts while the application starts, and
// the second while it recovers from the loss of its leases. That reaches the code that registers again. An application
// that does not recover from the first round has failed, and gets no second one.
func requestScenario(name string, f apprecord.RequestFault, quick func(application) bool) scenario {
	return scenario{
		name: name, requestFault: f, quick: quick,
		skip: func(a application) string { return withoutRequests(a, f) },
		schedule: func(a application, t *timeline) {
			begin := 0
			length := 2 // the round's heal waits until the application has recovered
			if f == apprecord.DropRequests && t.canWrite {
				// The first change shows whether the application reads after each event.
				begin = writeAfter + 1
				length = writeAfter
				t.write(0)
			}
			t.add(begin, length, string(f))
			if begin > 0 {
				t.write(begin)
			}
			if a.requests.revokesLeases() {
				t.add(begin, 1, "revoke-leases")
			}
			t.end += a.roundLength(f)
			t.outage = maxRestartWait
		},
	}
}

func (r requests) leaseTTL() int { return min(int(r.LongestTTL.Seconds()), maxTTL) }

// revokesLeases reports whether the application has leases, and would notice their loss in time.
func (r requests) revokesLeases() bool { return r.LongestTTL > 0 && r.LongestTTL <= apprecord.MaxTTL }

// roundLength returns the seconds that the application may need to notice a lost lease, and to send each kind of
// request once. It is 0 without a fault.
func (a application) roundLength(f apprecord.RequestFault) int {
	held := len(a.requests.Kinds[f])
	switch {
	case f == "":
		return 0
	case f == apprecord.WatchGap:
		held = 0
	case a.requests.onlyKind != "":
		held = 1
	}
	period := int(a.requests.expected.Period.Seconds())
	return min(a.requests.leaseTTL()+a.warmUp+period+held*requestTimeout+2, maxRound)
}

// addRequestFlags adds the flags that make the fault begin before the application starts.
func (a application) addRequestFlags(f apprecord.RequestFault, flags, common plan.Flags) {
	if f == "" {
		return
	}
	x := a.requests.expected
	x.Hosts = a.hosts
	x.Requests = slices.Clone(a.requests.Kinds[f])
	flags["app-drill"] = []string{x.String()}
	// A Compose file may allow many minutes, which an application that hangs would use up.
	if ready := minReady + 3*int(a.requests.ReadyAt.Seconds()); common["app-ready-timeout"] == nil && ready <= maxReady {
		flags["app-ready-timeout"] = seconds(ready)
	}
}

func withoutRequests(a application, f apprecord.RequestFault) string {
	switch r := a.requests; {
	case !a.Traced:
		return "only the built-in etcd can single out a request"
	case r.onlyKind != "" && !f.AppliesTo(r.onlyKind):
		return fmt.Sprintf("it cannot affect %q (--app-request)", r.onlyKind)
	case len(r.Kinds[f]) > 0:
		return ""
	case f == apprecord.WatchGap:
		return "it does not read and then watch a key without a lease; --app-setup can write one"
	case f == apprecord.DropReplies:
		return "it writes nothing"
	}
	return "it sends no request that can time out"
}
