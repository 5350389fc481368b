package simulate

import (
	"cmp"
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/machine/testenv"
	"github.com/reckon-bench/reckon/reckon/plan"
	"github.com/reckon-bench/reckon/reckon/plan/preview"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/judge/measure"
	"github.com/reckon-bench/reckon/results/resultstest"
)

// An ordinaryLine is a command line such as users type, with what follows from it for a correct etcd.
type ordinaryLine struct {
	args  string
	flags []string // as "name=value"
	// undisturbed is true if the links lose nothing, and the faults take at most one follower that nobody depends on.
	// That rules out an outage only if each client sends several operations per second, as in the lines drawn here.
	// Many slow clients take the nodes in step, so that all operations of two seconds can go to the lost follower.
	undisturbed bool
	// noMajority is when the faults leave no majority, in seconds since the load started.
	noMajority [][2]float64
	// calm is true if no fault hits a node or a link, and the links have neither loss nor a rate limit.
	calm bool
	// writesPerLink is how many writes per second a link can carry, or 0 without a rate limit.
	writesPerLink float64
}

func (l ordinaryLine) String() string {
	return "reckon simulate " + l.args + " '--" + strings.Join(l.flags, "' '--") + "'"
}

// isValid reports whether the line can be planned. A single node has no follower, for example.
func (l ordinaryLine) isValid() bool {
	w := strings.Fields(l.args)
	given := plan.Flags{}
	for _, f := range l.flags {
		name, value, _ := strings.Cut(f, "=")
		given[name] = []string{value}
	}
	_, err := plan.Simulated(plan.Args{System: w[0], Topology: w[1], Workload: w[2], Fault: w[3]}, given)
	return err == nil
}

func pick[T any](rng *rand.Rand, from ...T) T { return from[rng.IntN(len(from))] }

// drawLine draws a line with up to two faults, each at the start, in the middle or at the end of the load.
func drawLine(rng *rand.Rand) (l ordinaryLine) {
	const duration = 15
	nodes := 1 + rng.IntN(7)
	loss := pick(rng, 0, 0, 0, 1)
	warmup := pick(rng, 0, 0, 0, 2)
	balance := pick(rng, "balanced", "balanced", "pinned")
	l.flags = []string{
		fmt.Sprint("number-nodes=", nodes), fmt.Sprint("link-loss=", loss), "balance=" + balance,
		fmt.Sprintf("link-latency=%dms", pick(rng, 0, 20, 150, rng.IntN(151))), fmt.Sprint("rate=", pick(rng, 20, 50)),
		fmt.Sprintf("duration=%ds", duration), fmt.Sprintf("warmup=%ds", warmup),
	}
	followers := []string{"kill-n target=follower", "pause target=follower", "isolate target=follower"}
	majorities := []string{"restart-all", fmt.Sprint("kill-n kill-n=", (nodes+1)/2)}
	others := []string{"leader", "pause", "isolate", "partial-partition", "slow-link latency=300ms"}
	var entries []string
	l.undisturbed = loss == 0
	for i := range pick(rng, 0, 1, 1, 1, 2, 2) {
		fault := pick(rng, pick(rng, followers, majorities, others)...)
		at := pick(rng, 0, 3+4*rng.Float64(), duration-0.1-2*rng.Float64())
		length := min(pick(rng, 1.0, 6, duration), duration-at-pick(rng, 0, 0, 0.05))
		at = math.Floor(100*at) / 100
		length = math.Floor(100*length) / 100
		entries = append(entries, fmt.Sprintf("%s at=%vs for=%vs", fault, at, length))
		dispensable := i == 0 && slices.Contains(followers, fault) && nodes >= 3 && balance != "pinned"
		l.undisturbed = l.undisturbed && dispensable
		if from := at + float64(warmup); slices.Contains(majorities, fault) {
			l.noMajority = append(l.noMajority, [2]float64{from, from + length})
		}
	}
	l.args = "etcd " + pick(rng, "simple", "wan") + " uniform none"
	l.calm = loss == 0 && entries == nil
	switch pick(rng, "", "", "", "rate limit", "payload", "spike", "lock", "staged loss") {
	case "rate limit":
		kbit := pick(rng, 300, 1000)
		payload := pick(rng, 1000, 3000)
		l.flags = append(l.flags, fmt.Sprintf("link-rate=%dkbit", kbit), fmt.Sprint("payload-size=", payload),
			"write-ratio=1", "max-key=4")
		l.undisturbed = false
		l.calm = false
		l.writesPerLink = 1000 * float64(kbit) / float64(8*payload)
	case "payload":
		l.flags = append(l.flags, fmt.Sprint("payload-size=", pick(rng, 100, 2000)))
	case "spike":
		entries = append(entries, fmt.Sprintf("load-spike at=%ds for=3s spike-rate=80", pick(rng, 0, 5, duration-3)))
	case "staged loss":
		for _, at := range []int{3, 7} {
			entries = append(entries, fmt.Sprintf("shape target=n1 loss=%d at=%ds for=4s", pick(rng, 1, 30, 80), at))
		}
		l.undisturbed = false
		l.calm = false
	case "lock":
		l.flags = slices.DeleteFunc(l.flags, func(f string) bool { return strings.HasPrefix(f, "rate=") })
		l.args = strings.Replace(l.args, "uniform", "lock", 1)
		l.undisturbed = false
	}
	if rng.IntN(3) == 0 {
		l.flags = append(l.flags, fmt.Sprint("leader=n", 1+rng.IntN(nodes)))
	}
	if balance == "pinned" && strings.Contains(l.args, "simple") {
		l.flags = append(l.flags, fmt.Sprint("number-clients=", 1+rng.IntN(3)))
	}
	if entries != nil {
		l.args = strings.Replace(l.args, "none", "timeline", 1)
		l.flags = append(l.flags, "faults="+strings.Join(entries, "; "))
	}
	return l
}

