package drill

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/reckon-bench/reckon/reckon/apprecord"
	"github.com/reckon-bench/reckon/reckon/lib/human"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/show/scorecard"
)

// A Report is the result of a drill. The terminal, the page, JUnit and the job summary all show the same one. Its text
// comes from users, and must be escaped.
type Report struct {
	Verdict  results.Status
	Headline string // without the verdict
	Problems []*Problem
	Rows     []Row
	Covered  []apprecord.Coverage
	Notes    []string
	Resume   string // the command that continues it, without the directory

	Unsupported []string // see Drill.Unsupported
}

// A Row is a scenario in a report.
type Row struct {
	Mark, Name, Text string
	Result           *Result // nil if it was skipped
	FailsByWarning   bool
}

// The marks before a problem or a scenario.
const (
	passedMark    = "✓"
	restartMark   = "↻"
	failedMark    = "✗"
	warningMark   = "!"
	undecidedMark = "?"
	skippedMark   = "-"
)

// outcome returns the word for a verdict of a scenario or of a drill.
func outcome(verdict results.Status) string {
	switch verdict {
	case results.StatusValid:
		return "passed"
	case results.StatusInvalid:
		return "failed"
	}
	return verdict.Label()
}

// Outcome returns the row's mark in words.
func (r Row) Outcome() string {
	switch r.Mark {
	case skippedMark:
		return "skipped"
	case warningMark:
		return "warning"
	case restartMark:
		return "passed after a restart"
	}
	return outcome(r.Result.Verdict)
}

// ScenarioOutcome returns the words for a scenario that has just ended.
func (d *Drill) ScenarioOutcome(r *Result, failOnWarning bool) string {
	switch {
	case d.Report([]*Result{r}).Rows[0].Mark != warningMark:
		return outcome(r.Verdict)
	case failOnWarning:
		return "failed by a warning"
	}
	return "passed with a warning"
}

// Status returns the verdict as the headline has it.
func (r *Report) Status() string { return strings.ToUpper(outcome(r.Verdict)) }

// FailOnWarning makes the drill fail if a scenario has a warning.
func (r *Report) FailOnWarning() {
	for i, row := range r.Rows {
		r.Rows[i].FailsByWarning = row.Mark == warningMark
		if r.Rows[i].FailsByWarning && r.Verdict != results.StatusInvalid {
			r.Verdict = results.StatusInvalid
			r.Headline = "By --fail-on warning. " + r.Headline
		}
	}
}

// ProblemsIn returns the problems that the scenario has shown.
func (r *Report) ProblemsIn(name string) []*Problem {
	isElsewhere := func(p *Problem) bool { return !slices.Contains(p.Scenarios, name) }
	return slices.DeleteFunc(slices.Clone(r.Problems), isElsewhere)
}

// Report returns the result of the scenarios. A saved drill has only its runs, so its Drill is the zero value.
func (d *Drill) Report(all []*Result) *Report {
	all = slices.SortedStableFunc(slices.Values(all), func(a, b *Result) int {
		return compareFirst(a.Scenario, b.Scenario)
	})
	r := &Report{Verdict: results.StatusValid, Problems: groupProblems(all), Covered: joinCoverage(all)}
	for _, result := range all {
		r.Verdict, r.Rows = r.Verdict.Worst(result.Verdict), append(r.Rows, d.row(result, r.ProblemsIn(result.Name)))
	}
	r.Headline = r.describeCounts()
	if r.Unsupported = d.Unsupported; len(r.Unsupported) > 0 {
		if r.Verdict == results.StatusValid {
			r.Verdict = results.StatusUnknown
			r.Headline = "No failure in " + r.Headline
		}
		r.Headline += ". This machine cannot run " + listNames(r.Unsupported, maxTitleNames)
	}
	if d.LeftOut > 0 {
		r.Headline += fmt.Sprint("; --only left out ", d.LeftOut)
	}
	r.Headline += "." + d.describeHoldings(all, r.Covered)
	for _, name := range Names() {
		if why := d.Skipped[name]; why != "" {
			r.Rows = append(r.Rows, Row{Mark: skippedMark, Name: name, Text: why})
		}
	}
	r.Notes = slices.Concat(describeGivenUp(slices.Concat(d.GivenUp, d.GivenUpLater)), d.Gaps)
	r.Notes = appendNew(r.Notes, ruleNotes(all)...)
	if slices.ContainsFunc(all, (*Result).hasUncheckedValues) {
		r.Notes = append(r.Notes, "the values that it writes were not checked; add an --app-probe that fails on a wrong one")
	}
	return r
}

