package summary_test

import (
	"math"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon/check"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/machine/testenv"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/judge/measure"
	"github.com/reckon-bench/reckon/results/judge/summary"
	"github.com/reckon-bench/reckon/results/resultstest"
	"github.com/reckon-bench/reckon/results/show/scorecard"
)

// shows expects each text in the run's verbose scorecard, in which a row reads "label: value, detail".
func shows(t *testing.T, s results.Summary, want ...string) {
	t.Helper()
	lines := []string{s.Answer}
	for _, r := range scorecard.Verbose(s).Rows {
		lines = append(lines, r.Label+": "+strings.Trim(r.Value+", "+r.Detail, ", "))
	}
	card := strings.Join(lines, "\n")
	for _, w := range want {
		if !strings.Contains(card, w) {
			t.Errorf("the scorecard lacks %q:\n%s", w, card)
		}
	}
}

// at returns an instant by its seconds.
func at(s float64) time.Duration { return time.Duration(s * 1e9) }

// within reports whether the operation is due from one instant until the other.
func within(o *history.Op, from, to float64) bool { return o.Due >= at(from) && o.Due < at(to) }

// except is for a store that answers nothing from one instant until another, as often as given.
func except(away ...[2]float64) func(o *history.Op) (time.Duration, bool) {
	return func(o *history.Op) (time.Duration, bool) {
		return 4 * ms, !slices.ContainsFunc(away, func(a [2]float64) bool { return within(o, a[0], a[1]) })
	}
}

// killedAt leaves what is on record where the run is killed at that instant: operations that had ended, and events.
func killedAt(at time.Duration) func(h *history.History, info *summary.Info) {
	return func(h *history.History, _ *summary.Info) {
		h.Ops = slices.DeleteFunc(h.Ops, func(o history.Op) bool { return o.Return > at })
		h.Events = slices.DeleteFunc(h.Events, func(e history.Event) bool { return e.At > at })
		h.Events = append(h.Events, history.Event{At: at, Kind: history.Noise, Data: map[string]float64{"busy_pct": 30}})
	}
}

const early = "warning: the record ends early"

// A record that may lack operations accuses nobody, and does not show that service was there all the time.
func TestWarningsComeFirst(t *testing.T) {
	wrong := []check.Result{
		{Name: "linearizable", Verdict: check.Invalid, Detail: "c1 read 7, which nobody ever wrote"},
		{Name: "replicas", Verdict: check.Invalid},
	}
	lostDriver := func(h *history.History, _ *summary.Info) {
		h.Events = slices.DeleteFunc(h.Events, func(e history.Event) bool {
			return e.Kind == history.Driver && e.Subject == "c2" || e.Kind == history.Interrupted
		})
	}
	for name, c := range map[string]struct {
		checks  []check.Result
		record  func(h *history.History, info *summary.Info)
		verdict results.Status
		want    string
	}{
		"killed, and a violation": {wrong, killedAt(at(15)), results.StatusUnknown, early},
		"killed during an outage": {nil, killedAt(at(21.2)), results.StatusUnknown, early},
		"killed after the load":   {nil, killedAt(at(35.5)), results.StatusUnknown, "up to then. Longest outage 2.00 s"},
		"a violation before that": {wrong, killedAt(at(35.5)), results.StatusUnknown, early},
		"a load driver that died": {wrong, lostDriver, results.StatusInconclusive, "was not observed. Longest outage 2.00 s"},
		"a whole record":          {wrong[:1], nil, results.StatusInvalid, "linearizable: invalid, c1 read 7, "},
	} {
		t.Run(name, func(t *testing.T) {
			s := scenario{
				length: at(30), from: at(20), to: at(22), every: 10 * ms, answered: except([2]float64{20, 22}),
				checks: c.checks, record: c.record,
			}.run()
			recounted(t, s)
			shows(t, s, c.want)
			if s.Verdict != c.verdict {
				t.Errorf("%s: %s", s.Verdict, s.Reason)
			}
		})
	}
}