// TestNumbersOfOrdinaryRuns checks what must hold wherever the faults fall.
func TestNumbersOfOrdinaryRuns(t *testing.T) {
	if testing.Short() {
		t.Skip("make test-real runs it")
	}
	runs := testenv.Scaled(100, 5000)
	var heldUp, undisturbed, withoutMajority, calm, limited atomic.Int32
	t.Run("runs", func(t *testing.T) {
		for seed := range runs {
			t.Run(fmt.Sprint(seed), func(t *testing.T) {
				t.Parallel()
				rng := rand.New(rand.NewPCG(uint64(seed), 0))
				l := drawLine(rng)
				for tries := 0; !l.isValid() && tries < 100; tries++ {
					l = drawLine(rng)
				}
				h, info, s := simulated(t, l.args, seed, l.flags...)
				t.Logf("%v --seed %d\n%s", l, seed, s.Answer)
				if checkNumbers(t, h, s) > 0 {
					heldUp.Add(1)
				}
				if l.undisturbed {
					undisturbed.Add(1)
					checkNoOutage(t, s)
				}
				withoutMajority.Add(checkLostMajority(t, s, l.noMajority))
				checkRoundTrips(t, h, info, s)
				checkDeadNodes(t, h, info, s)
				if l.calm {
					calm.Add(1)
					checkCalm(t, s)
				}
				if l.writesPerLink > 0 {
					limited.Add(1)
					checkCapacity(t, info, s, l.writesPerLink)
				}
				checkTraffic(t, h, info)
				checkHeadline(t, s)
				checkSlices(t, h, info, s)
				if seed%5 == 0 && s.Warmup == 0 { // the recount is slow, and knows no warm-up
					for _, w := range resultstest.Recount(h, info, s) {
						t.Error(w)
					}
				}
			})
		}
	})
	counts := []int32{heldUp.Load(), undisturbed.Load(), withoutMajority.Load(), calm.Load(), limited.Load()}
	if want := int32(runs / 20); slices.Min(counts) < want {
		t.Errorf("runs that ended in an outage, were undisturbed, lost the majority, were calm, had a rate limit: "+
			"got %v, want %d each", counts, want)
	}
}

// An opCount bounds the answered operations of a phase. Those in flight at the end may count either way if only a node,
// the reads or the writes were down then.
type opCount struct {
	sent, atLeast, atMost int
	slowest               time.Duration // of those that may count as answered
}

