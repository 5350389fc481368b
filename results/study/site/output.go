package site

import (
	"bytes"
	"encoding/csv"
	"encoding/json"
	"fmt"
	"io"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/reckon-bench/reckon/reckon/plan"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/study/matrix/index"
)

// Earlier releases quoted what an application printed in their events, summaries and pages. This file removes those
// quotations from a site. It edits the text, because a pruned run cannot be drawn again.

const exitStatus = `(?:exit status \d+|signal: [^:;,\n]+)`

// quotations match what precedes an application's text, and that text.
var quotations = []*regexp.Regexp{
	regexp.MustCompile(`(); its output ends:(.*(?:\n  .*)*)`),
	regexp.MustCompile(`(log of c\d+): (.*)`),
	regexp.MustCompile(`^(` + exitStatus + `)\n(.+)`),          // the event of an exit
	regexp.MustCompile(`( on c\d+, ` + exitStatus + `), (.*)`), // its row in a scorecard
	regexp.MustCompile(`((?:^|probe answered: |probe began to fail: )` +
		`(?:` + exitStatus + `|[4-9]\d\d(?: [A-Z][^:\n]*| status code \d+| )?)): (.*)`),
	regexp.MustCompile(`(malformed (?:HTTP|MIME) [a-z ]*[a-z])(.*)`),
	regexp.MustCompile(`(left no summary: exit status 2), after: (.*)`), // a cell whose application did not start
}

var (
	// logRow matches a line of a report's logs. The groups are its beginning, its source and its text.
	logRow = regexp.MustCompile(`(\n?<div data-at="[^"]*" data-level="[^"]*"[^>]*> *-?[\d.]+  (\S+) )([^<]*)</div>`)

	jsonString = regexp.MustCompile(`("last_line": ?)?("(?:[^"\\]|\\.)*")`)
	markupText = regexp.MustCompile(`(?s)(<!\[CDATA\[)(.*?)(\]\]></)|[^<>"]+`)
)

// readPlan returns the plan of the run in the directory, or an empty one if that is no run.
func readPlan(run string) (f results.PlanFile) {
	if dir, err := results.Open(run); err == nil {
		f, _ = dir.ReadPlan() // the site lists a damaged run as left out
	}
	return f
}

// withoutOutput returns the content of the file at the path, without what an application printed.
func withoutOutput(path string, content io.ReadSeeker) (io.ReadSeeker, error) {
	var remover outputRemover
	var hasApp bool
	switch dir, name := filepath.Split(path); {
	case slices.Contains(runFiles, name):
		remover, hasApp = removerOfRun(dir)
	case slices.Contains(matrixFiles, name):
		remover, hasApp = removerOfMatrix(dir)
	}
	if !hasApp {
		return content, nil
	}
	text, err := io.ReadAll(content)
	if err != nil {
		return nil, err
	}
	edited, err := remover.editContent(path, string(text))
	return strings.NewReader(edited), err
}

// runFiles are the files of a run that may have quotations.
var runFiles = []string{results.ReportFile, results.SummaryFile, results.EventsFile}

// An outputRemover edits the files of one run or matrix.
type outputRemover struct {
	run   results.PlanFile
	lines map[string]bool // that an application printed before a cell failed to start
}

// removerOfRun reports false if the run in the directory has neither an application nor a user's fault command.
func removerOfRun(dir string) (r outputRemover, hasApp bool) {
	r.run = readPlan(dir)
	return r, r.run.HasApp() || r.run.Observed != nil
}

// removerOfMatrix reports false if no cell of the matrix in the directory has an application.
func removerOfMatrix(dir string) (r outputRemover, hasApp bool) {
	var x struct {
		Cells []struct {
			Flags   plan.Flags
			Outcome struct {
				Report  bool
				Excerpt []string
			}
		}
	}
	text, _ := results.ReadRegular(filepath.Join(dir, index.IndexFile)) // it was read for the list
	_ = json.Unmarshal(text, &x)
	r.lines = map[string]bool{}
	for _, c := range x.Cells {
		if c.Flags["app"] == nil && c.Flags["compose"] == nil {
			continue
		}
		hasApp = true
		for _, line := range c.Outcome.Excerpt {
			isQuoted := strings.HasPrefix(line, "  ") && !strings.HasPrefix(line, "   ")
			if isQuoted && !c.Outcome.Report {
				r.lines[line] = true
			}
		}
	}
	return r, hasApp
}

// editContent returns the text of the file at the path without its quotations.
func (r outputRemover) editContent(path, text string) (_ string, err error) {
	switch filepath.Ext(path) {
	case ".json", ".jsonl":
		text = r.editJSON(text)
	case ".html", ".xml":
		text = r.editMarkup(text)
	case ".csv":
		if text, err = r.editCSV(text); err != nil {
			return "", fmt.Errorf("%s: %w", path, err)
		}
	default:
		text = r.edit(text)
	}
	return text, nil
}

// edit returns a text without its quotations. What names a private log is none.
func (r outputRemover) edit(text string) string {
	if !strings.Contains(text, " ") { // as most texts of a page or a record
		return text
	}
	for _, pattern := range quotations {
		text = replaceGroups(pattern, text, func(m []string) string {
			if plan.NamedLogs(m[2]) != nil {
				return m[0]
			}
			return m[1]
		})
	}
	if len(r.lines) == 0 {
		return text
	}
	var kept strings.Builder
	for line := range strings.Lines(text) {
		if !r.lines[strings.TrimSuffix(line, "\n")] {
			kept.WriteString(line)
		}
	}
	return kept.String()
}

func (r outputRemover) editJSON(text string) string {
	return replaceGroups(jsonString, text, func(m []string) string {
		var value string
		_ = json.Unmarshal([]byte(m[2]), &value) // readers report a damaged file
		edited := r.edit(value)
		if isLastLine := m[1] != ""; isLastLine && plan.NamedLogs(value) == nil {
			edited = ""
		}
		if edited == value {
			return m[0]
		}
		encoded, _ := json.Marshal(edited) // it is a string
		return m[1] + string(encoded)
	})
}

func (r outputRemover) editMarkup(text string) string {
	text = replaceGroups(logRow, text, func(m []string) string {
		if r.run.IsPrivateLog(m[2]) {
			return ""
		}
		return m[0]
	})
	return replaceGroups(markupText, text, func(m []string) string {
		if isCDATA := m[1] != ""; isCDATA {
			return m[1] + r.edit(m[2]) + m[3]
		}
		return r.edit(m[0])
	})
}

func (r outputRemover) editCSV(text string) (string, error) {
	reader := csv.NewReader(strings.NewReader(text))
	reader.LazyQuotes = true
	reader.FieldsPerRecord = -1
	rows, err := reader.ReadAll()
	changed := false
	for _, row := range rows {
		for i, field := range row {
			row[i] = r.edit(field)
			changed = changed || row[i] != field
		}
	}
	if !changed {
		return text, err
	}
	var b bytes.Buffer
	err = csv.NewWriter(&b).WriteAll(rows)
	return b.String(), err
}

// replaceGroups replaces each match with the result of replace, which gets the match and its groups.
func replaceGroups(pattern *regexp.Regexp, text string, replace func(groups []string) string) string {
	return pattern.ReplaceAllStringFunc(text, func(match string) string {
		return replace(pattern.FindStringSubmatch(match))
	})
}
