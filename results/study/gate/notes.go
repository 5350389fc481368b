package gate

import (
	"fmt"
	"slices"

	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/study/compare"
)

// A remark is a note that applies to some configurations or directories.
type remark struct {
	text, first string
	subjects    map[string]bool
}

func (c *comparer) note(text, subject string) {
	i := slices.IndexFunc(c.remarks, func(r remark) bool { return r.text == text })
	if i < 0 {
		i, c.remarks = len(c.remarks), append(c.remarks, remark{text, subject, map[string]bool{}})
	}
	c.remarks[i].subjects[subject] = true
}

// noteRemoved names the configurations that the last night of the same file had, and the current one lacks. Removing
// a configuration ends its regression too. A shard always lacks some.
func (c *comparer) noteRemoved() {
	if c.current.Shard.Of > 1 {
		return
	}
	for _, last := range slices.Backward(c.earlier) {
		if last.Shard.Of > 1 || !last.hasSameFile(c.current) {
			continue
		}
		continued := map[*result]bool{}
		for _, now := range c.current.resultsInOrder() {
			continued[newLineage(now).step(last, nil)] = true
		}
		for _, r := range last.resultsInOrder() {
			switch {
			case continued[r]:
			case r.hasRegression():
				c.note("No longer in the matrix, after a regression in the last night", r.Name)
			default:
				c.note("No longer in the matrix", r.Name)
			}
		}
		return
	}
}

// noteUntested says why a gated series could not be tested, if so.
func (c *comparer) noteUntested(s *series, comparison *compare.Comparison) {
	name := s.now.Name
	title := s.title()
	r := s.cell.Result(s.measure.Name)
	isMeasured := r != nil && r.B.N > 0
	if s.leftOut && isMeasured {
		c.note("Left out, as they are unreadable or have another definition of "+title, "earlier results of "+name)
	}
	unusable := s.leftOut
	switch {
	case len(s.now.runs) == 0 && s.leaderHits:
		c.note("Failovers were not compared, as no run hit the leader", name)
	case len(s.now.runs) == 0:
		c.note("Not compared, as no run is conclusive", name)
	case (s.restarted && len(s.recent) == 0) || s.isAlwaysStarved(): // newSeries has noted it
	case s.isNew:
		c.note("No earlier results", name)
		unusable = c.skippedNights && len(c.earlier) == 0
	case s.needsSLO(comparison):
		c.note("Too few runs remain, as the others had their own SLO and have only a summary", name)
		if !slices.Contains(c.NeedSLO, title) {
			c.NeedSLO = append(c.NeedSLO, title)
		}
		return
	case s.leaderHits && isMeasured && r.A.N == 0:
		c.note("Failovers were not compared, as the baseline has no hit on the leader", name)
	case !isMeasured || r.A.N == 0:
		c.note("Not compared, as one side has no "+title, name)
		unusable = true
	case r.NotComparable != "":
		c.note("Not comparable", name+": "+r.NotComparable)
	case !comparison.CanDiffer(r):
		c.noteTooFewRuns(s, comparison.RepeatsNeeded(r))
	default:
		return
	}
	if unusable && isMeasured && !slices.Contains(c.Unusable, title) {
		c.Unusable = append(c.Unusable, title)
	}
}

// noteTooFewRuns advises more repeats, unless the file is not the reason why runs are lacking.
func (c *comparer) noteTooFewRuns(s *series, repeatsNeeded int) {
	const tooFew = "Too few runs for any change to be significant"
	const maxAdvised = 100
	if s.waits && !s.canEverDecide() {
		c.note("The baseline is too small ever to decide, so repair the change or use --accept", s.now.Name)
	}
	repeats := len(s.now.Cells)
	switch {
	case s.leaderHits: // few hits are usual
	case len(s.now.runs) < repeats:
		c.note(tooFew+", as some are unfinished or inconclusive", s.now.Name)
	case len(s.pooled) == 0 && repeats < repeatsNeeded && repeatsNeeded <= maxAdvised:
		c.note(fmt.Sprintf("%s; %d repeats a night would be enough", tooFew, repeatsNeeded), s.now.Name)
	default:
		c.note(tooFew, s.now.Name)
	}
}

// recordNotes sets the notes, with the warnings of the baselines' runs.
func (c *comparer) recordNotes(all []*series, comparison *compare.Comparison) {
	warnings, counted := results.Doubts{}, map[string]bool{}
	for _, s := range all {
		for _, run := range s.cell.Runs[0] {
			if len(run.Findings.Doubts) > 0 && !counted[run.Dir] {
				warnings.Add(run.Findings.Doubts)
				counted[run.Dir] = true
			}
		}
	}
	if len(warnings) > 0 {
		c.note("Warning for the earlier runs", warnings.String())
	}
	for _, n := range comparison.Notes {
		c.note("Left out", n)
	}
	for _, r := range c.remarks {
		more := ""
		if n := len(r.subjects) - 1; n > 0 {
			more = fmt.Sprintf(", and %d more", n)
		}
		c.Notes = append(c.Notes, r.text+": "+r.first+more+".")
	}
	if c.Fails() {
		c.Notes = append(c.Notes, "If the change is intended, --accept makes it the new normal.")
	}
}
