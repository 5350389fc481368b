// Package headline puts the result of a run into one line: its status, why it did not pass, and fixed slots.
//
// The summary stores that line as Answer. Rows and figures use this package's names of faults and outages, so that
// they agree with it.
package headline

import (
	"cmp"
	"slices"
	"strings"

	"github.com/reckon-bench/reckon/reckon/check"
	"github.com/reckon-bench/reckon/reckon/lib/human"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/judge/verdict"
)

// maxHeadlineWords bounds the headline, with its status. A reason of up to wholeReasonWords is never cut, because its
// advice comes last. A longer one is cut to fit, but not below minReasonWords, or wholeReasonWords for a violation.
// After that slots are left out. The rows have the whole text.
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

// A Slot is a part of the headline that follows the reason.
type Slot int

// The slots, in their order.
const (
	AppSlot Slot = iota
	OutageSlot
	UnansweredSlot
	LatencySlot
	PassesSlot
	LostWritesSlot
	DamagedFilesSlot
)

var slots = [...]struct {
	text     func(*results.Summary) string // "" if the run has no such fact
	priority priority
}{
	AppSlot:          {appSlot, essential},
	OutageSlot:       {outageSlot, essential},
	UnansweredSlot:   {unansweredSlot, essential},
	LatencySlot:      {latencySlot, optional},
	PassesSlot:       {passesSlot, important},
	LostWritesSlot:   {lostWritesSlot, essential},
	DamagedFilesSlot: {damagedFilesSlot, essential},
}

// A Headline is the result of a run in one line.
type Headline struct {
	Status Status
	Text   string           // why the run did not pass, and then the slots
	Shows  [len(slots)]bool // by Slot
}

// Answer returns the status and the text as one line, for Summary.Answer.
func Answer(s results.Summary) string {
	h := Of(&s)
	return string(h.Status) + "  " + h.Text
}

// Of returns the headline of a run.
func Of(s *results.Summary) Headline {
	h := Headline{Status: StatusOf(s.Verdict, s.Thresholds)}
	reason := firstReason(s)
	room := maxHeadlineWords - 1
	sentences := make([]string, len(slots))
	fill := func(p priority, reserved int) {
		for i, slot := range slots {
			if slot.priority != p {
				continue
			}
			text := slot.text(s)
			if words := len(strings.Fields(text)); words > 0 && words <= room-reserved {
				sentences[i] = " " + text + "."
				h.Shows[i] = true
				room -= words
			}
		}
	}
	reasonWords := len(strings.Fields(reason))
	minWords := minReasonWords
	if c := firstViolation(s); reasonWords <= wholeReasonWords || (c != nil && c.Brief != "") {
		minWords = wholeReasonWords
	}
	fill(essential, min(reasonWords, minWords))
	fill(important, min(reasonWords, minWords))
	fill(optional, reasonWords)
	h.Text = cmp.Or(strings.TrimSpace(firstWords(reason, room)+strings.Join(sentences, "")), "Outage not measured.")
	return h
}

func unansweredSlot(s *results.Summary) string {
	if a := s.Answers.All; a != nil {
		return human.OutOf(a.Unanswered, a.Sent) + " operations unanswered"
	}
	return ""
}

// latencySlot returns the latency of the acknowledged operations, or how many missed an SLO that the user chose. The
// default SLO follows the run's own median, so a worse network can lower the share that misses it.
func latencySlot(s *results.Summary) string {
	if d := s.Degradation; d != nil && d.WithinSLO.All != nil && d.Basis == "flag" {
		return human.Share(1-d.WithinSLO.All.Ratio) + " missed the SLO of " + human.Length(d.Limit)
	}
	q := s.Latency.All
	mostlyUnanswered := s.Answers.All != nil && s.Answers.All.P50 == nil // the few answers would flatter the store
	if q == nil || mostlyUnanswered {
		return ""
	}
	return "Latency p50 " + human.Length(q.P50) + ", p99 " + human.Length(q.P99)
}

func lostWritesSlot(s *results.Summary) string {
	if c := firstViolation(s); c != nil && c.Missing != nil { // the reason counts them
		return ""
	}
	if l := s.Findings.Lost; l != nil && l.Of > 0 {
		slot := human.OutOf(l.N, l.Of) + " acknowledged writes lost"
		if l.Allowed == results.QuorumLost && l.Newer == l.N {
			slot += ", all newer than the snapshot"
		}
		return slot
	}
	if s.Stages.Writes() > 0 && FailedCheck(s, check.KindDurable) == nil {
		return "Lost writes unknown"
	}
	return ""
}

// firstReason returns why the run did not pass, or "" if it did.
func firstReason(s *results.Summary) string {
	switch s.Verdict {
	case results.StatusValid:
		return thresholdReason(s)
	case results.StatusInvalid:
		if c := firstViolation(s); c != nil {
			return verdict.Violation(*s, *c)
		}
	case results.StatusInconclusive:
		if len(s.Inconclusive) > 0 {
			return "Reason: " + strings.TrimSuffix(s.Inconclusive[0], ".") + "."
		}
	}
	return s.Reason
}

// firstViolation returns the check that the headline of an invalid run describes, or nil if the run is not invalid.
func firstViolation(s *results.Summary) *check.Result {
	if s.Verdict != results.StatusInvalid {
		return nil
	}
	return verdict.MostDirectViolation(s.Checks)
}

// FailedCheck returns the check of that kind if it found a violation, or nil.
func FailedCheck(s *results.Summary, kind check.Kind) *check.Result {
	i := slices.IndexFunc(s.Checks, func(c check.Result) bool { return isViolation(c) && check.KindOf(c) == kind })
	if i < 0 {
		return nil
	}
	return &s.Checks[i]
}

// ShortName cuts a name that users chose, such as that of a region or of a fault that they marked.
func ShortName(name string) string {
	const maxWords = 8
	return firstWords(name, maxWords)
}

// firstWords returns the text on one line, cut after n words.
func firstWords(text string, n int) string {
	words := strings.Fields(text)
	if len(words) <= n {
		return strings.Join(words, " ")
	}
	return strings.Join(words[:n], " ") + "…"
}

func isViolation(c check.Result) bool { return c.Verdict == check.Invalid && !c.NotGuaranteed }
