package scorecard

import (
	"cmp"
	"slices"
	"strings"

	"github.com/reckon-bench/reckon/reckon/check"
	"github.com/reckon-bench/reckon/reckon/lib/human"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/judge/measure"
	"github.com/reckon-bench/reckon/results/judge/verdict"
)

// maxHeadlineWords bounds the headline, with its status. A reason of up to wholeReasonWords is never cut, because its
// advice comes last. A longer one is cut to fit, but not below minReasonWords, or wholeReasonWords for a violation. After
// that slots are left out. The rows have the whole text.
const (
	maxHeadlineWords = 40
	minReasonWords   = 12
	wholeReasonWords = 22
)

// A priority is the order in which slots get room.
type priority int

const (
	essential priority = iota
	important
	optional // it gets only the room that the whole reason and the other slots leave
)

// slots are the parts of the headline that follow the reason.
var slots = []struct {
	text     func(run) string // "" if the run has no such fact
	priority priority
}{
	{appSlot, essential},
	{outageSlot, essential},
	{unansweredSlot, essential},
	{latencySlot, optional},
	{passesSlot, important},
	{lostWritesSlot, essential},
	{damagedFilesSlot, essential},
}

// Answer returns the status and the headline as one line, for Summary.Answer.
func Answer(s results.Summary) string {
	return string(StatusOf(s.Verdict, s.Thresholds)) + "  " + headline(run{Summary: &s})
}

// headline returns why the run did not pass, and then the slots.
func headline(r run) string {
	reason, room := firstReason(r), maxHeadlineWords-1
	sentences := make([]string, len(slots))
	fill := func(p priority, reserved int) {
		for i, slot := range slots {
			if slot.priority != p {
				continue
			}
			text := slot.text(r)
			if words := len(strings.Fields(text)); words > 0 && words <= room-reserved {
				sentences[i], room = " "+text+".", room-words
			}
		}
	}
	reasonWords := len(strings.Fields(reason))
	minWords := minReasonWords
	if c := firstViolation(r); reasonWords <= wholeReasonWords || (c != nil && c.Brief != "") {
		minWords = wholeReasonWords
	}
	fill(essential, min(reasonWords, minWords))
	fill(important, min(reasonWords, minWords))
	fill(optional, reasonWords)
	return cmp.Or(strings.TrimSpace(firstWords(reason, room)+strings.Join(sentences, "")), "Outage not measured.")
}

// outageSlot returns the longest outage with the faults: "Longest outage 1.21 s (leader n2 killed)", or
// "Outage 11.7 s for c2" if only some clients had it. It adds the downtime if that is much longer.
func outageSlot(r run) string {
	var slot string
	var longest float64
	d := r.Findings.Away()
	switch {
	case r.Ops.Offered == 0:
		return ""
	case d == nil && r.Findings.NoOutage() == results.NoOutageText:
		slot = "No outage"
	case d == nil:
		slot = "No clear outage"
	default:
		longest = d.Length
		length := markedLength(d.Length, r.Findings.EndsInOutage(), false)
		slot = "Longest outage " + length
		if whose := Whose(*r.Summary, *d); whose != "" {
			slot = "Outage " + length + " for " + firstWords(whose, maxNameWords)
		}
	}
	if gap, _ := FailoverGap(*r.Summary); gap != nil {
		longest = gap.Length
		slot += ", failover " + human.Length(gap.Length)
	}
	if r.App != nil {
		slot = "Store: " + strings.ToLower(slot[:1]) + slot[1:]
	}
	if faults := faultsBeside(r, d); faults != "" {
		slot += " (" + faults + ")"
	}
	return joinDetails(slot, notableDowntime(r, longest))
}

// faultsBeside names the faults beside the longest outage d, which may be nil.
func faultsBeside(r run, d *results.Downtime) string {
	switch groups := faultGroups(r); {
	case len(groups) == 0:
		return ""
	case d != nil && r.FaultFrom != nil && d.To() < *r.FaultFrom:
		return "before any fault"
	case d != nil && r.FaultFrom != nil && beganBefore(r, *d, *r.FaultFrom):
		return "began before any fault"
	case len(groups) == 1:
		return groups[0].name(r)
	case d != nil && hasOneCause(r, *d):
		return causeName(r, *d)
	default:
		return human.Count(len(groups)) + " faults"
	}
}

// beganBefore reports whether the outage began too early for a fault at that time to have caused it. A fault's outage
// begins with the operations that were in flight.
func beganBefore(r run, d results.Downtime, at float64) bool {
	inFlight := results.JustThen
	if usual := r.Latency.Before; usual != nil {
		inFlight += usual.P50 / 1e3
	}
	return d.From < at-inFlight
}

