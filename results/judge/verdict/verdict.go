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

// Decide sets Verdict, Reason, Inconclusive, StoreFindings, TooBusy and Interrupted in a summary that has its numbers
// and checks.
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
	r.excuseStarvedPasses(s)
	if r.isDrilled() {
		defects = r.drillDefects(s, defects)
	}
	e := r.evidenceOf(s, defects)
	listDefects(s, e)

	basis := e.basis()
	s.Verdict = basis.status()
	s.Reason = r.reasonFor(basis, s, e)
	if basis != basisDefect {
		return
	}
	s.TooBusy = !slices.ContainsFunc(e.defects, func(d defect) bool { return !d.tooBusy })
	if cause := r.interruptionCause(); cause != "" {
		s.Notes = append(s.Notes, "the run was cut short"+cause)
	}
}

// evidence is what a verdict is decided from.
type evidence struct {
	defects  []defect // those that make a run inconclusive
	findings []defect // those that only the store can cause
	invalid  []string // the names of the checks that found a violation
	unknown  []string // the names of the undecided checks

	hasChecks    bool
	isIncomplete bool // operations or events may be missing
	isCutShort   bool // interrupted, other than a session whose record is whole
}

func (r reading) evidenceOf(s *results.Summary, defects []defect) evidence {
	e := evidence{
		invalid:   CheckNames(s.Checks, check.Invalid),
		unknown:   CheckNames(s.Checks, check.Unknown),
		hasChecks: len(s.Checks) > 0,
	}
	if r.isDrilled() {
		e.unknown = CheckNames(withoutLoadChecks(s.Checks), check.Unknown)
	}
	e.findings, e.defects = splitFindings(defects)
	blamesStore := len(e.findings) > 0 || len(e.invalid) > 0
	if !blamesStore { // a retry must not hide that
		e.defects = append(e.defects, r.dropoutDefects(s)...)
	}
	e.isIncomplete = r.isTruncated() || slices.ContainsFunc(e.defects, func(d defect) bool { return d.inRecord })
	isWholeSession := r.Info.Session && !r.isTruncated()
	e.isCutShort = s.Interrupted && !isWholeSession
	return e
}

// listDefects writes the defects and then the findings into the summary.
func listDefects(s *results.Summary, e evidence) {
	s.Inconclusive = []string{}
	for _, d := range e.defects {
		if quota := ExhaustedQuota(s); d.tooBusy && quota != "" {
			d.why = quota + " was used up, and " + d.why
		}
		s.Inconclusive = append(s.Inconclusive, d.why)
	}
	s.StoreFindings = nil
	for _, d := range e.findings {
		s.StoreFindings = append(s.StoreFindings, d.why)
	}
	s.Inconclusive = append(s.Inconclusive, s.StoreFindings...)
}

// A basis is the part of the evidence that decides a verdict.
type basis int

const (
	basisNoChecks basis = iota
	basisViolation
	basisDefect
	basisViolationInIncompleteRecord
	basisCutShort
	basisFinding
	basisUndecidedCheck
	basisChecksPassed
)

func (e evidence) basis() basis {
	hasViolation := len(e.invalid) > 0
	switch {
	case hasViolation && !e.isIncomplete:
		return basisViolation
	case len(e.defects) > 0:
		return basisDefect
	case hasViolation:
		return basisViolationInIncompleteRecord
	case e.isCutShort:
		return basisCutShort
	case len(e.findings) > 0:
		return basisFinding
	case !e.hasChecks:
		return basisNoChecks
	case len(e.unknown) > 0:
		return basisUndecidedCheck
	}
	return basisChecksPassed
}

func (b basis) status() results.Status {
	switch b {
	case basisViolation:
		return results.StatusInvalid
	case basisDefect:
		return results.StatusInconclusive
	case basisChecksPassed:
		return results.StatusValid
	}
	return results.StatusUnknown
}

// reasonFor returns the sentence that explains a verdict. The summary must list the defects already.
func (r reading) reasonFor(b basis, s *results.Summary, e evidence) string {
	switch b {
	case basisViolation:
		return violations(*s)
	case basisDefect:
		if more := len(e.defects) - 1; more > 0 {
			return fmt.Sprintf("Inconclusive: %s, and %d more.", s.Inconclusive[0], more)
		}
		return "Inconclusive: " + s.Inconclusive[0] + "."
	case basisViolationInIncompleteRecord:
		return fmt.Sprintf("The run was cut short%s, and its record with it: "+
			"what %s found may come of operations that are missing from it.",
			r.interruptionCause(), checkTitles(e.invalid))
	case basisCutShort:
		return "The run was cut short" + r.interruptionCause() + "; no violation was found up to then."
	case basisFinding:
		return e.findings[0].finding + ". No check failed."
	case basisUndecidedCheck:
		return undecidedReason(s.Checks, e.unknown, s.Unsettled != nil)
	case basisChecksPassed:
		return r.validReason(s)
	}
	return "Nothing was checked."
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
	case r.Info.Elsewhere && len(s.Injections) == 0:
		return passed + "; nobody marked a fault."
	case r.Info.Elsewhere:
		return passed + ". Faults were made by others."
	case len(s.Injections) == 0:
		return passed + "; no fault was planned."
	case !slices.ContainsFunc(s.Injections, func(k results.Injection) bool { return !k.Control }):
		return passed + "; nothing was injected, as the fault's size is 0."
	}
	return passed + injectionClause(s.Injections)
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
func injectionClause(injections []results.Injection) string {
	withoutTarget := 0
	stopped := 0
	for _, k := range injections {
		if k.Nothing {
			withoutTarget++
		}
		if k.Stopped {
			stopped++
		}
	}
	if stopped > 0 {
		return fmt.Sprintf("; %d of %d planned faults stopped, as a member did not serve, and none failed otherwise.",
			stopped, len(injections))
	}
	verb := "were"
	if withoutTarget == 1 {
		verb = "was"
	}
	switch withoutTarget {
	case 0:
		return ", and every planned fault was injected, observed and healed."
	case len(injections):
		return "; all planned faults were skipped."
	}
	return fmt.Sprintf("; %d of %d planned faults %s skipped, and all others were injected, observed and healed.",
		withoutTarget, len(injections), verb)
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
