package whole

import (
	"cmp"
	"fmt"
	"maps"
	"math"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/reckon-bench/reckon/reckon/check"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/machine/testenv"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/judge/measure"
	"github.com/reckon-bench/reckon/results/judge/summary"
)

// The law: adding a harmless fault to a record, or a selector that selects every operation to a limit, never turns a
// miss into a pass. A harmless fault is a cut of 100 ms that changes no operation. The law is tested for every row of
// the table of measures, on the runs in law_miss_runs_test.go and on those that fail the measures' controls.

func TestAMissStaysAMiss(t *testing.T) {
	tried := map[string]int{}
	exempted := map[string]int{}
	runs := runsWithMisses()
	for _, name := range slices.Sorted(maps.Keys(runs)) {
		t.Run(name, func(t *testing.T) {
			run := newMissingRun(runs[name].read(t))
			for _, miss := range run.misses {
				tried[miss.Measure.Name]++
			}
			run.trySelectors(t)
			for _, cuts := range run.harmlessCuts() {
				run.tryCuts(t, cuts, exempted)
			}
		})
	}
	t.Logf("exempted: %v", exempted)
	if testing.Short() || t.Failed() {
		return
	}
	for _, m := range measure.All() {
		if tried[m.Name] == 0 {
			t.Errorf("got no run that misses a limit on %s, want one", m.Called())
		}
	}
	for _, e := range missExemptions {
		if exempted[e.reason] == 0 {
			t.Errorf("got no case of the exemption %q, want one, or no such exemption", e.reason)
		}
	}
}

// A missingRun is a record with a limit that it misses for each measure that has one.
type missingRun struct {
	h       *history.History
	info    summary.Info
	checks  []check.Result
	summary results.Summary
	outcome measure.Outcome
	misses  []measure.Threshold
}

func newMissingRun(h *history.History, info summary.Info, checks []check.Result) *missingRun {
	r := &missingRun{h: h, info: info, checks: checks, summary: summary.Of(h, info, checks)}
	r.outcome = measure.From(r.summary)
	for _, m := range measure.All() {
		if miss, found := clearMiss(m, r.outcome); found {
			r.misses = append(r.misses, miss)
		}
	}
	return r
}

// missMargin is by how much a limit is missed, as a share of the measure's value or of the operations that failed.
const missMargin = 0.15

// clearMiss returns the loosest limit that the run misses by the margin. Rules other than the measure's value may
// decide a threshold, so it searches for the limit.
func clearMiss(m measure.Measure, o measure.Outcome) (_ measure.Threshold, found bool) {
	limitAt := func(slack float64) measure.Threshold {
		t := measure.Threshold{Measure: m, Below: !m.Higher, Limit: slack}
		if m.Higher && m.Unit == "%" {
			t.Limit = 100 - slack
		} else if m.Higher {
			t.Limit = 1 / slack
		}
		return t
	}
	misses := func(slack float64) bool {
		verdict, _ := limitAt(slack).Apply(o, time.Second)
		return verdict == check.Invalid
	}
	tight := 1e-4
	loose := 1e5
	if m.Unit == "%" {
		loose = 100
	}
	if !misses(tight) {
		return measure.Threshold{}, false
	}
	for loose > 1.01*tight {
		if middle := math.Sqrt(tight * loose); misses(middle) {
			tight = middle
		} else {
			loose = middle
		}
	}
	miss := limitAt((1 - missMargin) * tight)
	if m.IsThroughput() { // the answers in flight at the edges of a fault may count on either side
		miss.Limit += 0.05 * o.Throughput.Offered
	}
	return miss, true
}

// trySelectors tries each miss with the selectors of the worst slice, and of slices that have every operation.
func (r *missingRun) trySelectors(t *testing.T) {
	selectors := []string{"{client=*}", "{kind=*}", "{node=*}", "{region=*}", "{client=*,kind=*}"}
	for _, s := range r.summary.Slices {
		if s.Answers.All != nil && s.Answers.All.Sent == r.summary.Answers.All.Sent {
			selectors = append(selectors, measure.SelectorOf(s).String())
		}
	}
	for _, miss := range r.misses {
		for _, selector := range selectors {
			sliced, err := measure.Find(miss.Measure.Called() + selector)
			if err != nil { // it takes no such selector
				continue
			}
			limit := miss
			limit.Measure = sliced
			if verdict, got := limit.Apply(r.outcome, time.Second); verdict == check.Valid {
				_, want := miss.Apply(r.outcome, time.Second)
				t.Errorf("with %s: got a pass (%s), want a miss (%s)", selector, got, want)
			}
		}
	}
}

// harmlessCuts are the cuts of one further entry of a timeline.
type harmlessCuts struct {
	name  string
	times []float64 // in seconds of the load
	// onNode cuts the slowest node to rejoin off from the leader. Otherwise the cuts are between two followers.
	onNode bool
}

const (
	harmlessLength = 100 * time.Millisecond
	harmlessEntry  = 99  // no timeline has that many
	flapInterval   = 0.7 // seconds
)