// The last of several outages may have no end, also where another was longer; and so may that of a member.
func TestTheLastOutageHasNoEnd(t *testing.T) {
	away := except([2]float64{10, 18}, [2]float64{25, 30})
	c := scenario{length: at(30), from: at(10), to: at(30), every: 10 * ms, answered: away}
	s := c.run()
	recounted(t, s)
	shows(t, s, "Longest outage ≥8.00 s", "outage: ≥5.00 s, all clients, from 25.0 s", "recovery: ≥")
	for limit, want := range map[string]check.Verdict{
		"ttr < 10s": check.Unknown, "outage < 10s": check.Unknown, "part outage < 10s": check.Unknown, "client outage < 10s": check.Unknown,
		"ttr < 7s": check.Invalid, "outage < 7s": check.Invalid,
	} {
		x, err := measure.ParseThreshold(limit)
		require.NoError(t, err)
		if got, says := x.Apply(measure.From(s), time.Second); got != want {
			t.Errorf("%s: %v, %s; want %v", limit, got, says, want)
		}
	}

	c.answered = func(o *history.Op) (time.Duration, bool) { return 4 * ms, o.Via != "n2" || o.Due < at(10) }
	s = c.run()
	recounted(t, s)
	shows(t, s, "not answering: n2 ≥20.0 s")
}

// The time between two faults is none in which a fault lasted.
func TestShareOfSeveralFaults(t *testing.T) {
	s := scenario{
		length: at(60), from: at(10), to: at(12), again: [2]time.Duration{at(50), at(52)}, every: 10 * ms,
		answered: except([2]float64{10, 10.7}, [2]float64{50, 50.6}),
	}.run()
	recounted(t, s)
	near(t, "percent within SLO", math.Round(1e3*s.Degradation.WithinSLO.During.Ratio), 969)
}

// Half a second before the load ends, the leader is killed: whether that is an outage was not seen.
func TestFaultAsTheLoadEnds(t *testing.T) {
	away := except([2]float64{29.55, 30})
	for _, late := range []float64{0, 31.8} { // operations that hang are never answered, or after the load
		s := scenario{length: at(30), from: at(29.55), to: at(30), every: 10 * ms, answered: away, lateUntil: at(late)}.run()
		recounted(t, s)
		shows(t, s, "No clear outage", "outage: ?, longest gap 450 ms")
	}
}

// A store that answers about half of the operations may do so until the load ends.
func TestHalfServedUntilTheEnd(t *testing.T) {
	testenv.Long(t)
	rng := rand.New(rand.NewPCG(1, 2))
	s := scenario{length: at(30), from: at(10), to: at(30), every: 5 * ms, answered: func(o *history.Op) (time.Duration, bool) {
		return 4 * ms, o.Due < at(10) || o.Due < at(28) && rng.Float64() < 0.47
	}}.run()
	recounted(t, s)
	shows(t, s, "outage: ≥12.9 s, all clients, from 17.1 s", "degraded: ≥20.0 s")
}

// Reads that went away long after writes did come back from an outage of their own.
func TestReadsAwayLaterThanWrites(t *testing.T) {
	away := func(o *history.Op) (time.Duration, bool) {
		return 4 * ms, !within(o, 20, 21.6) && (o.Kind == history.Read || !within(o, 9, 30))
	}
	s := scenario{length: at(40), from: at(9), to: at(30), every: 5 * ms, answered: away}.run()
	recounted(t, s)
	shows(t, s, "Outage 21.0 s for writes", "outage: 1.67 s, all clients, from 19.9 s")
}

// Where members answer reads alone and a client only reads, it is not writes that were down for it.
func TestNoWritesWereDown(t *testing.T) {
	s := scenario{
		length: at(30), from: at(10), to: at(20), pinned: true, every: 10 * ms,
		record: func(_ *history.History, info *summary.Info) { info.LocalReads = true },
		answered: func(o *history.Op) (time.Duration, bool) {
			o.Kind = history.Read
			return 4 * ms, o.Client != "c2" || !within(o, 10, 20)
		},
	}.run()
	shows(t, s, "Outage 10.0 s for c2")
}

// Ten operations make an outage; where fewer were offered, and none was answered, nothing is said of how long.
func TestNothingWasAcknowledged(t *testing.T) {
	s := scenario{
		length: at(10), from: at(3), to: at(6), every: 2000 * ms,
		answered: func(*history.Op) (time.Duration, bool) { return 4 * ms, false },
	}.run()
	recounted(t, s)
	shows(t, s, "No clear outage")
	if got := s.Findings.NoOutage(); got != "not clear" {
		t.Errorf("the longest outage is %s", got)
	}
}

// The time to recover from a heal counts from the heal, or from the outage if that began long after it.
func TestOutageLongAfterTheHeal(t *testing.T) {
	for began, want := range map[float64]string{14.98: "884 ms", 15: "904 ms", 30: "904 ms"} {
		away := except([2]float64{10, 10.6}, [2]float64{began, began + 0.9})
		s := scenario{length: at(40), from: at(10), to: at(15), every: 10 * ms, answered: away}.run()
		recounted(t, s)
		shows(t, s, "Longest outage 904 ms", "outage: 604 ms", "recovery: "+want+", from the heal")
	}
}

