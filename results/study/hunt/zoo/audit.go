package zoo

import (
	"bytes"
	_ "embed"
	"fmt"
	"html/template"
	"strings"
	"time"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/lib/human"
	"github.com/reckon-bench/reckon/results/show/canvas"
	"github.com/reckon-bench/reckon/results/study/matrix/report"
)

// An Audit is which of the known bugs a server has.
type Audit struct {
	System   string // as on the command line
	Version  string // what that is, where it is known
	Began    time.Time
	Took     time.Duration
	Findings []Finding
}

// A Finding is what was seen of one bug.
type Finding struct {
	Bug      Bug
	Tally    Tally  // of the runs that were conclusive
	Evidence string // of the run that shows the bug, or of the last one
	Run      string // that run's directory, in the audit's; "" where there is none
	Refused  string // why the bug cannot be provoked in this server; "" where it can be
}

// Missed returns the largest probability with which a server that has the bug would have passed the
// runs, at 95 % confidence.
func (f Finding) Missed() float64 { return f.Bug.Detected.Missed(f.Tally.Runs) }

// A Verdict is what is known of one bug in a server, in a word.
type Verdict string

// The verdicts.
const (
	Found        Verdict = "found"
	NotFound     Verdict = "not found"
	Inconclusive Verdict = "inconclusive"
	Impossible   Verdict = "cannot be provoked" // the server refuses what provokes the bug
)

// Verdict returns what is known.
func (f Finding) Verdict() Verdict {
	switch {
	case f.Refused != "":
		return Impossible
	case f.Tally.Found > 0:
		return Found
	case f.Tally.Runs == 0:
		return Inconclusive
	}
	return NotFound
}

// Explanation explains the verdict.
func (f Finding) Explanation() string {
	switch f.Verdict() {
	case Impossible:
		return history.Printable(f.Refused)
	case Found, Inconclusive:
		return history.Printable(f.Evidence)
	}
	return fmt.Sprintf("a server that has it would pass %s with a probability of %.1f %% at most", Runs(f.Tally.Runs), 100*f.Missed())
}

// Control returns how often the same runs found the bug in the affected version, and in the control.
func (f Finding) Control() string {
	b := f.Bug
	other := b.Mended
	if other == "" {
		other = "control"
	}
	return fmt.Sprintf("%s: %d of %d; %s: 0 of %d", b.Affected, b.Detected.Found, b.Detected.Runs, other, b.Clear)
}

// Runs is "1 run", or "3 runs".
func Runs(n int) string { return human.CountOf(n, "run") }

// Markdown returns the table.
func (a Audit) Markdown() string {
	table := human.NewMarkdownTable("bug", human.MarkdownText(a.System), "", "the same runs of other versions")
	for _, f := range a.Findings {
		bug := fmt.Sprintf("[%s](%s) %s", f.Bug.Issue, f.Bug.Link(), human.MarkdownText(f.Bug.Title))
		table.AddRow(bug, string(f.Verdict()), human.MarkdownText(f.Explanation()), f.Control())
	}
	return table.String()
}

// JUnit returns junit.xml: a bug that was found is a failure, and an inconclusive one an error.
func (a Audit) JUnit() ([]byte, error) {
	s := report.JUnitSuite{Name: "reckon audit " + a.System, Started: a.Began, Took: a.Took.Seconds()}
	for _, f := range a.Findings {
		c := report.JUnitCase{Class: "reckon.audit." + a.System, Name: f.Bug.Issue + " " + f.Bug.Title, Took: "0"}
		said := &report.JUnitFailure{Message: f.Explanation(), Type: string(f.Verdict()), Text: strings.Join(strings.Fields(f.Bug.Cause), " ")}
		switch f.Verdict() {
		case Found:
			c.Failure = said
		case Inconclusive:
			c.Error = said
		default:
			c.Output = &report.JUnitOutput{Text: string(f.Verdict()) + ": " + f.Explanation()}
		}
		s.Cases = append(s.Cases, c)
	}
	return s.Marshal()
}

//go:embed audit.html.tmpl
var auditPage string

// Count returns how many findings have the verdict.
func (a Audit) Count(v Verdict) (n int) {
	for _, f := range a.Findings {
		if f.Verdict() == v {
			n++
		}
	}
	return n
}

// Page returns the audit as a page of HTML.
func (a Audit) Page() ([]byte, error) {
	t, err := template.New("audit").Funcs(canvas.PageFunctions).Parse(auditPage)
	if err != nil {
		return nil, err
	}
	var b bytes.Buffer
	err = t.Execute(&b, a)
	return b.Bytes(), err
}
