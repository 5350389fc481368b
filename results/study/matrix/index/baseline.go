package index

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/reckon-bench/reckon/reckon/lib/human"
	"github.com/reckon-bench/reckon/results"
)

// A Baseline is the comparison of a matrix with earlier ones.
type Baseline struct {
	Dir       string   `json:"directory"`
	Measures  []string `json:"measures,omitempty"` // those of --measure
	Gate      bool     `json:"fail_on_regression"`
	MinChange float64  `json:"min_change,omitempty"` // a share from 0 to 1
	Accept    bool     `json:"accept,omitempty"`
	// GateByDefault is set if --fail-on was not given. The matrix may then have cells that are not run.
	GateByDefault bool `json:"fail_by_default,omitempty"`
	// MinChangeGiven is set if MinChange is not the default, but the user's.
	MinChangeGiven bool `json:"min_change_given,omitempty"`

	Matrices    int      `json:"matrices"` // how many are the baseline of the regressions, or else of any measure
	Regressions int      `json:"regressions"`
	Changes     []Change `json:"changes"`     // regressions first, then what else is worse, improvements, and the rest
	Differences []string `json:"differences"` // in the setup; see DifferencesTitle
	Notes       []string `json:"notes"`
	// Starved counts the gated measures that were worse, but only with runs that other work starved or disturbed.
	Starved int `json:"starved,omitempty"`
	// AlwaysStarved counts the configurations that have no baseline, because all runs of all their nights were starved.
	AlwaysStarved int `json:"always_starved,omitempty"`
	// NeedSLO lists the gated measures of which too few runs have the same SLO, because the file does not set slo.
	NeedSLO []string `json:"need_slo,omitempty"`
	// Unusable lists the gated measures that were not tested, because earlier results had to be left out.
	Unusable []string `json:"unusable,omitempty"`
	// Unmeasured lists the gated measures that no run has, or that a configuration had in all earlier runs only.
	Unmeasured []string `json:"unmeasured,omitempty"`
	// Unpaired lists the configurations whose version of the system is new, while more or fewer versions have vanished.
	// It is unknown whose history they continue, until a matrix is accepted.
	Unpaired []string `json:"unpaired,omitempty"`
	// WithoutHistory counts the configurations that begin a baseline. They pass, as a first matrix does.
	WithoutHistory int `json:"without_history,omitempty"`
	// Needed lists the earlier matrices that the next comparison needs, by their paths below Dir.
	Needed []string `json:"needed,omitzero"`
	// AcceptCommand makes this result the new normal. It is set if a change has stopped the gate.
	AcceptCommand string `json:"accept_command,omitempty"`
}

// A ChangeState is the outcome of testing one measure. It is empty in the matrices of older releases.
type ChangeState string

// The states of a change.
const (
	ChangePassed    ChangeState = "passed"
	ChangeWorse     ChangeState = "worse"
	ChangeAccepted  ChangeState = "accepted"  // the baseline starts again here
	ChangeUndecided ChangeState = "undecided" // there are too few runs, or they are not comparable
	ChangeStarved   ChangeState = "starved"   // it is worse, but the machine may be the cause
)

// LastingGain is the number of results in a row after which a gain becomes the baseline.
const LastingGain = 5

// A Change is one measure of one configuration, now and earlier. Its text is for people.
type Change struct {
	Configuration string    `json:"configuration"`
	Measure       string    `json:"measure"`
	Cell          string    `json:"cell"`       // the name of the cell with the worst value
	Regression    bool      `json:"regression"` // it is worse, and not advisory
	Runs          [2]int    `json:"runs"`       // earlier and now
	Medians       [2]string `json:"medians"`
	Difference    string    `json:"difference"`
	Conclusion    string    `json:"conclusion"`

	// ShortName is what people read in place of Configuration. Older releases did not write it.
	ShortName string `json:"short_name,omitempty"`
	// Label is what people read in place of Measure, if they differ.
	Label string `json:"label,omitempty"`
	// MeasureName is the measure's stable name, whereas Measure is its title. Older releases did not write it.
	MeasureName string      `json:"measure_name,omitempty"`
	State       ChangeState `json:"state,omitempty"`
	// Suspect is set for an undecided measure that would be worse if it were the only test. The next result decides.
	Suspect bool `json:"suspect,omitempty"`
	// Unknown is set for a suspect gated measure that cannot be compared, if chance does not explain that. Conclusion
	// has the cause.
	Unknown bool `json:"unknown,omitempty"`
	// Waiting is set for an undecided measure that is far worse, but has too few runs. It is tested again together with
	// the next results.
	Waiting bool `json:"waiting,omitempty"`
	// Ordinary is set for an undecided measure that has too few runs, but is near the baseline. Like one that passed,
	// it ends a wait or a regression.
	Ordinary bool `json:"ordinary,omitempty"`
	// LeaderHits is set if only the runs count in which the leader was hit. For the outage of all clients, those
	// that hit a pinned client's node are left out too.
	LeaderHits bool `json:"leader_hits,omitempty"`
	// BetterFor counts the results in a row that were better, up to this one.
	BetterFor int `json:"better_for,omitempty"`
	// Advisory is set for a measure that is tested although nothing names it. It never fails the matrix.
	Advisory bool `json:"advisory,omitempty"`
	// WorseFor counts the results in a row that were worse, up to this one or the one before. Since names the first.
	WorseFor int    `json:"worse_for,omitempty"`
	Since    string `json:"since,omitempty"`
	// FirstNights has the starts of the first good matrices, against which a gated measure is tested for a slow drift.
	FirstNights []time.Time `json:"first_nights,omitempty"`
	// Drift is set if the measure is worse only than those. Runs and Medians then describe them.
	Drift bool `json:"drift,omitempty"`
	// Trend is set if the measure is worse.
	Trend *Trend `json:"-"`
}