// Where operations are too rare to show an outage, nobody knows that there was none.
func TestTooRareToTell(t *testing.T) {
	local := func(_ *history.History, info *summary.Info) { info.LocalReads = true }
	for name, c := range map[string]struct {
		every  time.Duration
		away   [2]float64
		record func(h *history.History, info *summary.Info)
		want   string
	}{
		"an outage between two operations": {4000 * ms, [2]float64{8.1, 11.9}, nil, "longest gap 4.00 ms"},
		"a long gap":                       {200 * ms, [2]float64{20, 21.6}, nil, "longest gap 1.60 s"},
		"only writes count":                {100 * ms, [2]float64{20, 21.6}, local, "longest gap 1.60 s"},
		"only writes count, and are rare":  {334 * ms, [2]float64{20, 20}, local, "longest gap 4.00 ms"},
	} {
		t.Run(name, func(t *testing.T) {
			answered := func(o *history.Op) (time.Duration, bool) {
				if o.Kind = history.Write; c.record != nil && o.Due/c.every%2 == 1 {
					o.Kind = history.Read
				}
				return 4 * ms, o.Kind == history.Read || !within(o, c.away[0], c.away[1])
			}
			s := scenario{
				length: at(32), from: at(c.away[0]), to: at(31), every: c.every, record: c.record, answered: answered,
			}.run()
			recounted(t, s)
			shows(t, s, "No clear outage", "outage: ?, "+c.want)
			if got := s.Findings.NoOutage(); got != "not clear" {
				t.Errorf("the longest outage is %s", got)
			}
		})
	}
}

// The gap that is named after a fault is one since the fault, and decides whether service was clearly there.
func TestGapBeforeTheFault(t *testing.T) {
	for _, stall := range []time.Duration{390 * ms, 600 * ms, 1900 * ms} {
		s := scenario{length: at(50), from: at(20), to: at(40), every: 10 * ms, answered: func(o *history.Op) (time.Duration, bool) {
			for from, length := range map[time.Duration]time.Duration{at(5): stall, at(25): 95 * ms} {
				if o.Due >= from && o.Due < from+length {
					return from + length - o.Due, true
				}
			}
			return 4 * ms, true
		}}.run()
		if stall < at(1) { // a longer one is noted
			recounted(t, s)
		}
		shows(t, s, "No outage", "outage: none, longest gap 95.0 ms", "recovery: 95.0 ms")
	}
}

// Nobody knows of all faults in a cluster of others, so none is said to have been there.
func TestFaultsThatNobodyMarked(t *testing.T) {
	observed := func(h *history.History, info *summary.Info) {
		info.Elsewhere = true
		info.Planned = nil
		info.Args = []string{"etcd", "observed", "uniform", "marked"}
		h.Events = slices.DeleteFunc(h.Events,
			func(e history.Event) bool { _, isInjection := e.InjectionNumber(); return isInjection })
	}
	s := scenario{length: at(30), every: 10 * ms, answered: except([2]float64{12.3, 13.9}), record: observed}.run()
	shows(t, s, "Longest outage 1.60 s.", "outage: 1.60 s, all clients, from 12.3 s")
	silent := func(n string) bool { return strings.HasSuffix(n, " s on, with no known fault active") }
	if !slices.ContainsFunc(s.Notes, silent) {
		t.Errorf("no note says which members did not answer: %q", s.Notes)
	}
	s.Notes = slices.DeleteFunc(s.Notes, silent)
	recounted(t, s)
}

// A third of the operations go on failing after the heal: that is no outage, and is said all the same. An outage that
// outlasts the heal is not said twice.
func TestDegradedAfterTheHeal(t *testing.T) {
	run := func(until float64) results.Summary {
		answered := func(o *history.Op) (time.Duration, bool) {
			return 5 * ms, !within(o, 10, 21.5) && !(within(o, 21.5, until) && o.Due/(10*ms)%3 == 0)
		}
		return scenario{length: at(30), from: at(10), to: at(20), every: 10 * ms, answered: answered}.run()
	}
	// Of the 999 operations after the heal, 149 fail in the outage, and then 283 or 150.
	for until, perMille := range map[float64]float64{30: 568, 26: 701} {
		d := run(until).Findings.Degraded
		assert.Equal(t, perMille, math.Round(1e3**d.After), "failing until %v s", until)
		assert.Equal(t, until == 30, d.Lasted, "failing until %v s", until)
	}
	if brief := run(30).Findings.Brief(); brief != "degraded to the end" {
		t.Errorf("in brief: %q", brief)
	}
	if s := run(0); s.Findings.Degraded.After != nil {
		t.Errorf("said twice: %s", s.Answer)
	}
}

