package headline

import (
	"cmp"
	"slices"
	"strings"

	"github.com/reckon-bench/reckon/reckon/lib/human"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/judge/measure"
)

// The marks of uncertain values.
const (
	AtLeastMark   = measure.AtLeastMark
	UncertainMark = measure.UnclearMark
)

// outageSlot returns the longest outage with the faults: "Longest outage 1.21 s (leader n2 killed)", or
// "Outage 11.7 s for c2" if only some clients had it. It adds the downtime if that is much longer.
func outageSlot(s *results.Summary) string {
	var slot string
	var longest float64
	d := s.Findings.LongestOutage()
	switch {
	case s.Ops.Offered == 0:
		return ""
	case d == nil && !s.Findings.MayHideOutage():
		slot = "No outage"
	case d == nil:
		slot = "No clear outage"
	default:
		longest = d.Length
		length := MarkedLength(d.Length, s.Findings.EndsInOutage(), false)
		slot = "Longest outage " + length
		if whose := AffectedPart(*s, *d); whose != "" {
			slot = "Outage " + length + " for " + ShortName(whose)
		}
	}
	if gap, _ := measure.FailoverGap(*s); gap != nil {
		longest = gap.Length
		slot += ", failover " + human.Length(gap.Length)
	}
	if s.App != nil {
		slot = "Store: " + strings.ToLower(slot[:1]) + slot[1:]
	}
	if faults := faultsBeside(s, d); faults != "" {
		slot += " (" + faults + ")"
	}
	if downtime := notableDowntime(s, longest); downtime != "" {
		slot += ", " + downtime
	}
	return slot
}

// faultsBeside names the faults beside the longest outage d, which may be nil.
func faultsBeside(s *results.Summary, d *results.Downtime) string {
	switch groups := FaultGroups(s); {
	case len(groups) == 0:
		return ""
	case d != nil && s.FaultFrom != nil && d.To() < *s.FaultFrom:
		return "before any fault"
	case d != nil && s.FaultFrom != nil && BeganBefore(s, *d, *s.FaultFrom):
		return "began before any fault"
	case len(groups) == 1:
		return groups[0].Name(s)
	case d != nil && hasOneCause(s, *d):
		return causeName(s, *d)
	default:
		return human.Count(len(groups)) + " faults"
	}
}

// BeganBefore reports whether the outage began too early for a fault at that time to have caused it. A fault's outage
// begins with the operations that were in flight.
func BeganBefore(s *results.Summary, d results.Downtime, at float64) bool {
	inFlight := results.JustThen
	if usual := s.Latency.Before; usual != nil {
		inFlight += usual.P50 / 1e3
	}
	return d.From < at-inFlight
}

// notableDowntime returns the downtime if it is half as long again as the longest outage or failover, and a second
// longer. longest is in milliseconds.
func notableDowntime(s *results.Summary, longest float64) string {
	m, _ := measure.Find(measure.Downtime)
	if r := m.Read(measure.From(*s)); r.Shown() >= max(1.5*longest, longest+1000) {
		return "downtime " + ReadingText(r, m.Unit)
	}
	return ""
}

// hasOneCause reports whether one injection is a more likely cause of the outage than anything else.
func hasOneCause(s *results.Summary, d results.Downtime) bool {
	hasRival := d.Amid || d.Typed != nil || d.Tried != nil || d.Defragmenting != ""
	if d.Injection == nil || hasRival {
		return false
	}
	k := s.Injections[*d.Injection]
	return k.TookEffect() && !BeganBefore(s, d, *cmp.Or(k.Acted, k.InEffect))
}

// causeName names the injection to which the outage is attributed.
func causeName(s *results.Summary, d results.Downtime) string {
	k := s.Injections[*d.Injection]
	name := faultName(s, k)
	if d.Heal || d.Late > 0 {
		name = "after " + name
	}
	isOtherFault := func(i int) bool { return s.Injections[i].Fault != k.Fault || s.Injections[i].Entry != k.Entry }
	if slices.ContainsFunc(d.Others, isOtherFault) {
		name += ", amid other faults"
	}
	return name
}

// ReadingText formats a reading for a scorecard, whose marks stand close to their numbers.
func ReadingText(r measure.Reading, unit string) string {
	return strings.Replace(r.Text(unit), AtLeastMark+" ", AtLeastMark, 1)
}

// MarkedLength formats a length in milliseconds with at most one mark.
func MarkedLength(ms float64, unfinished, uncertain bool) string {
	switch {
	case uncertain:
		return human.Length(ms) + UncertainMark
	case unfinished:
		return AtLeastMark + human.Length(ms)
	}
	return human.Length(ms)
}

// AffectedPart returns whose outage it was: "writes", "c2", "writes of london (c3)" or "through n2". It returns "" for all
// operations of all clients.
func AffectedPart(s results.Summary, d results.Downtime) string {
	kind := d.Kind
	if kind == "reads" && s.Outages.KeepAlives {
		kind = "keep-alives"
	}
	switch {
	case d.IsOfNode():
		return strings.TrimSpace(kind + " through " + d.Of)
	case d.Of == "":
		return kind
	case kind != "":
		return kind + " of " + Place(s, d)
	}
	return Place(s, d)
}

// Place returns the client, region or node that had an outage. A client comes with its region: "london (c3)".
func Place(s results.Summary, d results.Downtime) string {
	i := slices.IndexFunc(s.Outages.Clients, func(c results.Part) bool { return c.Name == d.Of })
	if d.Scope != results.OfClient || i < 0 {
		return d.Of
	}
	return s.Outages.Clients[i].Place()
}