// A Trend is the recent history of a measure in one configuration.
type Trend struct {
	Points []TrendPoint // the oldest first
}

// A TrendPoint is the median of a measure in one matrix.
type TrendPoint struct {
	Value float64
	Text  string // names the matrix, and gives the value
	Worse bool
}

// Title names the measure for people.
func (c Change) Title() string { return cmp.Or(c.Label, c.Measure) }

// Name names the configuration for people.
func (c Change) Name() string { return cmp.Or(c.ShortName, c.Configuration) }

// IsUndecided reports whether a gated measure neither passes, nor is shown to be worse.
func (c Change) IsUndecided() bool { return !c.Advisory && (c.Unknown || c.State == ChangeStarved) }

func (c Change) isAccepted() bool { return c.State == ChangeAccepted }

// IsWorse reports whether the measure got worse, even if that fails nothing.
func (c Change) IsWorse() bool { return c.Regression || c.State == ChangeWorse }

// Summary returns the change in one line, without its configuration.
func (c Change) Summary() string {
	return fmt.Sprintf("%s %s, now %s: %s", c.Title(), c.Medians[0], c.Medians[1], c.Conclusion)
}

// inConfiguration returns the measure with both values, and where it has them.
func (c Change) inConfiguration() string {
	return fmt.Sprintf("%s %s, now %s, in %s", c.Title(), c.Medians[0], c.Medians[1], c.Configuration)
}

// Fails reports whether a regression fails the matrix. A nil Baseline fails nothing.
func (b *Baseline) Fails() bool { return b != nil && b.Gate && b.Regressions > 0 }

// Inconclusive reports whether the gate cannot pass the matrix because of starved runs. It is false for a nil Baseline.
func (b *Baseline) Inconclusive() bool { return b != nil && b.Gate && b.Starved+b.AlwaysStarved > 0 }

// Status returns what the gate makes of the matrix. It is valid without a gate, and for a nil Baseline.
func (b *Baseline) Status() results.Status {
	switch {
	case b.Fails():
		return results.StatusInvalid
	case b.Inconclusive():
		return results.StatusHarness
	case b != nil && b.Gate && b.hasUnknown():
		return results.StatusUnknown
	}
	return results.StatusValid
}

func (b *Baseline) hasUnknown() bool {
	return len(b.Unmeasured)+len(b.NeedSLO)+len(b.Unpaired) > 0 || slices.ContainsFunc(b.Changes, isUnknown)
}

func isUnknown(c Change) bool { return c.Unknown }

// Headline returns the result in a few sentences.
func (b *Baseline) Headline() string {
	earlier := fmt.Sprintf("%d earlier matrices", b.Matrices)
	if b.Matrices == 1 {
		earlier = "1 earlier matrix"
	}
	remarks, gated := b.remarks(), b.gatedCount()
	switch {
	case len(b.Changes) == 0:
		return "Nothing was compared with earlier results." + remarks
	case b.Regressions > 0:
		return fmt.Sprintf("Worse than %s in %d of %d comparisons.%s", earlier, b.Regressions, gated, remarks)
	case remarks != "":
		return "Compared with " + earlier + "." + remarks
	}
	return "No regression shown against " + earlier + "."
}

