package measure

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/reckon-bench/reckon/reckon/check"
	"github.com/reckon-bench/reckon/results"
)

// Selector returns the slice that the measure is restricted to. That of "p99 reads" has a kind.
func (m Measure) Selector() Selector {
	s := m.selector
	if m.selects != nil {
		s.Kind = cmp.Or(s.Kind, m.selects.kind)
	}
	return s
}

// Whole returns the measure without its selector.
func (m Measure) Whole() Measure {
	if m.whole != nil {
		return *m.whole
	}
	if kind := m.Selector().Kind; kind != "" {
		m, _ = Find(strings.TrimSuffix(m.Called(), " "+kind+"s")) // every latency of a kind has one
	}
	return m
}

// opsMeasures names the measures that take every selector.
const opsMeasures = "latencies, throughput, goodput, unanswered, missed SLO and good"

// Select returns the measure of a slice. Its value is computed by the measure's own code, from the slice's numbers.
func (m Measure) Select(s Selector) (Measure, error) {
	if m.selects == nil {
		return m, fmt.Errorf("%s is not measured by region, client, node, kind or fault; outage, %s are",
			m.Called(), opsMeasures)
	}
	own := m.Selector()
	whole := m.Whole()
	if (own.Kind != "" && s.Kind != "") || (own.Label != "" && s.Label != "") {
		return m, fmt.Errorf("%s is already of one slice, so it cannot be divided further", m.Called())
	}
	s = Selector{cmp.Or(s.Label, own.Label), cmp.Or(s.Name, own.Name), cmp.Or(s.Kind, own.Kind)}
	if m.ofListed && !slices.Contains([]results.SliceLabel{"", results.ByRegion, results.ByClient}, s.Label) {
		return m, fmt.Errorf("%s is measured by region, client and kind; for nodes use member outage, and for faults ttr",
			m.Called())
	}
	if s.Label == results.ByFault {
		if err := m.checkFaultSelector(s); err != nil {
			return m, err
		}
	}
	if s.Label == "" {
		if same, err := Find(whole.Called() + " " + s.Kind + "s"); err == nil { // p99{kind=read} is p99 reads
			return same, nil
		}
	}
	return whole.forSlice(s), nil
}

// forSlice returns the measure of a slice, for a measure of the whole load.
func (m Measure) forSlice(s Selector) Measure {
	whole := m
	phase := m.selects.phase.name
	withSelector := func(name string) string { return strings.TrimSuffix(name, phase) + s.String() + phase }
	m.Name, m.Short, m.Label = withSelector(m.Name), withSelector(m.Called()), m.Label+" "+s.String()
	m.Printed += " " + s.String()
	m.selector, m.whole, m.Compared = s, &whole, false
	m.of = func(o Outcome) (float64, int) {
		if worst, ok := m.worstSlice(o); ok {
			return whole.of(worst)
		}
		return math.NaN(), 0
	}
	if whole.atMost != nil {
		m.atMost = func(o Outcome) float64 {
			most, _ := m.of(o)
			for _, slice := range m.slicesOf(o) {
				most = max(most, whole.atMost(slice))
			}
			return most
		}
	}
	return m
}

// slicesOf returns the outcome of each slice that the measure selects. * skips those in which nothing was due, except
// injections: a threshold says nothing about such a fault.
func (m Measure) slicesOf(o Outcome) (all []Outcome) {
	for i := range o.Slices {
		s := &o.Slices[i]
		isSkipped := m.selector.IsWorst() && s.Label != results.ByFault && in(m.selects.phase, s.Answers) == nil
		if m.selector.Matches(s) && !isSkipped {
			all = append(all, o.narrowedTo(s))
		}
	}
	return all
}

