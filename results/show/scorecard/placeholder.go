package scorecard

import (
	"bytes"
	"errors"
	"fmt"
	"html"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/judge/headline"
)

// placeholderMarker begins every placeholder.
const placeholderMarker = "<!DOCTYPE html><!-- drawn on demand -->"

const placeholderPage = placeholderMarker + `
<html lang="en">
<head>
<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<title>%[1]s: %[2]s</title>
<style>:root { color-scheme: light dark; font: 1rem/1.5 system-ui, sans-serif; }
body { max-width: 50rem; margin: auto; padding: 1rem; overflow-wrap: anywhere; } h1 { font-size: 1.3rem; }</style>
</head>
<body>
<h1>%[1]s</h1>
<p><a href="../../index.html" rel="up">Back to the matrix</a> · seed %[3]d</p>
<section aria-label="Verdict"><p><strong>%[2]s</strong> %[4]s</p></section>
<p>This run was recorded and checked, but its report is drawn only on demand. Run <code>reckon report .</code> in the
directory of this page, or open the matrix with <code>reckon serve</code>.</p>
<p>Beside this page: <a href="summary.json">summary.json</a>, <a href="plan.json">plan.json</a>.</p>
</body>
</html>
`

// PlaceholderSuffices reports whether the run needs no report yet: its matrix draws on demand, it passed, and it has no
// plots.
func PlaceholderSuffices(dir *results.Dir, file results.PlanFile, s results.Summary) bool {
	passed := headline.StatusOf(s.Verdict, s.Thresholds) == headline.Valid
	return file.Origin.ReportOnDemand && passed && !dir.Has(results.PlotsDir)
}

// WritePlaceholder writes the placeholder of the run.
func WritePlaceholder(dir *results.Dir, s results.Summary) error {
	title := "reckon " + strings.Join(s.Args, " ")
	card := Of(s)
	text := fmt.Appendf(nil, placeholderPage, html.EscapeString(title), card.Status, s.Seed, html.EscapeString(card.Headline))
	return dir.WriteFile(results.ReportFile, text)
}

// HasPlaceholder reports whether the run in the directory has a placeholder.
func HasPlaceholder(dir string) bool {
	f, err := results.OpenRegular(filepath.Join(dir, results.ReportFile))
	if err != nil {
		return false
	}
	defer f.Close()
	start := make([]byte, len(placeholderMarker))
	_, err = io.ReadFull(f, start)
	return err == nil && bytes.Equal(start, []byte(placeholderMarker))
}

// LacksReport reports whether the run in the directory has a placeholder, or no page at all.
func LacksReport(dir string) bool {
	_, err := os.Lstat(filepath.Join(dir, results.ReportFile))
	return errors.Is(err, fs.ErrNotExist) || HasPlaceholder(dir)
}

// DemandReport makes the next drawing of the run a whole report.
func DemandReport(dir *results.Dir) error { return dir.MakeDir(results.PlotsDir) }
