package hunt

import (
	"errors"
	"fmt"
	"go/format"
	"path/filepath"
	"strconv"
	"strings"

	"github.com/reckon-bench/reckon/reckon/check"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/canvas"
	"github.com/reckon-bench/reckon/results/figure"
	"github.com/reckon-bench/reckon/results/simplify"
	"github.com/reckon-bench/reckon/results/summary"
)

// The files that shrink leaves beside its runs.
const (
	drawingName = "repro.svg"
	testName    = "repro_test.go"
)

// goTest returns a Go test that fails while the check is violated by the case in any of so many runs. seen
// says how often the given plan failed.
func goTest(c simplify.Case, check, seen string, runs int) ([]byte, error) {
	words := c.Words.List()
	var rest strings.Builder
	for _, a := range c.Arguments()[len(words):] {
		rest.WriteString(",\n" + literal(a))
	}
	return format.Source(fmt.Appendf(nil, `// Package repro has a failure that reckon shrink reduced, as a test that fails for as long as it is there.
package repro

import (
	"testing"

	"github.com/reckon-bench/reckon/reckon/reckontest"
)

func TestMain(m *testing.M) { reckontest.Main(m) }

// The plan from which this was reduced failed in %s. One that fails as often passes this test
// with a probability of at most 5 %%.
func TestRepro(t *testing.T) {
	reckontest.Holds(t, %q, %d, %q%s)
}
`, seen, check, runs, strings.Join(words, " "), rest.String()))
}

// literal returns the text as a Go literal, without escapes where it can do without.
func literal(s string) string {
	if strings.Contains(s, `"`) && strconv.CanBackquote(s) {
		return "`" + s + "`"
	}
	return strconv.Quote(s)
}

// draw draws the run's violation of the check.
func draw(path, name string) ([]byte, error) {
	dir, err := results.Open(path)
	if err != nil {
		return nil, err
	}
	s, err := dir.ReadSummary()
	if err != nil {
		return nil, err
	}
	p, file, err := dir.Plan()
	if err != nil {
		return nil, err
	}
	h, notes, err := dir.History()
	if err != nil {
		return nil, err
	}
	h, info := summary.Session(h, summary.InfoOf(dir, p, file, notes))
	violated, ok := summary.Violated(s, name)
	if !ok {
		violated = check.Result{Name: name}
	}
	f := figure.Failure(h, s, info, violated)
	if f == nil {
		return nil, fmt.Errorf("draw %s: no load was sent", path)
	}
	return f.SVG(canvas.Page), nil
}

// often returns how many runs of the given plan failed, as text.
func (h *shrinking) often() string { return fmt.Sprintf("%d of %d runs", h.failed, h.given) }

// leave writes the drawing and the Go test of what the run was reduced to, and returns their paths. There is no test of a
// run in the lab, as tests run on this machine's links.
func (h *shrinking) leave(c simplify.Case) (drawing, test string, err error) {
	drawing, test = filepath.Join(h.Location, drawingName), filepath.Join(h.Location, testName)
	picture, e1 := draw(h.last, h.check)
	if h.Lab {
		return drawing, "", errors.Join(e1, results.WriteFile(drawing, picture))
	}
	text, e2 := goTest(c, h.check, h.often(), h.tries)
	if err := errors.Join(e1, e2); err != nil {
		return "", "", err
	}
	return drawing, test, errors.Join(results.WriteFile(drawing, picture), results.WriteFile(test, text))
}
