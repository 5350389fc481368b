package measure

import (
	"slices"
	"strings"
	"time"

	"github.com/reckon-bench/reckon/reckon/check"
	"github.com/reckon-bench/reckon/reckon/lib/human"
	"github.com/reckon-bench/reckon/results"
)

// poolsClients reports whether the measure is a time without service of all clients together. It stays short while
// the others are served, however long some clients are down.
func (m Measure) poolsClients() bool { return m.IsOutage() && !m.ofWorstPart }

// concerns reports whether the outage affected the kind of operation that the measure describes.
func (m Measure) concerns(d results.Downtime) bool {
	return !(m.ofReads && d.Kind == "writes") && !(m.ofWrites && d.Kind == "reads")
}

// judgeEachClient judges a threshold on a time of all clients together by the outages of some. It leaves out those that
// another threshold limits. The outage of all clients says in its name what it counts.
func (t Threshold) judgeEachClient(o Outcome, election time.Duration) check.Result {
	worst := check.Result{Verdict: check.Valid}
	if !t.Measure.poolsClients() || t.Measure.Name == Unavailability {
		return worst
	}
	limit := t.limitFor(election)
	for _, d := range o.feltOutages() {
		ms, isHidden := t.Measure.hiddenTime(o, d)
		if !isHidden || slices.ContainsFunc(t.beside, func(other Threshold) bool { return other.limitsOutage(o, d) }) {
			continue
		}
		subject := t.Measure.Title() + " of " + strings.Join(strings.Fields(d.Kind+" "+d.Of), " of ")
		switch value := human.FormatApartFrom("ms", ms, limit); {
		case !t.keeps(ms, limit):
			missed := result(check.Invalid, subject+" was "+value, "limit outage if that is acceptable")
			return t.withLimit(missed, ", ", human.FormatApartFrom("ms", limit, ms))
		case d.Lasted:
			worst = result(check.Unknown, subject+" was more than "+value+", as it had not ended when the load did")
		}
	}
	return worst
}

// hiddenTime returns the measure's value in milliseconds for those who had the outage. isHidden is false if the measure
// counts that outage already, or has nothing to do with it.
func (m Measure) hiddenTime(o Outcome, d results.Downtime) (ms float64, isHidden bool) {
	isCounted := d.Scope == results.OfAll && (d.Kind == "" || m.ofReads || m.ofWrites)
	switch {
	case isCounted || !m.concerns(d):
		return 0, false
	case m.ofReads || m.ofWrites:
		return d.Length, true
	case o.FaultFrom == nil || d.To() <= *o.FaultFrom:
		return 0, false
	case m.kind != kindRecovery:
		return d.Length, true
	case d.Injection == nil || *d.Injection >= len(o.Injections) || o.Injections[*d.Injection].Healed == nil:
		return 0, false
	}
	return max(0, 1e3*(d.To()-*o.Injections[*d.Injection].Healed)), true
}

// limitsOutage reports whether the threshold is an upper limit on a measure that counts this outage.
func (t Threshold) limitsOutage(o Outcome, d results.Downtime) bool {
	m := t.Measure
	feels := func(slice Outcome) bool {
		return slices.ContainsFunc(slice.feltOutages(), func(felt results.Downtime) bool {
			return felt.Span() == d.Span() && felt.Of == d.Of && felt.Kind == d.Kind
		})
	}
	switch {
	case !t.Below || m.kind != kindOutage || !m.ofWorstPart || m.Name == NodeOutage:
		return false
	case m.whole != nil:
		return slices.ContainsFunc(m.slicesOf(o), feels)
	case m.within != nil: // the downtime of a phase
		return results.Overlap(m.within.span(o), d.Span()) >= d.Length/2
	}
	return true
}
