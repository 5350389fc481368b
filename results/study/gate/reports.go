package gate

import (
	"errors"
	"fmt"
	"html"
	"io/fs"
	"path/filepath"
	"strings"

	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/study/matrix/index"
)

const (
	noticeStart = `<section class="verdict invalid" aria-label="Regression" style="margin-top: .6rem">`
	sectionEnd  = "</section>"
)

// MarkReports adds a notice to the reports of the configurations that got worse, and removes it from all others. A
// report is drawn from its run alone, before the matrix is compared.
func MarkReports(dir string, x *index.Index) error {
	notices := map[string]string{}
	if x.Baseline != nil {
		for _, c := range x.Baseline.Changes {
			if c.IsWorse() {
				notices[c.Configuration] += "<p>" + html.EscapeString(c.Summary()) + "</p>"
			}
		}
	}
	for _, cell := range x.Cells {
		path := filepath.Join(dir, index.CellsDir, cell.Name, results.ReportFile)
		err := setNotice(path, notices[cell.Configuration(x.Dimensions)])
		if err != nil && !errors.Is(err, fs.ErrNotExist) { // an unfinished cell has no report
			return fmt.Errorf("note the regression in a report: %w", err)
		}
	}
	return nil
}

// MarkStoredReports is MarkReports with the index in the directory. It does nothing if that cannot be read.
func MarkStoredReports(dir string) error {
	x, err := readIndex(dir)
	if err != nil {
		return nil
	}
	return MarkReports(dir, x)
}

// setNotice puts the paragraphs after the report's first section, which is its verdict.
func setNotice(path, paragraphs string) error {
	content, err := results.ReadRegular(path)
	if err != nil {
		return err
	}
	head, rest, hasVerdict := strings.Cut(string(content), sectionEnd)
	hadNotice := strings.HasPrefix(rest, noticeStart)
	if !hasVerdict || (paragraphs == "" && !hadNotice) {
		return nil
	}
	if hadNotice {
		_, rest, _ = strings.Cut(rest, sectionEnd)
	}
	if paragraphs != "" {
		rest = noticeStart + `<p><b>Regression: this configuration's medians are ` +
			`<a href="../../index.html#baseline">worse than in earlier nights</a>.</b></p>` +
			paragraphs + sectionEnd + rest
	}
	return results.WriteFile(path, []byte(head+sectionEnd+rest))
}
