package summary_test

import (
	"fmt"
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
	"github.com/reckon-bench/reckon/results/judge/summary"
	"github.com/reckon-bench/reckon/results/resultstest"
	"github.com/reckon-bench/reckon/results/show/scorecard"
)

const ms = time.Millisecond

// Every number comes out the same in another way, over the synthetic scenes.
func TestNumbersRecounted(t *testing.T) {
	scene := resultstest.Scene{Ops: 3000, Duration: 30 * time.Second, Seed: 1, Outage: 1300 * ms}
	for name, run := range map[string]func() (*history.History, summary.Info){
		"leader": scene.Run, "none": scene.None, "down": scene.Down, "flaps": scene.Flaps, "many faults": scene.ManyFaults, "regions": scene.Regions,
	} {
		h, info := run()
		for _, wrong := range resultstest.Recount(h, info, summary.Of(h, info, nil)) {
			t.Errorf("%s: %s", name, wrong)
		}
	}
}

// And over histories that nobody thought of.
func TestNumbersOfRandomHistories(t *testing.T) {
	kinds := map[results.RecoveryKind]int{}
	for seed := range uint64(60) {
		h, info := randomRun(rand.New(rand.NewPCG(seed, 1)))
		s := summary.Of(h, info, nil)
		for _, wrong := range resultstest.Recount(h, info, s) {
			t.Errorf("seed %d: %s", seed, wrong)
		}
		for _, r := range s.Unavailability.Recoveries {
			kinds[r.Kind]++
		}
	}
	for _, k := range []results.RecoveryKind{results.RecoveredNoOutage, results.RecoveredInFault, results.RecoveredAfterHeal, results.NotRecovered} {
		if kinds[k] == 0 {
			t.Errorf("no history has an injection with the recovery %q: %v", k, kinds)
		}
	}
}

// randomRun makes a run of two clients and three members in which outages of all, of a client, of a
// member and of writes come and go, with injections that have nothing to do with them.
func randomRun(rng *rand.Rand) (*history.History, summary.Info) {
	length := time.Duration(2000+rng.IntN(4000)) * ms
	info := summary.Info{
		Duration: length, ElectionTimeout: 300 * ms, LagBound: 30 * ms,
		Clients: []string{"c1", "c2"}, Nodes: []string{"n1", "n2", "n3"}, Used: []string{"n1", "n2", "n3"},
		Regions: map[string]string{"c1": "a", "c2": "b"},
	}
	h := &history.History{Events: []history.Event{{Kind: history.Phase, Subject: "load", At: 77 * ms}}}
	some := func(most time.Duration) time.Duration { return time.Duration(rng.Int64N(int64(most))) }
	type window struct{ from, to time.Duration }
	var out [4]window // of all, of c1, through n2, of writes
	for i := range out {
		if rng.IntN(2) == 0 {
			out[i].from = some(length)
			out[i].to = out[i].from + some(length)
		}
	}
	for i := range rng.IntN(4) {
		from := some(length)
		to := from + some(length/2)
		injection := map[string]float64{
			"strike": float64(i), "planned_from": from.Seconds(), "planned_to": to.Seconds(),
		}
		h.Events = append(h.Events,
			history.Event{At: 77*ms + from, Kind: history.Injected, Subject: "f", Data: injection})
		if rng.IntN(5) > 0 {
			h.Events = append(h.Events,
				history.Event{At: 77*ms + to, Kind: history.Healed, Subject: "f", Data: injection})
		}
		info.Planned = append(info.Planned, summary.Planned{Fault: "f", From: from, To: to})
	}
	every := time.Duration(5+rng.IntN(40)) * ms
	for due := time.Duration(0); due < length; due += every {
		o := history.Op{Client: fmt.Sprint("c", 1+rng.IntN(2)), Via: fmt.Sprint("n", 1+rng.IntN(3)), Kind: history.Kind(rng.IntN(2)), Key: "k", Due: 77*ms + due, Call: 77*ms + due, Outcome: history.OK}
		o.Return = o.Due + ms + some(20*ms)
		for i, hit := range []bool{true, o.Client == "c1", o.Via == "n2", o.Kind == history.Write} {
			if w := out[i]; hit && o.Return >= 77*ms+w.from && o.Due < 77*ms+w.to {
				if rng.IntN(2) == 0 {
					o.Return = max(o.Return, 77*ms+w.to+some(100*ms)) // waits for the end
				} else {
					o.Outcome, o.Error, o.Return = history.Outcome(2*rng.IntN(2)), "through "+o.Via+": no", o.Due+some(time.Second)
				}
			}
		}
		h.Ops = append(h.Ops, o)
	}
	h.Ops[0].Stage = history.Preload
	slices.SortStableFunc(h.Events, func(a, b history.Event) int { return int(a.At - b.At) })
	return h, info
}

