package gate

import (
	"cmp"
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"github.com/reckon-bench/reckon/reckon/lib/human"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/judge/measure"
	"github.com/reckon-bench/reckon/results/study/compare"
	"github.com/reckon-bench/reckon/results/study/matrix/index"
)

// record sets the results of the comparison.
func (c *comparer) record(all []*series, comparison *compare.Comparison) {
	byCell := map[*compare.Cell]*series{}
	for _, s := range all {
		byCell[s.cell] = s
		if !s.advisory && !s.doesNotApply() {
			c.noteUntested(s, comparison)
		}
	}
	c.recordUnmeasured(all)
	c.WithoutHistory = countConfigurations(all, (*series).beginsBaseline)
	c.AlwaysStarved = countConfigurations(all, (*series).isAlwaysStarved)
	var regressed, advised []*series
	moreErrors := withMoreErrors(all)
	shortNames := c.current.ShortNames()
	for _, r := range comparison.Ranked() {
		s := byCell[r.Cell]
		r.Result = cmp.Or(s.drift, r.Result)
		change := c.newChange(s, r, comparison, !moreErrors[s.now.Group] && s.isGain(r.Result))
		change.ShortName = shortNames[change.Configuration]
		c.Changes = append(c.Changes, change)
		if change.Regression {
			c.Regressions++
		}
		if change.Regression || change.Unknown {
			regressed = append(regressed, s)
		} else if change.IsWorse() {
			advised = append(advised, s)
		} else if change.State == index.ChangeStarved && !s.advisory {
			c.Starved++
		}
	}
	rank := func(c index.Change) int {
		order := []bool{c.Regression, c.Unknown, c.IsWorse(), c.Waiting && !c.Advisory, !c.Advisory, true}
		return slices.Index(order, true)
	}
	slices.SortStableFunc(c.Changes, func(a, b index.Change) int { return rank(a) - rank(b) })
	if len(regressed) > 0 { // an advisory measure may have been worse for months, and would bury their cause
		c.recordDifferences(regressed, all)
	} else {
		c.recordDifferences(advised, all)
	}
	c.recordNights(all, regressed)
	c.recordNotes(all, comparison)
	if c.Gate && len(regressed)+len(c.Unpaired) > 0 {
		c.AcceptCommand = c.acceptCommand()
	}
}

// acceptCommand returns the command that repeats the comparison with --accept.
func (c *comparer) acceptCommand() string {
	args := []string{"reckon matrix --resume", results.Quote(c.current.shownDir), "--baseline", results.Quote(c.Dir)}
	for _, name := range c.Measures {
		args = append(args, "--measure", results.Quote(name))
	}
	if c.MinChangeGiven {
		args = append(args, fmt.Sprintf("--min-change %.6g%%", 100*c.MinChange))
	}
	return strings.Join(append(args, "--accept"), " ")
}