// notableDowntime returns the downtime if it is half as long again as the longest outage or failover, and a second
// longer. longest is in milliseconds.
func notableDowntime(r run, longest float64) string {
	ms, unfinished := measure.From(*r.Summary).LeastDowntime()
	if ms >= max(1.5*longest, longest+1000) {
		return "downtime " + markedLength(ms, unfinished, false)
	}
	return ""
}

// hasOneCause reports whether one injection is a more likely cause of the outage than anything else.
func hasOneCause(r run, d results.Downtime) bool {
	hasRival := d.Amid || d.Typed != nil || d.Tried != nil || d.Defragmenting != ""
	if d.Strike == nil || hasRival {
		return false
	}
	k := r.Strikes[*d.Strike]
	return k.TookEffect() && !beganBefore(r, d, *cmp.Or(k.Acted, k.Struck))
}

// causeName names the injection to which the outage is attributed.
func causeName(r run, d results.Downtime) string {
	k := r.Strikes[*d.Strike]
	name := faultName(r, k)
	if d.Heal || d.Late > 0 {
		name = "after " + name
	}
	isOtherFault := func(i int) bool { return r.Strikes[i].Fault != k.Fault || r.Strikes[i].Entry != k.Entry }
	if slices.ContainsFunc(d.Others, isOtherFault) {
		name += ", amid other faults"
	}
	return name
}

func unansweredSlot(r run) string {
	if a := r.Answers.All; a != nil {
		return countOf(a.Unanswered, a.Sent) + " operations unanswered"
	}
	return ""
}

// latencySlot returns the latency of the acknowledged operations, or how many missed an SLO that the user chose. The
// default SLO follows the run's own median, so a worse network can lower the share that misses it.
func latencySlot(r run) string {
	if share := missedSLO(r); share != "" && r.Degradation.Basis == "flag" {
		return share + " missed the SLO of " + human.Length(r.Degradation.Limit)
	}
	q := r.Latency.All
	mostlyUnanswered := r.Answers.All != nil && r.Answers.All.P50 == nil // the few answers would flatter the store
	if q == nil || mostlyUnanswered {
		return ""
	}
	return "Latency p50 " + human.Length(q.P50) + ", p99 " + human.Length(q.P99)
}

func lostWritesSlot(r run) string {
	if c := firstViolation(r); c != nil && c.Missing != nil { // the reason counts them
		return ""
	}
	if l := r.Findings.Lost; l != nil && l.Of > 0 {
		slot := countOf(l.N, l.Of) + " acknowledged writes lost"
		if l.Allowed == results.QuorumLost && l.Newer == l.N {
			slot += ", all newer than the snapshot"
		}
		return slot
	}
	if r.Stages.Writes() > 0 && failedCheck(r, "durable") == nil {
		return "Lost writes unknown"
	}
	return ""
}

// damagedFilesSlot counts the damaged files. Beside operations, none is no news unless a fault targeted a worker.
func damagedFilesSlot(r run) string {
	k := r.Kibishii
	if k == nil || (r.Ops.Offered > 0 && !k.Targeted && k.DamagedFiles() == 0) {
		return ""
	}
	isUndecided := func(c check.Result) bool {
		return c.Verdict == check.Unknown && slices.Contains([]string{"kibishii", "filetree"}, verdict.CheckName(c))
	}
	if r.Unsettled != nil && k.DamagedFiles() == 0 && slices.ContainsFunc(r.Checks, isUndecided) {
		return "Damaged files unknown"
	}
	return damagedFiles(k) + " files damaged"
}

// firstReason returns why the run did not pass, or "" if it did.
func firstReason(r run) string {
	switch r.Verdict {
	case results.StatusValid:
		return thresholdReason(r)
	case results.StatusInvalid:
		if c := firstViolation(r); c != nil {
			return verdict.Violation(*r.Summary, *c)
		}
	case results.StatusHarness:
		if len(r.Harness) > 0 {
			return "Reason: " + strings.TrimSuffix(r.Harness[0], ".") + "."
		}
	}
	return r.Reason
}

// firstViolation returns the check that the headline of an invalid run describes, or nil if the run is not invalid.
func firstViolation(r run) *check.Result {
	if r.Verdict != results.StatusInvalid {
		return nil
	}
	return verdict.MostDirectViolation(r.Checks)
}

// failedCheck returns the check of that name if it found a violation, or nil.
func failedCheck(r run, name string) *check.Result {
	i := slices.IndexFunc(r.Checks, func(c check.Result) bool { return isViolation(c) && verdict.CheckName(c) == name })
	if i < 0 {
		return nil
	}
	return &r.Checks[i]
}

// maxNameWords bounds a name that users chose, such as that of a region or of a fault that they marked.
const maxNameWords = 8

// firstWords returns the text on one line, cut after n words.
func firstWords(text string, n int) string {
	words := strings.Fields(text)
	if len(words) <= n {
		return strings.Join(words, " ")
	}
	return strings.Join(words[:n], " ") + "…"
}
