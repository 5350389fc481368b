package report

import (
	"cmp"
	"fmt"
	"hash/crc32"
	"iter"
	"slices"
	"strings"
	"time"
	"unicode"

	"github.com/reckon-bench/reckon/reckon/apprecord"
	"github.com/reckon-bench/reckon/results"
)

// AppProblemLogs yields the lines of a process's log, as results.Logs.LinesOf does.
type AppProblemLogs func(source string) iter.Seq[results.LogLine]

const (
	maxQuotes     = 2 // for each problem
	maxQuoteWidth = 200
	maxShapes     = 10_000 // of one log
	// evidenceLag is by how much an event may be recorded later than the application has logged it.
	evidenceLag = time.Second
)

// appProblemAnchor returns the ID of a log line in the run's report.
func appProblemAnchor(l results.LogLine) string {
	return fmt.Sprintf("log-%d-%08x", l.At, crc32.ChecksumIEEE([]byte(l.Source+l.Message+l.Fields)))
}

// quoteLine returns a log's line for a timeline. Its anchor keeps it out of what is published.
func quoteLine(label string, l results.LogLine) AppProblemLine {
	return AppProblemLine{At: l.At, Text: label + ": " + l.Text(maxQuoteWidth), Anchor: appProblemAnchor(l)}
}

// noteProblemTime notes the time from the first fault or evidence to the last evidence.
func (r *run) noteProblemTime(problems []apprecord.Problem, faults []AppProblemLine) {
	r.problemBegan = results.LogEnd
	r.waitEnded = results.LogBeginning
	if len(faults) > 0 {
		r.problemBegan = faults[0].At
	}
	for _, p := range problems {
		for _, e := range p.Evidence {
			r.problemBegan = min(r.problemBegan, e.At-r.loadStart-evidenceLag)
			r.waitEnded = max(r.waitEnded, e.At-r.loadStart)
		}
	}
}

// topics match the log lines that are about a rule's subject.
var topics = map[apprecord.Rule][]string{
	apprecord.Registrations: {"lease", "alive", "session", "regist"},
	apprecord.Watches:       {"watch", "compact"},
	apprecord.Updates:       {"watch", "compact"},
	apprecord.Leader:        {"lease", "session", "lead", "elect", "campaign"},
	apprecord.Leases:        {"lease", "alive", "session"},
}

// linesAbout returns the lines that mention the rule's subject. Without such lines, it returns those that mention no
// other rule's.
func linesAbout(rule apprecord.Rule, lines []AppProblemLine) []AppProblemLine {
	if topics[rule] == nil {
		return lines
	}
	var about, neutral []AppProblemLine
	for _, l := range lines {
		text := strings.ToLower(l.Text)
		mentions := func(r apprecord.Rule) bool {
			return slices.ContainsFunc(topics[r], func(word string) bool { return strings.Contains(text, word) })
		}
		if mentions(rule) {
			about = append(about, l)
		} else if !slices.ContainsFunc(apprecord.Rules(), mentions) {
			neutral = append(neutral, l)
		}
	}
	if len(about) > 0 {
		return about
	}
	return neutral
}

// logLines returns the unusual lines of the problem's instances that are nearest in time to one of its own events.
func (r *run) logLines(p apprecord.Problem, own []AppProblemLine) (lines []AppProblemLine) {
	quoted := map[string]bool{}
	for _, e := range r.events {
		if e.Kind == apprecord.Kind && e.Step == apprecord.Started && concerns(p, e.Subject) && !quoted[e.Subject] {
			lines = append(lines, r.unusualLines(e.Subject)...)
			quoted[e.Subject] = true
		}
	}
	distance := func(l AppProblemLine) time.Duration {
		nearest := results.LogEnd
		for _, event := range own {
			nearest = min(nearest, (l.At - event.At).Abs())
		}
		return nearest
	}
	lines = linesAbout(p.Rule, lines)
	slices.SortStableFunc(lines, func(a, b AppProblemLine) int { return cmp.Compare(distance(a), distance(b)) })
	return lines[:min(len(lines), maxQuotes)]
}

// unusualLines returns the first line of each shape that the instance had not logged before the problem began.
func (r *run) unusualLines(instance string) []AppProblemLine {
	lines, known := r.unusual[instance]
	if known {
		return lines
	}
	host := apprecord.Host(instance)
	seen := map[string]bool{}
	for l := range r.logs(apprecord.LogSource(instance)) {
		if l.At > r.waitEnded || len(seen) == maxShapes {
			break
		}
		shape := lineShape(l)
		if !seen[shape] && l.At >= r.problemBegan {
			lines = append(lines, quoteLine("log of "+host, l))
		}
		seen[shape] = true
	}
	r.unusual[instance] = lines
	return lines
}

// lineShape returns the line's words, without those that have a digit, such as times and IDs.
func lineShape(l results.LogLine) string {
	isSeparator := func(r rune) bool { return !unicode.IsLetter(r) && !unicode.IsDigit(r) }
	hasDigit := func(word string) bool { return strings.ContainsFunc(word, unicode.IsDigit) }
	return strings.Join(slices.DeleteFunc(strings.FieldsFunc(l.Message+" "+l.Fields, isSeparator), hasDigit), " ")
}