// A lie in any of the numbers is found.
func TestLiesAreFound(t *testing.T) {
	h, info := resultstest.Scene{Ops: 1000, Duration: 30 * time.Second, Seed: 1, Outage: 1300 * ms}.Run()
	for name, lie := range testenv.FewKeys(6, map[string]func(s *results.Summary){
		"the outage is shorter":   func(s *results.Summary) { s.Unavailability.LongestGap -= 3 },
		"the outage is elsewhere": func(s *results.Summary) { s.Unavailability.Gap[0]++; s.Unavailability.Gap[1]++ },
		"it recovered sooner":     func(s *results.Summary) { *s.Unavailability.TTR[0] /= 2 },
		"there was no outage": func(s *results.Summary) {
			s.Unavailability.Recoveries[0].Kind = results.RecoveredNoOutage
			s.Unavailability.TTR[0] = nil
		},
		"an outage is left out": func(s *results.Summary) {
			s.Unavailability.Down = 0
			s.Unavailability.Outages = nil
		},
		"a shorter gap is an outage": func(s *results.Summary) { *s.Unavailability.Usual /= 2 },
		"a client was down for less": func(s *results.Summary) { s.Outages.Clients[0].Down /= 2 },
		"the load ended before":      func(s *results.Summary) { s.Outages.Writes.Lasted = true },
		"one more was acknowledged":  func(s *results.Summary) { s.Ops.OK++ },
		"a write of the preload":     func(s *results.Summary) { s.Stages.Preload.Writes++ },
		"a member has another's outage": func(s *results.Summary) {
			s.Outages.Members[0].Gap, s.Outages.Members[1].Gap = s.Outages.Members[1].Gap, s.Outages.Members[0].Gap
		},
		"a member is missing":             func(s *results.Summary) { s.Outages.Members = s.Outages.Members[1:] },
		"a client has no outage":          func(s *results.Summary) { s.Outages.Clients[0].Length = 20 },
		"reads are writes":                func(s *results.Summary) { s.Outages.Reads, s.Outages.Writes = s.Outages.Writes, s.Outages.Reads },
		"before has the slowest":          func(s *results.Summary) { s.Latency.Before.P99 = s.Latency.During.P99 },
		"during has fewer":                func(s *results.Summary) { s.Latency.During.N-- },
		"more were good":                  func(s *results.Summary) { s.Degradation.WithinSLO.During.WithinSLO++ },
		"a better share was good":         func(s *results.Summary) { s.Degradation.WithinSLO.During.Ratio += 0.01 },
		"less was lost":                   func(s *results.Summary) { *s.Degradation.Lost -= 0.01 },
		"it was degraded for less":        func(s *results.Summary) { *s.Degradation.Degraded -= 1000 },
		"it was degraded later":           func(s *results.Summary) { *s.Degradation.From++ },
		"it was as bad before":            func(s *results.Summary) { *s.Degradation.Lowest = 0.5 },
		"an error came less often":        func(s *results.Summary) { s.Errors[0].N-- },
		"an error came through another":   func(s *results.Summary) { s.Errors[0].Via["n9"]++ },
		"more were acknowledged a second": func(s *results.Summary) { s.Throughput.OK++ },
		"the fault began later":           func(s *results.Summary) { *s.FaultFrom += 0.1 },
	}) {
		s := summary.Of(h, info, nil)
		if wrong := resultstest.Recount(h, info, s); len(wrong) > 0 {
			t.Fatalf("without a lie: %q", wrong)
		}
		lie(&s)
		if len(resultstest.Recount(h, info, s)) == 0 {
			t.Errorf("not found: %s", name)
		}
	}
}

// scenario is a run of three clients, each pinned to a member where pinned, else using all in turn.
type scenario struct {
	length    time.Duration
	from, to  time.Duration // of the fault
	pinned    bool
	every     time.Duration
	answered  func(o *history.Op) (latency time.Duration, ok bool)
	lateUntil time.Duration                                // of operations that hang: when they are answered; 0: never
	again     [2]time.Duration                             // from when to when the second fault lasted, if there was one
	record    func(h *history.History, info *summary.Info) // changes what was recorded
	checks    []check.Result                               // by default, all is well
}

