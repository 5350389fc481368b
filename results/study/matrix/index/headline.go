package index

import (
	"fmt"
	"slices"
	"strings"

	"github.com/reckon-bench/reckon/reckon/lib/human"
	"github.com/reckon-bench/reckon/results"
)

// headlineItems is how many measures or changed settings a headline lists.
const headlineItems = 3

// HeadlineLines returns the night's conclusion in one line. If a measure is worse or undecided, a second line says
// what has changed in the setup. A nil Baseline has no lines.
func (b *Baseline) HeadlineLines() []string {
	if b == nil {
		return nil
	}
	if open := b.WorseOrUndecided(); len(open) > 0 {
		return []string{describeFirst(open), b.changedLine()}
	}
	if cause := b.uncomparedCause(); cause != "" {
		return []string{"Undecided: " + cause + "."}
	}
	return []string{b.passingLine()}
}

// Headline returns HeadlineLines as one line.
func (b *Baseline) Headline() string { return strings.Join(b.HeadlineLines(), " ") }

// GateLeads reports whether the gate's headline begins the matrix's reason. It does if the gate stops the matrix, and
// no cell has a worse status. A violated guarantee always comes first.
func (idx *Index) GateLeads() bool {
	status := idx.Baseline.Status()
	return status != results.StatusValid && status == idx.Worst() && idx.Verdict != results.StatusInvalid
}

// addHeadline adds the gate's headline to the reason.
func (idx *Index) addHeadline() {
	if idx.GateLeads() {
		idx.Reason = idx.Baseline.Headline() + " " + idx.Reason
	} else if idx.Baseline != nil {
		idx.Reason += " " + idx.Baseline.Headline()
	}
}

// ReasonLines returns the reason as banners show it.
func (idx *Index) ReasonLines() []string { return idx.Baseline.SplitReason(idx.Reason) }

// SplitReason divides a matrix's reason into lines. A headline that stops the gate has lines of its own.
func (b *Baseline) SplitReason(reason string) []string {
	before, after, found := strings.Cut(reason, b.Headline())
	if !found || b.Status() == results.StatusValid {
		return []string{reason}
	}
	lines := slices.Concat([]string{strings.TrimSpace(before)}, b.HeadlineLines(), []string{strings.TrimSpace(after)})
	return slices.DeleteFunc(lines, func(line string) bool { return line == "" })
}

// OtherDifferences returns those of Differences that the headline does not list.
func (b *Baseline) OtherDifferences() []string {
	if len(b.WorseOrUndecided()) == 0 {
		return b.Differences
	}
	return b.Differences[min(len(b.Differences), headlineItems):]
}

// describeFirst gives the first change with its values, and counts the other configurations that share its conclusion.
func describeFirst(open []Change) string {
	first := open[0]
	conclusion := "Undecided"
	if first.Regression {
		conclusion = "Worse"
	}
	others := map[string]bool{}
	for _, c := range open {
		isAlike := c.Regression == first.Regression && c.MeasureName == first.MeasureName
		if isAlike && c.Configuration != first.Configuration {
			others[c.Configuration] = true
		}
	}
	place := first.Name()
	if len(others) > 0 {
		place += " and " + human.CountOf(len(others), "other configuration")
	}
	return fmt.Sprintf("%s: %s %s, now %s, in %s.", conclusion, first.Title(), first.Medians[0], first.Medians[1], place)
}

func (b *Baseline) changedLine() string {
	if len(b.Differences) == 0 {
		return "Changed: nothing in the setup."
	}
	var shown []string
	for _, d := range b.Differences[:min(len(b.Differences), headlineItems)] {
		shown = append(shown, strings.Replace(d, ": ", " ", 1))
	}
	if more := len(b.Differences) - len(shown); more > 0 {
		shown = append(shown, fmt.Sprintf("and %d more", more))
	}
	return "Changed: " + strings.Join(shown, "; ") + "."
}

// uncomparedCause says why something that is gated could not be compared with its history, or returns "".
func (b *Baseline) uncomparedCause() string {
	list := func(items []string) string { return human.JoinFirst(items, headlineItems) }
	switch {
	case b.lacksHistory() && b.Unstored:
		return "--baseline has no earlier night, and this one is not stored there; add --keep 30"
	case b.lacksHistory():
		return "the history is lost, as the directory of --baseline was missing; this night begins a new one"
	case b.AlwaysStarved > 0:
		return "all earlier runs of " + human.CountOf(b.AlwaysStarved, "configuration") +
			" were disturbed; use a quieter runner"
	case len(b.Unpaired) > 0:
		return "it is unclear which earlier version to compare with " + human.JoinFirst(b.Unpaired, 1) +
			"; replace versions one for one, or use --accept"
	case len(b.Unusable) > 0:
		return "no earlier result can be used for " + list(b.Unusable) + ", so this night begins a new baseline"
	case len(b.Unmeasured) > 0:
		return "gated, but not measured: " + list(slices.Sorted(slices.Values(b.Unmeasured)))
	case len(b.NeedSLO) > 0:
		return "each run had its own SLO for " + list(b.NeedSLO) + "; set slo in the file"
	}
	return ""
}

// passingLine is the headline of a night in which no gated measure is worse or undecided.
func (b *Baseline) passingLine() string {
	sentences := []string{"Nothing was compared."}
	if b.Compared() {
		sentences[0] = "Same as " + human.CountOf(b.Matrices, "earlier night") + "."
	}
	list := func(heading string, matches func(Change) bool) {
		var titles []string
		for _, c := range b.Changes {
			if matches(c) && !slices.Contains(titles, c.Title()) {
				titles = append(titles, c.Title())
			}
		}
		if len(titles) > 0 {
			sentences = append(sentences, heading+": "+human.JoinFirst(titles, headlineItems)+".")
		}
	}
	if slices.ContainsFunc(b.Changes, Change.isAccepted) {
		sentences = nil
		list("Accepted as the new normal", Change.isAccepted)
	}
	list("The regression is gone", func(c Change) bool { return c.Recovery == RecoveryFull })
	list("Passes again, but is not back to normal", func(c Change) bool { return c.Recovery == RecoveryPartial })
	list("Better", func(c Change) bool { return c.Better && c.BetterFor < LastingGain })
	list("A lasting gain is the new normal", func(c Change) bool { return c.BetterFor >= LastingGain })
	list("Worse, but not gated", Change.IsWorse)
	if b.WithoutHistory > 0 {
		sentences = append(sentences, "No history for "+human.CountOf(b.WithoutHistory, "configuration")+".")
	}
	return strings.Join(sentences, " ")
}