func (c *comparer) newChange(s *series, r compare.CellResult, comparison *compare.Comparison, gain bool) index.Change {
	change := index.Change{
		Configuration: r.Cell.Name, Measure: s.title(), MeasureName: s.measure.Name, Cell: s.worstCell(),
		Advisory: s.advisory, Runs: [2]int{r.A.N, r.B.N}, Medians: r.Medians(), Difference: r.ChangeText(),
		Conclusion: comparison.Conclusion(r.Result), State: index.ChangePassed, LeaderHits: s.leaderHits,
		FirstNights: s.referenceNights(), Drift: s.drift != nil,
	}
	if rest, ok := strings.CutPrefix(change.Measure, measure.Unanswered); ok { // scripts select it as "errors"
		change.Label, change.Measure = change.Measure, measure.Errors+rest
	}
	s.describeGaps(&change, r.Result)
	if n := len(s.pending); n > 0 {
		previous := s.pending[n-1].change(s.test) // the first pending night may have been deleted
		change.WorseFor = previous.WorseFor
		change.Since = previous.Since
	}
	looksWorse := !r.Differs && s.measure.Worse(float64(r.Difference))
	stillWorse := looksWorse && s.isStillWorse(r.Result, comparison)
	if stillWorse {
		change.Conclusion = "still looks worse since " + change.Since + "; not significant"
	}
	unresolved := stillWorse || r.NotComparable != ""
	suspect := r.Suspect || (looksWorse && s.standsOut(r.Result))
	staysWorse := s.stillDrifted || (unresolved && len(s.pending) > 0)
	switch {
	case (r.Regression || r.Unknown) && s.starved:
		change.State = index.ChangeStarved
		change.Conclusion += ", but starved"
	case r.Disturbed && !c.Accept:
		change.State = index.ChangeStarved
		change.Conclusion = cmp.Or(r.NotComparable, change.Conclusion) + ", but disturbed"
	case c.Accept && (r.Differs || suspect || gain || (s.waits && !s.starved) || staysWorse):
		change.State = index.ChangeAccepted
		change.Conclusion += ", accepted"
	case r.Regression:
		change.State = index.ChangeWorse
		change.Regression = !s.advisory
		change.Trend = s.trend()
		c.countAsWorse(&change)
		change.Conclusion += " since " + change.Since
		if s.advisory {
			change.Conclusion += "; not gated"
		}
	case suspect || s.waits:
		change.State = index.ChangeUndecided
		change.Suspect = suspect
		change.Waiting = s.waits
		change.Unknown = r.Unknown && !s.advisory
		c.countAsWorse(&change)
		change.Conclusion = "looks worse; waits for more runs"
		if suspect {
			change.Conclusion = cmp.Or(r.NotComparable, "looks worse; the next result decides")
		}
	case gain:
		change.BetterFor = len(s.gains) + 1
		change.Conclusion += fmt.Sprintf("; gain %d of %d", change.BetterFor, index.LastingGain)
	case unresolved || !comparison.CanDiffer(r.Result):
		change.State = index.ChangeUndecided
		change.Ordinary = !unresolved
	}
	if s.drift != nil {
		change.Conclusion += "; a slow drift from the good nights since " + s.reference[0].night.label()
	}
	if len(s.pooled) > 0 {
		change.Conclusion += "; tested with " + human.CountOf(len(s.pooled), "earlier night")
	}
	return change
}

// countAsWorse adds the current night to the results in a row that were worse.
func (c *comparer) countAsWorse(change *index.Change) {
	change.WorseFor++
	change.Since = cmp.Or(change.Since, c.current.label())
}

// worstCell returns the name of the current cell with the worst value.
func (s *series) worstCell() (name string) {
	var worst float64
	for _, run := range s.cell.Runs[1][:len(s.now.runs)] { // the cell's runs have the SLO of the comparison
		v, ok := run.Values[s.measure.Name]
		if ok && (name == "" || s.measure.Worse(v-worst)) {
			name = filepath.Base(run.Dir)
			worst = v
		}
	}
	return name
}

// recordDifferences lists how the setup differs from the last good result of the series that are worse. If there are
// none, it uses the latest result of all series.
func (c *comparer) recordDifferences(worse, all []*series) {
	for _, s := range worse {
		c.addDifferences(latest(s.comparedWith(), 1)[0], s.now)
	}
	if len(worse) > 0 {
		return
	}
	var done *result
	for _, s := range all {
		if s.now != done && len(s.recent) > 0 && len(s.now.runs) > 0 {
			c.addDifferences(s.recent[len(s.recent)-1], s.now)
			done = s.now
		}
	}
}

func (c *comparer) addDifferences(before, now *result) {
	differences := compare.Differences(before.runs[0], now.runs[0])
	if a, b := before.night.Tag, now.night.Tag; a != b {
		differences = append(differences, fmt.Sprintf("tag: %s, now %s", cmp.Or(a, "none"), cmp.Or(b, "none")))
	}
	for _, d := range differences {
		if !slices.Contains(c.Differences, d) {
			c.Differences = append(c.Differences, d)
		}
	}
}

// recordNights lists the nights that must be kept, and counts those that the headline speaks of.
func (c *comparer) recordNights(all, regressed []*series) {
	c.Matrices, c.Needed = cmp.Or(countComparedNights(regressed), countComparedNights(all)), []string{}
	needed := map[*night]bool{}
	for _, n := range c.untestedReferences() {
		needed[n] = true
	}
	for _, s := range all {
		lastFlagged := latest(s.pendingWith(isFlagged), 1)
		lastWorse := latest(s.pendingWith(index.Change.IsWorse), 1)
		kept := slices.Concat(s.good, s.reference, lastFlagged, lastWorse, s.waitingOrWorse(), s.witnesses, s.gains)
		for _, r := range kept {
			needed[r.night] = true
		}
	}
	for _, n := range c.earlier {
		if needed[n] {
			c.Needed = append(c.Needed, n.path)
		}
	}
}

func countComparedNights(all []*series) int {
	nights := map[*night]bool{}
	for _, s := range all {
		for _, r := range s.comparedWith() {
			nights[r.night] = true
		}
	}
	return len(nights)
}
