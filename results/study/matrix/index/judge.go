package index

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/reckon-bench/reckon/reckon/check"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/judge/headline"
	"github.com/reckon-bench/reckon/results/judge/measure"
)

// Limits of what an index quotes of a run.
const (
	excerptLines = 8
	excerptWidth = 300
)

// Judge returns the outcome of a cell whose run has the summary: the run's own verdict, and whether
// it kept within its thresholds, both reversed where the cell must fail.
func Judge(c *Cell, s results.Summary) *Outcome {
	o := &Outcome{
		Run: s.Verdict, Verdict: s.Verdict, Reason: s.Reason, Metrics: metricsOf(s), Answer: s.Answer,
		Findings: new(s.Findings), Excerpt: excerpt(s), // a pointer into s would keep all of it in memory
	}
	o.Uncounted = s.Interrupted || len(s.Inconclusive) > 0
	for _, r := range s.Checks {
		o.Checks = append(o.Checks, Check{r.Name, r.Verdict.String(), r.Explanation(), r.NotGuaranteed})
	}
	election := c.ElectionTimeout()
	if s.Setup != nil && s.Setup.ElectionTimeout > 0 { // an input may have changed since the run
		election = time.Duration(s.Setup.ElectionTimeout * float64(time.Millisecond))
	}
	if held := measure.ApplyThresholds(c.Limits(), s, election); len(held) > 0 {
		keepExcuses(held, c.ThresholdArguments(), s)
		o.hold(thresholdCheck(held))
		s.Thresholds = held
		o.Answer = headline.Answer(s)
	}
	if s.Interrupted && s.Verdict == results.StatusInvalid {
		o.Reason += " It was interrupted."
	}
	if c.MustFail {
		o.reverse()
	}
	return o
}

// keepExcuses makes each missed threshold unknown that the run excused by its disturbances, which takes its record.
// arguments has the flag that gave each threshold to the run.
func keepExcuses(held []check.Result, arguments []string, s results.Summary) {
	if len(s.Disturbances) == 0 && !s.Findings.Starved() {
		return
	}
	for i := range held {
		isExcused := func(t check.Result) bool {
			return "--threshold="+t.Name == arguments[i] && t.Verdict == check.Unknown
		}
		if held[i].Verdict == check.Invalid && slices.ContainsFunc(s.Thresholds, isExcused) {
			held[i].Verdict = check.Unknown
		}
	}
}

// hold takes the result of the thresholds into the outcome. The verdict stays as it is: it is about
// consistency and correctness, not about times.
func (o *Outcome) hold(t check.Result) {
	o.Checks = append(o.Checks, Check{Name: t.Name, Verdict: t.Verdict.String(), Detail: t.Detail})
	o.Thresholds = map[check.Verdict]Thresholds{check.Valid: ThresholdsKept, check.Invalid: ThresholdMissed, check.Unknown: ThresholdsUnknown}[t.Verdict]
	switch {
	case o.Thresholds != ThresholdsKept && o.Verdict == results.StatusValid: // all else passed
		o.Reason = "Threshold: " + t.Detail + "."
	case o.Thresholds == ThresholdMissed:
		o.Reason += " Threshold: " + t.Detail + "."
	}
}

// reverse reverses the verdict of a cell that must fail, which a missed threshold is as well.
// Inconclusive and unknown stay what they are.
func (o *Outcome) reverse() {
	missed := o.Thresholds == ThresholdMissed
	switch {
	case missed:
		o.Thresholds = ThresholdsKept
	case o.Uncounted && o.Verdict == results.StatusInvalid: // the damage was found, so nothing hangs on the limits
		o.Thresholds = ""
	}
	switch {
	case o.Verdict == results.StatusInvalid, missed && o.Verdict == results.StatusValid:
		o.Verdict = results.StatusValid
		o.Reason = "Invalid, as expected: " + o.Reason
	case o.Verdict == results.StatusValid:
		o.Verdict = results.StatusInvalid
		o.Reason = "Expected to be invalid, but the run was valid: the planted damage was not detected."
	}
}

// Crashed returns the outcome of a run that left no usable record: an inconclusive verdict with the
// reason, and with the last lines that the run printed.
func Crashed(why string, last []string) *Outcome {
	return &Outcome{Run: results.StatusInconclusive, Verdict: results.StatusInconclusive, Reason: why, Excerpt: firstLines(last, excerptLines)}
}

// excerpt returns what a person looks for first in a run that is not valid: what was wrong with the
// harness, and each check that is not valid with its first operations.
func excerpt(s results.Summary) (lines []string) {
	switch s.Verdict {
	case results.StatusInconclusive:
		lines = append(lines, s.Inconclusive...)
	case results.StatusUnknown:
		lines = append(lines, s.StoreFindings...)
	}
	for _, r := range s.Checks {
		if r.Verdict == check.Valid || r.NotGuaranteed {
			continue
		}
		lines = append(lines, fmt.Sprintf("%s: %s: %s", r.Name, r.Verdict, r.Detail))
		for _, op := range r.Evidence[:min(len(r.Evidence), excerptLines)] {
			lines = append(lines, "  "+op.String())
		}
	}
	return firstLines(lines, 3*excerptLines)
}

// Cause returns the reason of the outcome, and what the first check found that failed or did not
// decide, on one line.
func (o *Outcome) Cause() string {
	for _, c := range o.Checks {
		if c.Name == ThresholdCheck && o.Verdict == results.StatusInconclusive { // it only repeats the verdict
			continue
		}
		if c.Verdict == check.Valid.String() || c.Detail == "" || c.NotGuaranteed {
			continue
		}
		if found := strings.Join(strings.Fields(Shorten(c.Detail)), " "); !strings.Contains(o.Reason, found) {
			return o.Reason + " " + found
		}
		break
	}
	return o.Reason
}

// firstLines returns the first lines, each shortened.
func firstLines(lines []string, most int) []string {
	lines = slices.Clone(lines[:min(len(lines), most)])
	for i, l := range lines {
		lines[i] = Shorten(l)
	}
	return lines
}

// Shorten returns the text as valid UTF-8 and at most some 300 characters long.
func Shorten(s string) string {
	s = strings.ToValidUTF8(s, "\uFFFD")
	if r := []rune(s); len(r) > excerptWidth {
		s = string(r[:excerptWidth]) + " ..."
	}
	return s
}