// remarks returns the sentences that both the headline and the matrix's reason end with, each after a space.
func (b *Baseline) remarks() (text string) {
	var regressed, advisory, accepted, gained, starved, waiting []string
	var unknown []Change
	undecided := 0
	for _, c := range b.Changes {
		switch {
		case c.Regression:
			regressed = append(regressed, c.Title())
		case c.Unknown:
			unknown = append(unknown, c)
		case c.State == ChangeAccepted:
			accepted = append(accepted, c.Title())
		case c.BetterFor == LastingGain:
			gained = append(gained, c.Title())
		case c.State == ChangeStarved && !c.Advisory:
			starved = append(starved, c.Title())
		case c.State == ChangeWorse && c.Advisory:
			advisory = append(advisory, c.Title())
		case c.Waiting && !c.Advisory:
			waiting = append(waiting, c.Title())
		case c.Ordinary && c.LeaderHits: // most nights have too few hits, and would wait if those were far worse
		case c.State == ChangeUndecided && !c.Advisory:
			undecided++
		}
	}
	list := func(format string, measures []string) {
		if len(measures) > 0 {
			text += fmt.Sprintf(format, strings.Join(slices.Compact(slices.Sorted(slices.Values(measures))), ", "))
		}
	}
	if worst := slices.IndexFunc(b.Changes, func(c Change) bool { return c.Regression }); len(regressed) == 1 {
		text += " Worse: " + b.Changes[worst].inConfiguration() + "."
	} else if worst >= 0 {
		list(" Worse: %s.", regressed)
		text += " Worst: " + b.Changes[worst].inConfiguration() + "."
	}
	text += unknownText(unknown) + unpairedText(b.Unpaired)
	list(" Gated, but not measured: %s.", b.Unmeasured)
	list(" Cannot compare %s, as each run had its own SLO; set slo in the file.", b.NeedSLO)
	if b.AlwaysStarved > 0 {
		text += " No baseline for " + human.CountOf(b.AlwaysStarved, "configuration") +
			", as other work starved every run; use a quieter runner."
	}
	list(" Worse, but inconclusive, as other work starved the nodes: %s.", starved)
	list(" Looks worse, and waits for more runs: %s.", waiting)
	list(" Worse, but not gated: %s.", advisory)
	list(" Accepted as the new normal: %s.", accepted)
	list(" A lasting gain is the new normal: %s.", gained)
	if gated := b.gatedCount(); undecided > 0 {
		text += fmt.Sprintf(" Too few comparable runs: cannot tell in %d of %d comparisons.", undecided, gated)
	} else if gated == 0 && len(b.Changes) > 0 {
		text += " No gated measure was compared."
	}
	list(" Warning: the earlier results cannot be used for %s.", b.Unusable)
	if b.WithoutHistory > 0 {
		text += " No history for " + human.CountOf(b.WithoutHistory, "configuration") + "."
	}
	return text
}

// unknownText returns a remark with the cause of the first change, or "" if there is none.
func unknownText(unknown []Change) string {
	if len(unknown) == 0 {
		return ""
	}
	subject := unknown[0].Title()
	if len(unknown) > 1 {
		subject += fmt.Sprintf(" and %d more", len(unknown)-1)
	}
	return fmt.Sprintf(" Cannot compare %s: %s. If that is intended, use --accept.", subject, unknown[0].Conclusion)
}

// unpairedText returns a remark on the configurations, or "" if there are none.
func unpairedText(names []string) string {
	if len(names) == 0 {
		return ""
	}
	subject := names[0]
	if len(names) > 1 {
		subject += fmt.Sprintf(" and %d more", len(names)-1)
	}
	return " Cannot tell which earlier version to compare with " + subject +
		". Replace versions one for one, or use --accept."
}

func (b *Baseline) gatedCount() (n int) {
	for _, c := range b.Changes {
		if !c.Advisory {
			n++
		}
	}
	return n
}

// WorseOrUndecided returns the changes that keep a gate from passing, the regressions first.
func (b *Baseline) WorseOrUndecided() []Change {
	return slices.DeleteFunc(slices.Clone(b.Changes), func(c Change) bool { return !c.Regression && !c.IsUndecided() })
}

// Compared reports whether any gated measure was compared with earlier results.
func (b *Baseline) Compared() bool {
	return slices.ContainsFunc(b.Changes, func(c Change) bool { return !c.Advisory })
}

// AnyWorse reports whether any measure got worse, even if that fails nothing.
func (b *Baseline) AnyWorse() bool { return slices.ContainsFunc(b.Changes, Change.IsWorse) }

// DifferencesTitle says with which result Differences compares the setup.
func (b *Baseline) DifferencesTitle() string {
	if b.AnyWorse() || slices.ContainsFunc(b.Changes, isUnknown) {
		return "What differs from the last good result"
	}
	return "What differs from the latest earlier result"
}

// Largest returns the changes that summaries show: up to 50 that are worse, unknown, waiting, starved or accepted, and
// the five largest other changes of gated measures.
func (b *Baseline) Largest() (shown []Change) {
	others := 0
	for _, c := range b.Changes {
		isOpen := c.Unknown || c.State == ChangeStarved || (c.Waiting && !c.Advisory)
		if c.IsWorse() || c.State == ChangeAccepted || isOpen {
			shown = append(shown, c)
		} else if !c.Advisory && others < 5 {
			shown, others = append(shown, c), others+1
		}
	}
	return shown[:min(len(shown), 50)]
}