// The store is down from 0.2 s on, and a fault acts at 4.6 s: the outage is not the fault's.
func TestDownBeforeTheFault(t *testing.T) {
	s := scenario{length: at(14), from: at(4.6), to: at(9), every: 10 * ms, answered: except([2]float64{0.2, 7})}.run()
	recounted(t, s)
	shows(t, s, "outage: 6.80 s, all clients, from 0.2 s", "warning: down before any fault")
	assert.NotNil(t, s.Degradation.WithinSLO.Before, "the share before is to be kept, and not shown")
	assert.Nil(t, scorecard.Degradation(s).WithinSLO.Before, "the share before is to be kept, and not shown")
	assert.Contains(t, s.Findings.WarningKinds, results.WarnDownBeforeFault)
	assert.False(t, s.Findings.Measured(), "the warnings are %q", s.Findings.WarningKinds)
}

// What a restore from a snapshot took with it is not held against the store, and is said first.
func TestLossThatViolatesNothing(t *testing.T) {
	s := scenario{
		length: at(24), from: at(8), to: at(16), every: 10 * ms, answered: except([2]float64{8, 19.8}),
		checks: []check.Result{
			{Name: "durable", Verdict: check.Valid, Kept: &check.Kept{Writes: 726, WithQuorum: 225}},
			{Name: "linearizable", Verdict: check.Valid, Reads: &check.Reads{Answered: 700, Stale: 113, Oldest: 3400}},
		},
	}.run()
	shows(t, s, "Longest outage 11.8 s", "lost writes: 225 of 951, with the disks of a majority",
		"stale reads: 113 of 700, up to 3.40 s old")
	assert.Equal(t, 113, s.Reads.Stale, s.Answer)
	assert.Equal(t, 225, s.Writes.Lost, s.Answer)
}

// Lists have the outage that the answer has, and none where it has none.
func TestListedOutage(t *testing.T) {
	for want, c := range map[string]scenario{
		"2.00 s":                 {every: 10 * ms, answered: except([2]float64{10, 12})},
		"≥ 8.00 s":               {every: 10 * ms, answered: except([2]float64{10, 18}, [2]float64{25, 30})},
		"≥ 5.00 s":               {every: 10 * ms, answered: except([2]float64{10, 12}, [2]float64{25, 30})},
		"none (gap 4.00 ms)":     {every: 10 * ms, answered: except()},
		"not clear (gap 1.60 s)": {every: 200 * ms, answered: except([2]float64{20, 21.6})},
	} {
		c.length = at(30)
		c.from = at(10)
		c.to = at(29)
		if s := c.run(); s.Findings.Listed() != want {
			t.Errorf("%q, want %q: %s", s.Findings.Listed(), want, s.Answer)
		}
	}
}

// Without an outage, the time to recover is the longest gap since the fault, also one that had begun long before it.
func TestGapAcrossTheFault(t *testing.T) {
	gaps := except([2]float64{2, 2.7}, [2]float64{8.8, 10.6})
	c := scenario{length: at(30), from: at(10), to: at(20), every: 10 * ms, answered: gaps}
	var h *history.History
	var info summary.Info
	c.record = func(recorded *history.History, i *summary.Info) {
		h = recorded
		info = *i
	}
	s := c.run()
	took := s.Unavailability.Recoveries[0].Took
	if assert.NotNil(t, took, "%+v: %s", s.Unavailability.Recoveries, s.Answer) {
		assert.GreaterOrEqual(t, *took, 1800.0, "%+v: %s", s.Unavailability.Recoveries, s.Answer)
	}
	for _, wrong := range resultstest.Recount(h, info, s) {
		t.Error(wrong)
	}
}

// The time to recover counts from the outage if that began long after the fault.
func TestOutageLongAfterTheFault(t *testing.T) {
	for _, c := range testenv.Few(1, []struct {
		away [][2]float64
		want string
	}{
		{[][2]float64{{10, 10.6}, {25, 27}}, "2.00 s"},
		{[][2]float64{{25, 27}}, "2.00 s"},
		{[][2]float64{{25, 31}}, "6.00 s, only after the heal"},
		{[][2]float64{{10, 12}}, "2.00 s"},
	}) {
		s := scenario{length: at(40), from: at(10), to: at(30), every: 10 * ms, answered: except(c.away...)}.run()
		recounted(t, s)
		if got := scorecard.RecoveryText(s, 0); got != c.want {
			t.Errorf("down at %v: %q, want %q", c.away, got, c.want)
		}
	}
}