// harmlessCuts returns the ways to add a fault to the run.
func (r *missingRun) harmlessCuts() []harmlessCuts {
	s := r.summary
	if len(r.info.Nodes) < 3 {
		return nil
	}
	from := *cmp.Or(s.FaultFrom, new(s.LoadEnd/3))
	heal := *cmp.Or(s.FaultTo, new(s.LoadEnd/2))
	if injected := s.Injected(); len(injected) > 0 {
		heal = *cmp.Or(s.Injections[injected[0]].Healed, &s.LoadEnd)
	}
	var flaps []float64
	for at := heal + 0.15; at < s.LoadEnd-0.2; at += flapInterval {
		flaps = append(flaps, at)
	}
	all := []harmlessCuts{
		{name: "early", times: []float64{0.5}},
		{name: "just before the fault", times: []float64{from - 0.15}},
		{name: "in the outage", times: []float64{from + 0.2}},
		{name: "later in the outage", times: []float64{from + 0.9}},
		{name: "just after the heal", times: []float64{heal + 0.15}},
		{name: "in the recovery", times: []float64{heal + 2}},
		{name: "late", times: []float64{s.LoadEnd - 0.5}},
		{name: "flapping", times: flaps},
		{name: "flapping on the node", times: flaps, onNode: true},
	}
	return slices.DeleteFunc(all, func(c harmlessCuts) bool {
		return len(c.times) == 0 || c.times[0] < 0 || c.times[0] > s.LoadEnd-0.2
	})
}

func (r *missingRun) tryCuts(t *testing.T, cuts harmlessCuts, exempted map[string]int) {
	with := measure.From(r.summariseWith(cuts))
	for _, miss := range r.misses {
		verdict, got := miss.Apply(with, time.Second)
		if verdict != check.Valid {
			continue
		}
		c := passCase{miss, r, cuts, with}
		if i := slices.IndexFunc(missExemptions, func(e missExemption) bool { return e.covers(c) }); i >= 0 {
			exempted[missExemptions[i].reason]++
			continue
		}
		_, want := miss.Apply(r.outcome, time.Second)
		t.Errorf("with a cut %s: got a pass (%s), want a miss (%s)", cuts.name, got, want)
	}
}

// summariseWith returns the summary of the record with the cuts.
func (r *missingRun) summariseWith(cuts harmlessCuts) results.Summary {
	h := *r.h
	info := r.info
	h.Events = slices.Clone(h.Events)
	info.Planned = slices.Clone(info.Planned)
	start, _ := h.PhaseStart("load")
	for _, second := range cuts.times {
		n := len(info.Planned)
		from := time.Duration(second * float64(time.Second))
		to := from + harmlessLength
		planned := summary.Planned{Fault: "cut", From: from, To: to, Entry: harmlessEntry, Queue: "cut"}
		info.Planned = append(info.Planned, planned)
		path := r.harmlessPath(second, cuts.onNode)
		injection := history.Injection{Number: n, Fault: "cut", PlannedFrom: from, PlannedTo: to, Tries: 1}
		h.Events = append(h.Events,
			history.NewDegraded(n, path, "cut").When(start+from), history.NewInjected(injection).When(start+from),
			history.NewRestored(n, path, "cut").When(start+to), history.NewHealed(n, "cut").When(start+to))
	}
	slices.SortStableFunc(h.Events, func(a, b history.Event) int { return cmp.Compare(a.At, b.At) })
	return summary.Of(&h, info, r.checks)
}

func (r *missingRun) harmlessPath(second float64, onNode bool) []history.Layer {
	leader := r.summary.Leaders.At(second)
	ends := slices.DeleteFunc(slices.Clone(r.info.Nodes), func(n string) bool { return n == leader })
	if j := r.summary.Rejoin; onNode && j != nil && slices.Contains(ends, j.Node) && leader != "" {
		ends = []string{leader, j.Node}
	}
	return []history.Layer{{From: ends[0], To: ends[1], Cut: true}, {From: ends[1], To: ends[0], Cut: true}}
}

// runsWithMisses returns the runs by name.
func runsWithMisses() map[string]*record {
	all := map[string]*record{}
	for _, line := range testenv.Few(2, missingLines) {
		all[line] = simulatedLine(line)
	}
	if testing.Short() {
		return all
	}
	for _, c := range controls {
		for i, r := range c.worse {
			if !slices.Contains(slices.Collect(maps.Values(all)), r) {
				all[fmt.Sprintf("worse run %d of %s", i+1, c.threshold)] = r
			}
		}
	}
	return all
}

// simulatedLine is simulated for a line that may end in a timeline.
func simulatedLine(line string) *record {
	line, faults, isTimeline := strings.Cut(line, " faults=")
	w := strings.Fields(line)
	usual := []string{"duration=18s", "rate=40"}
	if strings.Contains(w[2], "uniform") {
		usual = append(usual, "max-key=20")
	}
	w = slices.Concat(w[:4], usual, w[4:])
	if isTimeline {
		w = append(w, "faults="+faults)
	}
	return simulatedWith(w)
}