// checkNumbers recomputes the answered operations of each phase, and compares them with the errors, the latencies and
// the throughput. It returns how many acknowledged operations an outage held up when the load ended.
func checkNumbers(t *testing.T, h *history.History, s results.Summary) (heldUp int) {
	t.Helper()
	start, _ := h.PhaseStart("load")
	second := func(at time.Duration) float64 { return float64(at-start) / 1e9 }
	total := s.Unavailability.Total()
	down := map[string]bool{}
	nobodyDown := !total.DownAtEnd(s.LoadEnd)
	for _, p := range slices.Concat(s.Outages.Clients, s.Outages.Members) {
		down[p.Name] = p.DownAtEnd(s.LoadEnd) || total.DownAtEnd(s.LoadEnd)
		nobodyDown = nobodyDown && !down[p.Name] && !p.Reads.DownAtEnd(s.LoadEnd) && !p.Writes.DownAtEnd(s.LoadEnd)
	}
	nobodyDown = nobodyDown && !s.Outages.Reads.DownAtEnd(s.LoadEnd) && !s.Outages.Writes.DownAtEnd(s.LoadEnd) &&
		results.Overlap([2]float64{s.LoadEnd - 0.001, s.LoadEnd}, s.Outages.NoMajority...) == 0
	var counts [3]opCount
	for _, o := range h.Ops {
		if o.Stage != history.Load || second(o.Due) < s.Warmup {
			continue
		}
		c := &counts[1]
		if s.FaultFrom == nil || second(o.Return) < *s.FaultFrom {
			c = &counts[0]
		} else if second(o.Due) > *s.FaultTo {
			c = &counts[2]
		}
		c.sent++
		switch late := second(o.Return) > s.LoadEnd; {
		case o.Outcome != history.OK:
		case late && (down[o.Client] || down[o.Via]):
			heldUp++
		case late && !nobodyDown:
			c.atMost = c.atMost + 1
			c.slowest = max(c.slowest, o.Return-o.Due)
		default:
			c.atLeast = c.atLeast + 1
			c.atMost = c.atMost + 1
			c.slowest = max(c.slowest, o.Return-o.Due)
		}
	}
	answers := []*results.AnswerStats{s.Answers.Before, s.Answers.During, s.Answers.After}
	latencies := []*results.Quantiles{s.Latency.Before, s.Latency.During, s.Latency.After}
	for i, want := range counts {
		a := cmp.Or(answers[i], &results.AnswerStats{})
		q := cmp.Or(latencies[i], &results.Quantiles{})
		assert.Equal(t, want.sent, a.Sent, "phase %d", i)
		assert.Equal(t, a.Sent, q.N+a.Unanswered, "phase %d", i)
		assert.GreaterOrEqual(t, q.N, want.atLeast, "phase %d", i)
		assert.LessOrEqual(t, q.N, want.atMost, "phase %d", i)
		if q.Max > 1e3*want.slowest.Seconds()+0.001 {
			t.Errorf("phase %d: got a latency of %v ms, want at most %v", i, q.Max, want.slowest)
		}
	}
	checkThroughput(t, h, s)
	return heldUp
}

// checkThroughput expects that the load counts at least the operations that were sent and acknowledged within it, and at
// most those acknowledged after the warm-up. Its phases count the same, and perhaps some that the first fault lost.
func checkThroughput(t *testing.T, h *history.History, s results.Summary) {
	t.Helper()
	start, _ := h.PhaseStart("load")
	var atLeast, atMost, caught, withinFault float64
	for _, o := range h.Ops {
		due := (o.Due - start).Seconds()
		returned := (o.Return - start).Seconds()
		if o.Stage == history.Load && s.FaultFrom != nil && due < *s.FaultFrom && *s.FaultFrom <= returned {
			caught++
		}
		if o.Stage == history.Load && o.Outcome == history.OK && returned >= s.Warmup {
			if atMost++; due >= s.Warmup && returned < s.LoadEnd {
				atLeast++
				if s.FaultFrom != nil && due > *s.FaultFrom && returned < *s.FaultTo {
					withinFault++
				}
			}
		}
	}
	edges := []float64{s.Warmup, s.LoadEnd, s.LoadEnd, s.LoadEnd}
	if s.FaultFrom != nil {
		edges[1], edges[2] = min(*s.FaultFrom, s.LoadEnd), min(*s.FaultTo, s.LoadEnd)
	}
	whole := s.Throughput.OK * (s.LoadEnd - s.Warmup)
	byPhase := 0.0
	unrated := 0.0
	for i, rate := range []*float64{s.Throughput.Before, s.Throughput.During, s.Throughput.After} {
		if rate != nil {
			byPhase += *rate * (edges[i+1] - edges[i])
		} else if length := edges[i+1] - edges[i]; 0 < length && length < 0.04 { // too short for a rate
			for _, o := range h.In(history.Load) {
				if (o.Due-start).Seconds() <= edges[i+1] && (o.Return-start).Seconds() >= edges[i] {
					unrated++
				}
			}
		}
	}
	whole, byPhase = math.Round(whole), math.Round(byPhase)
	assert.GreaterOrEqual(t, whole, atLeast)
	assert.LessOrEqual(t, whole, atMost)
	if during := s.Throughput.During; during != nil && math.Round(*during*(edges[2]-edges[1])) < withinFault {
		t.Errorf("got %v ops/s during the fault, but %v were sent and acknowledged in it", *during, withinFault)
	}
	assert.GreaterOrEqual(t, byPhase, whole-unrated, "want %v and at most %v more", whole, caught)
	assert.LessOrEqual(t, byPhase, whole+caught, "want %v and at most %v more", whole, caught)
}

