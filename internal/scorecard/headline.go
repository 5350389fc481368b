package scorecard

import (
	"slices"
	"strings"

	"github.com/reckon-bench/reckon/internal/verdict"
	"github.com/reckon-bench/reckon/reckon/amount"
	"github.com/reckon-bench/reckon/reckon/check"
	"github.com/reckon-bench/reckon/results"
)

// maxHeadlineWords bounds the headline, with its status. Only the reason is cut to fit; its row has the whole text.
const maxHeadlineWords = 40

// Answer returns the status and the headline as one line, for Summary.Answer.
func Answer(s results.Summary) string {
	return string(StatusOf(s.Verdict, s.Thresholds)) + "  " + headline(run{Summary: &s})
}

// headline returns the longest outage, the lost writes and the damaged files, and then why the run did not pass.
func headline(r run) string {
	slots := slices.DeleteFunc([]string{outageSlot(r), lostWritesSlot(r), damagedFilesSlot(r)},
		func(s string) bool { return s == "" })
	line := strings.Join(slots, ". ") + "."
	if reason := firstReason(r); reason != "" {
		line += " " + firstWords(reason, maxHeadlineWords-1-len(strings.Fields(line)))
	}
	return line
}

// outageSlot returns the headline's first part: "Longest outage 1.21 s (leader n2 killed)".
func outageSlot(r run) string {
	var slot string
	switch d := r.Findings.Away(); {
	case r.Ops.Offered == 0:
		slot = "Outage not measured"
	case d == nil && r.Findings.NoOutage() == results.NoOutageText:
		slot = "No outage"
	case d == nil:
		slot = "No clear outage"
	default:
		slot = "Longest outage " + outageLength(*d)
		if whose := Whose(*r.Summary, *d); whose != "" {
			slot += " for " + firstWords(whose, maxNameWords)
		}
	}
	switch injected := Injected(*r.Summary); len(injected) {
	case 0:
		return slot
	case 1:
		return slot + " (" + faultName(r, r.Strikes[injected[0]]) + ")"
	default:
		return slot + " (" + amount.Count(len(injected)) + " faults)"
	}
}

func lostWritesSlot(r run) string {
	if l := r.Findings.Lost; l != nil && l.Of > 0 {
		return countOf(l.N, l.Of) + " acknowledged writes lost"
	}
	if r.Stages.Writes() > 0 {
		return "Lost writes unknown"
	}
	return ""
}

func damagedFilesSlot(r run) string {
	if r.Kibishii == nil {
		return ""
	}
	return damagedFiles(r.Kibishii) + " files damaged"
}

// firstReason returns why the run did not pass, or "" if it did.
func firstReason(r run) string {
	switch r.Verdict {
	case results.StatusValid:
		for _, v := range []check.Verdict{check.Invalid, check.Unknown} {
			if i := slices.IndexFunc(r.Thresholds, func(t check.Result) bool { return t.Verdict == v }); i >= 0 {
				t := r.Thresholds[i]
				return "Threshold " + t.Name + " " + thresholdWord(v) + ": " + t.Detail + "."
			}
		}
		return ""
	case results.StatusInvalid:
		if i := slices.IndexFunc(r.Checks, isViolation); i >= 0 {
			return verdict.Violation(*r.Summary, r.Checks[i])
		}
	case results.StatusHarness:
		if len(r.Harness) > 0 {
			return "Reason: " + strings.TrimSuffix(r.Harness[0], ".") + "."
		}
	}
	return r.Reason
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
