package measure

import (
	"cmp"
	"iter"
	"maps"
	"math"
	"slices"
	"strings"
	"sync"

	"github.com/reckon-bench/reckon/results"
)

// A Period has the numbers of one fault, or of one gap between faults, in the whole load or in a slice of it.
type Period struct {
	Injection int // the index of the fault's first injection, or of the one whose heal begins the gap
	Kind      PeriodKind
	Of        *results.Slice // nil for the whole load

	// These have only the phase All.
	Numbers results.Slice
	Excess  *float64
	Passes  *results.Kibishii
}

// A PeriodKind says which time a period covers.
type PeriodKind int

// The kinds of periods, as in results.WorstValues.
const (
	UnderFault PeriodKind = iota
	WithReturn
	AfterFault
)

var duringPhase, afterPhase = phases[1], phases[2]

// phase returns the phase whose limits also hold in such a period.
func (k PeriodKind) phase() phase {
	if k == AfterFault {
		return afterPhase
	}
	return duringPhase
}

func (k PeriodKind) valuesIn(w *results.WorstValues) *results.SliceValues {
	switch k {
	case WithReturn:
		return &w.WithReturn
	case AfterFault:
		return &w.After
	}
	return &w.During
}

// A FaultGap is a time between the entries of a timeline in which none is active, in seconds of the load.
type FaultGap struct {
	After    int // the index of the injection whose heal begins it
	From, To float64
}

// FaultGaps returns the gaps of a run in order. An entry is active from its first injection to its last heal.
func FaultGaps(injections []results.Injection) (gaps []FaultGap) {
	type entry struct {
		from, to float64
		last     int // the injection that was healed last
	}
	entries := map[int]*entry{}
	for i, k := range injections {
		if !k.TookEffect() || k.Acted == nil {
			continue
		}
		if entries[k.Entry] == nil {
			entries[k.Entry] = &entry{from: *k.Acted, to: math.Inf(-1)}
		}
		e := entries[k.Entry]
		e.from = min(e.from, *k.Acted)
		if healed := *cmp.Or(k.Healed, new(math.Inf(1))); healed > e.to {
			e.to = healed
			e.last = i
		}
	}
	byStart := func(a, b *entry) int { return cmp.Or(cmp.Compare(a.from, b.from), cmp.Compare(a.last, b.last)) }
	var latest *entry
	for _, e := range slices.SortedFunc(maps.Values(entries), byStart) {
		if latest != nil && latest.to < e.from {
			gaps = append(gaps, FaultGap{After: latest.last, From: latest.to, To: e.from})
		}
		if latest == nil || e.to > latest.to {
			latest = e
		}
	}
	return gaps
}

// A periodMeasure is a measure of the phase "during" or "after" that is no total, and so has a value in each period.
type periodMeasure struct {
	phase           phase
	ofPhase, ofLoad Measure
	key             string // in results.SliceValues
}

// periodMeasures returns those of the table, by name.
var periodMeasures = sync.OnceValue(func() map[string]periodMeasure {
	found := map[string]periodMeasure{}
	for _, m := range all {
		for _, p := range []phase{duringPhase, afterPhase} {
			if strings.HasSuffix(m.Name, p.name) && m.within == nil {
				ofLoad, _ := m.WithoutFault()
				found[m.Name] = periodMeasure{phase: p, ofPhase: m, ofLoad: ofLoad, key: ofLoad.Column()}
			}
		}
	}
	return found
})

func findPeriodMeasure(m Measure) (periodMeasure, bool) {
	found, ok := periodMeasures()[m.Whole().Name]
	return found, ok
}

// valueIn returns the value in a period's outcome. It is NaN if the period has too few operations, and +Inf if the
// value leaves out that service did not come back.
func (m periodMeasure) valueIn(o Outcome) float64 {
	v, _ := m.ofLoad.of(o)
	ops := m.ofLoad.ofAnswered
	if math.IsNaN(v) || ops == nil {
		return v
	}
	if ops.staysDown(o) || (m.ofLoad.OmitsUnanswered && ops.heldUpShare(o) > m.ofLoad.tail) {
		return math.Inf(1)
	}
	return v
}

// inPeriod returns the outcome with the numbers of the period in place of those of the whole load.
func (o Outcome) inPeriod(p Period) Outcome {
	p.Numbers.Label = results.ByFault
	if p.Of != nil {
		p.Numbers.Kind = p.Of.Kind
	}
	o = o.narrowedTo(&p.Numbers)
	o.Excess = results.ByPhase[*float64]{All: p.Excess}
	o.Kibishii = p.Passes
	return o
}

// A worstPeriod is the period with a measure's worst value.
type worstPeriod struct {
	injection int
	kind      PeriodKind
	value     float64
}

// StoreWorstPeriods sets results.Injection.Worst. It keeps only what can decide a threshold: for each measure and
// slice, the value of the worst period, if that is worse than the value of the phase.
func StoreWorstPeriods(s *results.Summary, periods iter.Seq[Period]) {
	type subject struct {
		slice   *results.Slice
		measure string
	}
	o := From(*s)
	worst := map[subject]worstPeriod{}
	for p := range periods {
		narrowed := o.inPeriod(p)
		for name := range periodMeasures() {
			m := periodMeasures()[name]
			if m.phase != p.Kind.phase() || (p.Of != nil && m.ofPhase.selects == nil) {
				continue
			}
			v := m.valueIn(narrowed)
			if w, known := worst[subject{p.Of, name}]; !math.IsNaN(v) && (!known || m.ofLoad.Worse(v-w.value)) {
				worst[subject{p.Of, name}] = worstPeriod{p.Injection, p.Kind, v}
			}
		}
	}
	for of, w := range worst {
		m := periodMeasures()[of.measure]
		narrowed := o
		selector := Selector{}
		if of.slice != nil {
			narrowed = o.narrowedTo(of.slice)
			selector = SelectorOf(*of.slice)
		}
		if ofPhase, _ := m.ofPhase.of(narrowed); math.IsNaN(ofPhase) || m.ofLoad.Worse(w.value-ofPhase) {
			w.kind.valuesIn(&s.Injections[w.injection].Worst).Set(selector.String(), m.key, w.value)
		}
	}
}

// worstIn returns the stored period of a slice. found is false if none is worse than the phase.
func (m periodMeasure) worstIn(o Outcome, s Selector) (_ worstPeriod, found bool) {
	selector := s.String()
	for i := range o.Injections {
		for _, kind := range []PeriodKind{UnderFault, WithReturn, AfterFault} {
			v, found := kind.valuesIn(&o.Injections[i].Worst).Get(selector, m.key)
			if found && kind.phase() == m.phase {
				return worstPeriod{i, kind, v}, true
			}
		}
	}
	return worstPeriod{}, false
}