// worstSlice returns the outcome that the measure's value is read from. ok is false if the run has no such slice.
func (m Measure) worstSlice(o Outcome) (worst Outcome, ok bool) {
	if m.whole == nil {
		return o, true
	}
	all := m.slicesOf(o)
	if len(all) == 0 {
		return Outcome{}, false
	}
	return slices.MaxFunc(all, func(a, b Outcome) int { return cmp.Compare(m.badness(a), m.badness(b)) }), true
}

// badness orders the outcomes of slices. One with too few operations may be the worst, unless another is unbounded.
func (m Measure) badness(slice Outcome) float64 {
	switch v, few := m.whole.of(slice); {
	case few > 0:
		return math.MaxFloat64
	case m.Higher:
		return -v
	default:
		return v
	}
}

// narrowedTo returns the outcome with the numbers and the outages of a slice in place of those of the whole load.
func (o Outcome) narrowedTo(s *results.Slice) Outcome {
	l := s.Latency
	a := s.Answers
	o.slice = s
	o.Throughput = s.Throughput
	o.Latency = results.Latency{All: l.All, Before: l.Before, During: l.During, After: l.After}
	o.Answers = results.Answers{All: a.All, Before: a.Before, During: a.During, After: a.After}
	if o.Degradation != nil {
		o.Degradation = &results.Degradation{Limit: o.Degradation.Limit, WithinSLO: s.WithinSLO}
	}
	return o
}

// part returns the outages of the outcome's slice, or nil if it has none of its own. Those of a role are the outages of
// one of its nodes that served at the end, if any did.
func (o Outcome) part() (found *results.Part) {
	if o.slice == nil || o.isOfFault() {
		return nil
	}
	parts := o.Outages.Members
	switch o.slice.Label {
	case results.ByRegion:
		parts = o.Outages.Regions
	case results.ByClient:
		parts = o.Outages.Clients
	}
	for i := range parts {
		p := &parts[i]
		belongs := p.Name == o.slice.Name || slices.Contains(o.slice.Nodes, p.Name)
		if belongs && (found == nil || (found.DownAtEnd(o.LoadEnd) && p.Ops.Offered > 0)) {
			found = p
		}
	}
	return found
}

// judgeSlices is Apply for a sliced measure. Every slice must meet the threshold, and the reason names the worst.
func (t Threshold) judgeSlices(o Outcome, election time.Duration) check.Result {
	m := t.Measure
	all := m.slicesOf(o)
	if m.selector.Label == results.ByFault && o.FaultFrom == nil {
		t.Measure, _ = Find(m.whole.Name + " during") // a run without a fault lacks both alike
		return t.judgeWhole(o, election)
	}
	if len(all) == 0 {
		return t.judgeMissing(o)
	}
	slices.SortStableFunc(all, func(a, b Outcome) int { return cmp.Compare(m.badness(b), m.badness(a)) })
	var worst check.Result
	for i, one := range all {
		t.Measure = *m.whole
		t.Measure.Name = m.whole.forSlice(SelectorOf(*one.slice)).Name
		if one.isOfFault() && len(one.slice.Spans) > 0 {
			t.Measure.Name = fmt.Sprintf("%s under the fault at %.1f s", m.whole.Name, one.slice.Spans[0][0])
		}
		if one.slice.WithReturn {
			t.Measure.Name += " and its node's return"
		}
		if r := t.judgeWhole(one, election); i == 0 || worst.Verdict.Worst(r.Verdict) != worst.Verdict {
			worst = r
		}
	}
	return worst
}

// isOfNodes reports whether the outcome is narrowed to a node or a role.
func (o Outcome) isOfNodes() bool {
	return o.slice != nil && (o.slice.Label == results.ByNode || o.slice.Label == results.ByRole)
}

// hasUnevenLoad reports whether the rate of operations may differ between phases: in a spike, or if clients can leave
// a node. An injection has its own count.
func (o Outcome) hasUnevenLoad() bool {
	return o.isOfNodes() || o.isOfFault() || slices.ContainsFunc(o.Injections, results.Injection.IsSpike)
}
