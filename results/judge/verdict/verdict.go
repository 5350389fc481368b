// Package verdict decides whether a run is valid, invalid, inconclusive or unknown.
//
// It is pure, and decides nothing about the store: the results of the checks are given to it. It adds the validity
// checks of the run itself. A run whose fault was not injected, or whose load driver died, is inconclusive whatever its
// numbers look like.
package verdict

import (
	"fmt"
	"slices"
	"strings"

	"github.com/reckon-bench/reckon/reckon/check"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/judge/numbers"
)

// reading is a history whose verdict is to be found.
type reading struct{ *numbers.Reading }

// Decide sets Verdict, Reason, Harness, StoreFindings, TooBusy and Interrupted in a summary that has its numbers and
// checks.
//
// A defect makes the run inconclusive, unless a check found a violation. Suppose that the generator lagged, and that
// two reads contradict each other. The lag spoils the numbers, but it cannot make a correct store answer that way.
// Reporting only "inconclusive" would hide what the run exists to find. So the run is invalid, and its defects are
// listed too.
//
// That does not hold for a defect in the record itself. If operations are missing, a "value that no client wrote" may
// come from a missing write. The run is then inconclusive, and the checks' evidence is kept. If operations are missing
// because the run was cut short, the verdict is unknown.
//
// Nor does it hold for a failure to recover, which a busy machine or a failed heal can cause in a correct system.
// Decide changes the result of such a check to Unknown.
//
// A defect that only the store can cause is no reason to repeat a run, because the next run may not show it. Without a
// violation or another defect, it makes the verdict unknown.
func Decide(s *results.Summary, record *numbers.Reading) {
	r := reading{record}
	s.Interrupted = r.wasInterrupted()
	defects := r.defects(s)
	r.tolerateSilentDrop(s)
	r.excuseFailedRecovery(s.Checks, defects)
	if r.isDrilled() {
		defects = r.drillDefects(s, defects)
	}
	findings, defects := splitFindings(defects)
	if len(findings) == 0 && len(CheckNames(s.Checks, check.Invalid)) == 0 { // a retry must not hide those
		defects = append(defects, r.dropoutDefects(s)...)
	}
	s.Harness = []string{}
	incomplete := r.isTruncated()
	for _, d := range defects {
		if quota := ExhaustedQuota(s); d.tooBusy && quota != "" {
			d.why = quota + " was used up, and " + d.why
		}
		s.Harness = append(s.Harness, d.why)
		incomplete = incomplete || d.inRecord
	}
	s.StoreFindings = nil
	for _, d := range findings {
		s.StoreFindings = append(s.StoreFindings, d.why)
	}
	s.Harness = append(s.Harness, s.StoreFindings...)
	invalid := CheckNames(s.Checks, check.Invalid)
	unknown := CheckNames(s.Checks, check.Unknown)
	if r.isDrilled() {
		unknown = CheckNames(withoutLoadChecks(s.Checks), check.Unknown)
	}

	switch {
	case len(invalid) > 0 && !incomplete:
		s.Verdict = results.StatusInvalid
		s.Reason = violations(*s)
	case len(defects) > 0:
		s.Verdict = results.StatusHarness
		s.Reason = "Inconclusive: " + s.Harness[0] + "."
		s.TooBusy = !slices.ContainsFunc(defects, func(d defect) bool { return !d.tooBusy })
		if len(defects) > 1 {
			s.Reason = fmt.Sprintf("Inconclusive: %s, and %d more.", s.Harness[0], len(defects)-1)
		}
	case len(invalid) > 0: // and the record is incomplete
		s.Verdict = results.StatusUnknown
		s.Reason = fmt.Sprintf("The run was cut short%s, and its record with it: "+
			"what %s found may come of operations that are missing from it.",
			r.interruptionCause(), checkTitles(invalid))
	case s.Interrupted && (!r.Info.Session || r.isTruncated()):
		s.Verdict = results.StatusUnknown
		s.Reason = "The run was cut short" + r.interruptionCause() + "; no violation was found up to then."
	case len(findings) > 0:
		s.Verdict = results.StatusUnknown
		s.Reason = findings[0].finding + ". No check failed."
	case len(s.Checks) == 0:
		s.Verdict = results.StatusUnknown
		s.Reason = "Nothing was checked."
	case len(unknown) > 0:
		s.Verdict = results.StatusUnknown
		s.Reason = undecidedReason(s.Checks, unknown, s.Unsettled != nil)
	default:
		s.Verdict = results.StatusValid
		s.Reason = r.validReason(s)
	}
	if cause := r.interruptionCause(); cause != "" && s.Verdict == results.StatusHarness {
		s.Notes = append(s.Notes, "the run was cut short"+cause)
	}
}