func (d *Drill) row(r *Result, problems []*Problem) Row {
	row := Row{Mark: passedMark, Name: r.Name, Result: r}
	var parts []string
	switch o := r.observed(); {
	case r.Verdict == results.StatusInvalid:
		row.Mark = failedMark
	case r.Verdict != results.StatusValid || o == nil:
		row.Mark = undecidedMark
		parts = []string{r.Reason}
	case d.Format == 0 && countHeld(o) < d.Held: // with expectations, such a run is inconclusive
		row.Mark = warningMark
		parts = []string{"less was checked: before the fault it held " + scorecard.AppHoldings(o)}
	case len(problems) > 0:
		row.Mark = warningMark
	default:
		parts = []string{r.describeNoticing() + describePass(r.App)}
	}
	for _, p := range problems {
		parts = append(parts, strings.TrimSpace(p.what+" "+listNames(p.Keys, maxTitleNames)))
	}
	if longest := r.longestOverlap(); longest > 0 {
		parts = append(parts, "two leaders for "+human.Length(1e3*longest))
	}
	if n := r.restarts(); n > 0 {
		parts = append(parts, "needed "+human.CountOf(n, "restart"))
		if row.Mark == passedMark {
			row.Mark = restartMark
		}
	}
	row.Text = strings.Join(parts, "; ")
	return row
}

// describeCounts returns text such as "2 problems, in 7 of 12 scenarios; 1 warning".
func (r *Report) describeCounts() string {
	var warnings, worst, undecided, restarted int
	for _, p := range r.Problems {
		if p.Warning {
			warnings++
		}
	}
	for _, row := range r.Rows {
		if row.Result.Verdict == r.Verdict {
			worst++
		} else if row.Mark == undecidedMark {
			undecided++
		}
		if row.Result.restarts() > 0 {
			restarted++
		}
	}
	text := fmt.Sprintf("%d of %d scenarios", worst, len(r.Rows))
	if len(r.Rows) == 1 {
		text = "1 scenario"
	}
	if failures := len(r.Problems) - warnings; failures > 0 {
		text = human.CountOf(failures, "problem") + ", in " + text
	}
	if undecided > 0 {
		text += fmt.Sprintf("; %d more undecided", undecided)
	}
	if restarted > 0 {
		text += fmt.Sprintf("; %d passed after a restart", restarted)
	}
	if warnings > 0 {
		text += "; " + human.CountOf(warnings, "warning")
	}
	return text
}

// describeHoldings returns text such as " Holds: svc/* (TTL 10 s). Watches: cfg/.". Older runs give only numbers.
func (d *Drill) describeHoldings(all []*Result, covered []apprecord.Coverage) (text string) {
	ttl := 0.0
	numbers := d.Holdings
	for _, r := range all {
		if o := r.observed(); o != nil {
			ttl = max(ttl, o.LongestTTL())
			numbers = cmp.Or(numbers, scorecard.AppHoldings(o))
		}
	}
	for _, c := range covered {
		switch names := listNames(c.Names, maxTitleNames); apprecord.Rule(c.Label) {
		case apprecord.Registrations:
			text = fmt.Sprintf(" Holds: %s (TTL %.0f s).", names, ttl) + text
		case apprecord.Watches:
			text += " Watches: " + names + "."
		case apprecord.Polls:
			text += " Polls: " + names + "."
		case apprecord.Orphans:
			text += " Locks: " + names + "."
		}
	}
	if text == "" && numbers != "" {
		return " Holds: " + numbers + "."
	}
	return text
}

// joinCoverage returns what the decided scenarios covered, with the rules first.
func joinCoverage(all []*Result) (joined []apprecord.Coverage) {
	for _, rule := range apprecord.Rules() {
		joined = append(joined, apprecord.Coverage{Label: string(rule)})
	}
	for _, r := range all {
		for _, c := range r.Covered() {
			i := slices.IndexFunc(joined, func(j apprecord.Coverage) bool { return j.Label == c.Label })
			if i < 0 {
				i = len(joined)
				joined = append(joined, apprecord.Coverage{Label: c.Label})
			}
			joined[i].Names = appendNew(joined[i].Names, c.Names...)
		}
	}
	return slices.DeleteFunc(joined, func(c apprecord.Coverage) bool { return len(c.Names) == 0 })
}

// ruleNotes returns a line for each rule that no scenario checked, and for each thing that a kept rule left out.
func ruleNotes(all []*Result) (lines []string) {
	for _, name := range apprecord.Rules() {
		var checked bool
		var why, leftOut, gaps string
		for _, r := range all {
			if r.observed() == nil {
				continue
			}
			switch rule := r.observed().Rule(string(name)); {
			case rule.IsKept():
				checked = true
				gaps = cmp.Or(gaps, rule.Detail)
			case rule.IsBroken(), rule.Outcome == string(apprecord.RuleWarned):
				checked = true
			case rule.Detail != "" && slices.Contains(r.scenario().ignores, name): // the drill added that --app-ignore
				leftOut = r.Scenario + " leaves it out, because --app-change may alter what the application needs"
			default:
				why = cmp.Or(why, rule.Detail)
			}
		}
		if why = cmp.Or(why, leftOut); !checked && why != "" {
			lines = append(lines, fmt.Sprintf("the rule %s was not checked: %s", name, why))
		}
		lines = append(lines, describeGaps(name, strings.Split(gaps, "; "))...)
	}
	return lines
}

func describeGaps(rule apprecord.Rule, gaps []string) (lines []string) {
	for _, gap := range gaps {
		if gap != "" {
			lines = append(lines, fmt.Sprintf("the rule %s is incomplete: %s", rule, gap))
		}
	}
	return lines
}