func (sc scenario) run() results.Summary {
	info := summary.Info{
		Args: []string{"etcd", "simple", "uniform", "f"}, Duration: sc.length, ElectionTimeout: time.Second, LagBound: 20 * ms,
		Clients: []string{"c1", "c2", "c3"}, Nodes: []string{"n1", "n2", "n3"}, Used: []string{"n1", "n2", "n3"},
		Planned: []summary.Planned{{Fault: "f", Name: "strike", From: sc.from, To: sc.to}},
	}
	injection := map[string]float64{"strike": 0}
	h := &history.History{Events: []history.Event{
		{Kind: history.Phase, Subject: "load"},
		{At: sc.from, Kind: history.Injected, Subject: "f", Detail: "struck n2", Data: injection},
		{At: sc.to, Kind: history.Healed, Subject: "f", Data: injection},
	}}
	if sc.again[1] > 0 {
		info.Planned = append(info.Planned, summary.Planned{Fault: "f", Name: "strike", From: sc.again[0], To: sc.again[1]})
		injected := history.NewInjected(history.Injection{Number: 1, Fault: "f", Target: "struck n2"})
		h.Events = append(h.Events, injected.When(sc.again[0]), history.NewHealed(1, "f").When(sc.again[1]))
	}
	// interrupted, so that nobody misses what was seen of the faults
	h.Events = append(h.Events, history.NewInterrupted("").When(sc.length), history.NewPhase("drain").When(sc.length))
	i := 0
	for due := time.Duration(0); due < sc.length; due += sc.every {
		o := history.Op{Client: fmt.Sprint("c", 1+i%3), Via: fmt.Sprint("n", 1+i/3%3), Kind: history.Kind(i / 9 % 2), Key: "k", Due: due, Call: due, Outcome: history.OK}
		if i++; sc.pinned {
			o.Via = "n" + o.Client[1:]
		}
		latency, ok := sc.answered(&o)
		if o.Return = due + latency; !ok {
			o.Outcome = history.Failed
			o.Error = "through " + o.Via + ": deadline exceeded"
			o.Return = due + 5*time.Second
			if sc.lateUntil > 0 {
				o.Outcome = history.OK
				o.Error = ""
				o.Return = sc.lateUntil
			}
		}
		h.Ops = append(h.Ops, o)
	}
	for n, client := range info.Clients {
		h.Events = append(h.Events, history.NewDriver(client, (i+2-n)/3, history.Late{}).When(sc.length+5*time.Second))
	}
	h.Events = append(h.Events, history.NewDone(history.Counts{Ops: i}).When(sc.length+6*time.Second))
	if sc.record != nil {
		sc.record(h, &info)
	}
	if sc.checks == nil {
		sc.checks = []check.Result{{Name: "durable", Verdict: check.Valid}, {Name: "linearizable", Verdict: check.Valid}}
	}
	s := summary.Of(h, info, sc.checks)
	s.Notes = append(s.Notes, resultstest.Recount(h, info, s)...)
	return s
}

func partNamed(t *testing.T, parts []results.Part, name string) results.Part {
	t.Helper()
	i := slices.IndexFunc(parts, func(p results.Part) bool { return p.Name == name })
	if i < 0 {
		t.Fatalf("no %s among %+v", name, parts)
	}
	return parts[i]
}

func near(t *testing.T, what string, got, want float64) {
	t.Helper()
	d := got - want
	assert.GreaterOrEqual(t, d, -100.0, "%s: %v, %v", what, got, want)
	assert.LessOrEqual(t, d, 100.0, "%s: %v, %v", what, got, want)
}

func recounted(t *testing.T, s results.Summary) {
	t.Helper()
	for _, n := range s.Notes {
		t.Errorf("recounted: %s", n)
	}
}

// The client pinned to a member that is cut off has nothing acknowledged for 13.28 s; the others are
// served all the time.
func TestOutageOfAPinnedClient(t *testing.T) {
	s := scenario{length: 20 * time.Second, from: 4 * time.Second, to: 14 * time.Second, pinned: true, every: 10 * ms, answered: func(o *history.Op) (time.Duration, bool) {
		return 4 * ms, o.Client != "c2" || o.Due < 4*time.Second || o.Due >= 17280*ms
	}}.run()
	recounted(t, s)
	near(t, "total", s.Unavailability.LongestGap, 20)
	for _, p := range []results.Part{partNamed(t, s.Outages.Clients, "c2"), partNamed(t, s.Outages.Members, "n2")} {
		near(t, p.Name, p.Length, 13280)
		near(t, p.Name+" reads", p.Reads.Length, 13280)
	}
	near(t, "c1", partNamed(t, s.Outages.Clients, "c1").Length, 30)
	near(t, "degraded", *s.Degradation.Degraded, 13760)
	assert.LessOrEqual(t, *s.Unavailability.TTR[0], 20.0)
	assert.Equal(t, results.RecoveredNoOutage, s.Unavailability.Recoveries[0].Kind)
	shows(t, s, "Outage 13.3 s for c2", "recovery: 14.0 ms")
}