// validReason returns the reason of a valid run.
func (r reading) validReason(s *results.Summary) string {
	passed := "Consistent and correct: all checks passed"
	if slices.ContainsFunc(s.Checks, hasAllowedAnomaly) {
		passed = "Nothing that the store guarantees was violated"
	}
	switch {
	case r.Info.Session:
		return passed + ". Load and faults were those of a session at the prompt."
	case r.Info.Elsewhere && len(s.Strikes) == 0:
		return passed + "; nobody marked a fault."
	case r.Info.Elsewhere:
		return passed + ". Faults were made by others."
	case len(s.Strikes) == 0:
		return passed + "; no fault was planned."
	case !slices.ContainsFunc(s.Strikes, func(k results.Strike) bool { return !k.Control }):
		return passed + "; nothing was injected, as the fault's size is 0."
	}
	return passed + injectionClause(s.Strikes)
}

// hasAllowedAnomaly reports whether the check found an anomaly that the store's guarantees allow.
func hasAllowedAnomaly(c check.Result) bool {
	notValid := c.NotGuaranteed && c.Verdict != check.Valid
	lostWrites := c.Kept != nil && c.Kept.WithQuorum+c.Kept.Unseen > 0
	staleReads := c.Reads != nil && c.Reads.Stale > 0
	return notValid || lostWrites || staleReads
}

// injectionClause returns the end of a valid run's reason, after "all checks passed". It says which planned faults were
// injected.
func injectionClause(strikes []results.Strike) string {
	withoutTarget := 0
	stopped := 0
	for _, k := range strikes {
		if k.Nothing {
			withoutTarget++
		}
		if k.Stopped {
			stopped++
		}
	}
	if stopped > 0 {
		return fmt.Sprintf("; %d of %d planned faults stopped, as a member did not serve, and none failed otherwise.",
			stopped, len(strikes))
	}
	verb := "were"
	if withoutTarget == 1 {
		verb = "was"
	}
	switch withoutTarget {
	case 0:
		return ", and every planned fault was injected, observed and healed."
	case len(strikes):
		return "; all planned faults were skipped."
	}
	return fmt.Sprintf("; %d of %d planned faults %s skipped, and all others were injected, observed and healed.",
		withoutTarget, len(strikes), verb)
}

// interruptionCause returns the recorded cause of the interruption in parentheses, or "" if there is none.
func (r reading) interruptionCause() string {
	for _, e := range r.H.Events {
		if e.Kind == history.Interrupted && e.Detail != "" {
			return " (" + e.Detail + ")"
		}
	}
	return ""
}

// CheckNames returns the names of the checks with verdict v. It omits checks of guarantees that the system does not
// give.
func CheckNames(checks []check.Result, v check.Verdict) []string {
	var names []string
	for _, c := range checks {
		if c.Verdict == v && !c.NotGuaranteed {
			names = append(names, c.Name)
		}
	}
	return names
}

// checkTitles lists the named checks for a sentence.
func checkTitles(names []string) string {
	var titles []string
	for _, name := range names {
		titles = append(titles, CheckTitle(name))
	}
	return strings.Join(titles, ", ")
}