// checkNoOutage expects that no client had an outage. Without a fault, no node had one either.
func checkNoOutage(t *testing.T, s results.Summary) {
	t.Helper()
	for _, d := range s.Findings.Outages {
		assert.NotNil(t, s.FaultFrom, "d.Of %q, d.Kind %s, d.From %v, d.Length %v", d.Of, d.Kind, d.From, d.Length)
		assert.False(t, d.Scope != results.OfMember && !d.Possibly,
			"got an outage of %q %s from %v s for %v ms, want none", d.Of, d.Kind, d.From, d.Length)
	}
	if got := mustFind(t, "errors").Read(measure.From(s)).Value; s.FaultFrom == nil && got > 0 {
		t.Errorf("got %v %% errors without a fault, want none", got)
	}
}

func mustFind(t *testing.T, name string) measure.Measure {
	t.Helper()
	m, err := measure.Find(name)
	require.NoError(t, err)
	return m
}

// checkLostMajority expects an outage of all clients in each span of two seconds or more, and returns their number.
func checkLostMajority(t *testing.T, s results.Summary, spans [][2]float64) (checked int32) {
	t.Helper()
	if s.Verdict == results.StatusInconclusive { // one fault took the other's target
		return 0
	}
	for _, at := range spans {
		// A fault kills only nodes that run, so those that an earlier one has killed return on time.
		for _, k := range s.Injections {
			if k.Action != nil && k.Action.Kind == results.Killed && k.Planned[0] <= at[0] && at[0] < k.Planned[1] {
				at[1] = min(at[1], k.Planned[1])
			}
		}
		if at[1]-at[0] < 2 {
			continue
		}
		checked++
		total := s.Unavailability.Total()
		down := results.Overlap(at, total.Outages...)
		// Overload before the fault raises the minimum length of an outage. A gap just below that is only unclear.
		const firstOperation = 100 // ms until one is due, at most
		if total.Usual != nil && 1e3*(at[1]-at[0]) < *total.Usual+firstOperation {
			down = max(down, results.Overlap(at, s.Outages.Unclear...))
		}
		if down < 1e3*(at[1]-at[0]-1) {
			t.Errorf("without a majority from %v to %v s, got %v ms of outage, want all but a second",
				at[0], at[1], down)
		}
	}
	return checked
}

func TestKillOfAllNodesSparesThoseThatAreDead(t *testing.T) {
	const faults = "leader target=n1,n2 at=5s for=%s; leader target=all at=8s for=15s"
	for length, until := range map[string]float64{"5s": 10, "18s": 23} {
		timeline := fmt.Sprintf(faults, length)
		p, err := plan.Simulated(plan.Args{System: "etcd", Topology: "simple", Workload: "uniform", Fault: "timeline"},
			plan.Flags{"faults": {timeline}, "duration": {"30s"}})
		require.NoError(t, err)
		got := strings.Join(preview.Warnings(p), " ")
		warns := until < 23
		assert.Equal(t, warns, got != "", "%s: want one about n1 and n2: %v", timeline, warns)
		assert.Equal(t, warns, strings.Contains(got, "does not affect n1, n2"),
			"%s: want one about n1 and n2: %v", timeline, warns)
		h, _, s := simulated(t, "etcd simple uniform timeline", 1, "faults="+timeline, "duration=30s", "rate=20")
		checkNumbers(t, h, s)
		if checkLostMajority(t, s, [][2]float64{{5, until}, {8, 23}}) != 2 {
			t.Errorf("%s: the outage was not checked: %s", timeline, s.Answer)
		}
	}
}