// Through n2 nothing is acknowledged for 4.43 s, ending 1.7 s after the heal.
func TestOutageOfAMemberEndsAfterTheHeal(t *testing.T) {
	s := scenario{length: 8 * time.Second, from: 2667 * ms, to: 5333 * ms, every: 5 * ms, answered: func(o *history.Op) (time.Duration, bool) {
		return 60 * ms, o.Via != "n2" || o.Due < 2567*ms || o.Due >= 6973*ms
	}}.run()
	recounted(t, s)
	p := partNamed(t, s.Outages.Members, "n2")
	near(t, "n2", p.Length, 4430)
	near(t, "end", 1e3*p.At[1], 7033)
	u := s.Unavailability
	assert.LessOrEqual(t, u.LongestGap, 70.0, "total")
	assert.LessOrEqual(t, *u.TTR[0], 70.0, "total")
	assert.Equal(t, results.RecoveredNoOutage, u.Recoveries[0].Kind, "total")
	shows(t, s, "No outage", "not answering: n2 4.4")
}

// A leader is paused for 9 s: all stop for 1.6 s, and a third of the operations fails throughout.
func TestDegradationOfAPause(t *testing.T) {
	s := scenario{length: 27 * time.Second, from: 9 * time.Second, to: 18 * time.Second, every: 5 * ms, answered: func(o *history.Op) (time.Duration, bool) {
		paused := o.Due >= 9*time.Second && o.Due < 18*time.Second
		return 4 * ms, !paused || o.Via != "n2" && o.Due >= 10641*ms
	}}.run()
	recounted(t, s)
	near(t, "time to recover", *s.Unavailability.TTR[0], 1641)
	near(t, "degraded", *s.Degradation.Degraded, 9480) // until half a window after the last miss
	near(t, "lost", 1e3**s.Degradation.Lost, 1641+7359/3)
	r := s.Degradation.WithinSLO.During.Ratio
	assert.GreaterOrEqual(t, r, 0.53, "good during")
	assert.LessOrEqual(t, r, 0.56, "good during")
	shows(t, s, "Longest outage 1.65 s", "not answering: n2 9.0")
}

// A full quota: no write for 8.7 s, while reads go on.
func TestOutageOfWrites(t *testing.T) {
	s := scenario{length: 27 * time.Second, from: 9 * time.Second, to: 17700 * ms, every: 5 * ms, answered: func(o *history.Op) (time.Duration, bool) {
		return 4 * ms, o.Kind == history.Read || o.Due < 9*time.Second || o.Due >= 17700*ms
	}}.run()
	recounted(t, s)
	near(t, "writes", s.Outages.Writes.Length, 8700)
	near(t, "reads", s.Outages.Reads.Length, 50)
	shows(t, s, "Outage 8.6", " s for writes")
}

// Reads that are away at another time do not come back from the outage of writes.
func TestOutagesOfWritesAndThenOfReads(t *testing.T) {
	s := scenario{length: 40 * time.Second, from: 9 * time.Second, to: 30 * time.Second, every: 5 * ms, answered: func(o *history.Op) (time.Duration, bool) {
		writes := o.Due >= 9*time.Second && o.Due < 18*time.Second
		reads := o.Due >= 22*time.Second && o.Due < 29*time.Second
		return 4 * ms, !(writes && o.Kind == history.Write || reads && o.Kind == history.Read)
	}}.run()
	recounted(t, s)
	shows(t, s, "Outage 9.0", " s for writes", "outage: 7.00 s, reads, from 22.0 s")
}

func TestSeveralOutagesOfWrites(t *testing.T) {
	s := scenario{length: 40 * time.Second, from: 9 * time.Second, to: 30 * time.Second, every: 5 * ms, answered: func(o *history.Op) (time.Duration, bool) {
		away := o.Due >= 9*time.Second && o.Due < 18*time.Second || o.Due >= 22*time.Second && o.Due < 29*time.Second
		return 4 * ms, !away || o.Kind == history.Read
	}}.run()
	recounted(t, s)
	shows(t, s, "Outage 9.0", " s for writes", "outage: 7.0")
}

// Nearly half of the operations are answered: chance decides how many outages that makes, and their length.
func TestHalfServed(t *testing.T) {
	rng := rand.New(rand.NewPCG(1, 2))
	s := scenario{length: 30 * time.Second, from: 10 * time.Second, to: 20 * time.Second, every: 5 * ms, answered: func(o *history.Op) (time.Duration, bool) {
		return 4 * ms, o.Due < 10*time.Second || o.Due >= 20*time.Second || rng.Float64() < 0.46
	}}.run()
	recounted(t, s)
	shows(t, s, "Outage ")
}

// Operations that hang as the load ends are answered 3.99 s later: the gap ends where the load does.
func TestGapsEndWithTheLoad(t *testing.T) {
	s := scenario{length: 28 * time.Second, from: 2 * time.Second, to: 16 * time.Second, every: 10 * ms, lateUntil: 31990 * ms, answered: func(o *history.Op) (time.Duration, bool) {
		return 4 * ms, o.Due < 27990*ms
	}}.run()
	recounted(t, s)
	g := s.Unavailability
	assert.LessOrEqual(t, g.LongestGap, 30.0)
	assert.LessOrEqual(t, g.Gap[1], 28.0)
	assert.LessOrEqual(t, *g.TTR[0], 30.0)
	assert.Equal(t, results.RecoveredNoOutage, g.Recoveries[0].Kind)
	shows(t, s, "outage: none, longest gap 10")
}

// Three of five members are dead for 10 s: service comes back only 1.43 s after they are started again. The
// time to recover counts from when they were killed.
func TestRecoveryAfterTheHeal(t *testing.T) {
	s := scenario{length: 30 * time.Second, from: 10 * time.Second, to: 20 * time.Second, every: 10 * ms, answered: func(o *history.Op) (time.Duration, bool) {
		return 4 * ms, o.Due < 10*time.Second || o.Due >= 21426*ms
	}}.run()
	recounted(t, s)
	u := s.Unavailability
	require.NotNil(t, u.TTR[0])
	require.False(t, u.Censored[0], "%+v", u)
	require.Equal(t, results.RecoveredAfterHeal, u.Recoveries[0].Kind)
	near(t, "time to recover", *u.TTR[0], 11430)
	near(t, "after the heal", *u.Recoveries[0].AfterHeal, 1430)
	shows(t, s, "Longest outage 11.4 s", "recovery: 11.4 s, only after the heal")
}

// An operation that was due just before the fault and waits through it is one of "during".
func TestBeforeIsNotTheWorstPhase(t *testing.T) {
	s := scenario{length: 30 * time.Second, from: 10 * time.Second, to: 20 * time.Second, every: 10 * ms, answered: func(o *history.Op) (time.Duration, bool) {
		if o.Due >= 9900*ms && o.Due < 14*time.Second {
			return 14*time.Second + 4*ms - o.Due, true
		}
		return 50 * ms, true
	}}.run()
	recounted(t, s)
	if s.Latency.Before.Max > 51 {
		t.Errorf("before: %+v", s.Latency.Before)
	}
	near(t, "the slowest of during", s.Latency.During.Max, 4104)
}

// A busy machine gets one warning, and so does a generator whose lag is what is measured. An inconclusive run has the
// lag as its reason instead, with a remedy.
func TestOverloadIsStatedOnce(t *testing.T) {
	h, info := resultstest.Scene{Ops: 1000, Duration: 30 * time.Second, Seed: 1, Outage: 1300 * ms}.Run()
	expect := func(when string, counts map[string]int) {
		t.Helper()
		rows := fmt.Sprint(scorecard.Of(summary.Of(h, info, nil)).Rows)
		for text, want := range counts {
			if got := strings.Count(rows, text); got != want {
				t.Errorf("%s: got %q %d times, want %d: %s", when, text, got, want, rows)
			}
		}
	}
	expect("on a quiet machine", map[string]int{"busy": 0, "generator": 0, "remedy": 0})
	for i := range h.Events {
		if h.Events[i].Kind == history.Noise {
			h.Events[i].Data["busy_pct"] = 98
		}
	}
	for i := range h.Ops {
		h.Ops[i].Call += min(12*ms, h.Ops[i].Return-h.Ops[i].Call)
	}
	expect("on a busy machine", map[string]int{
		"disturbed": 1, "the CPUs were busy 98 % of the time": 1, "generator": 1, "lagged: 12": 1, "remedy": 0,
	})
	info.LagBound = ms
	expect("beyond the bound", map[string]int{"generator": 1, "remedy": 1})
}
