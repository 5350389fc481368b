package hunt

import (
	"errors"
	"fmt"
	"go/format"
	"path/filepath"
	"strconv"
	"strings"

	"github.com/reckon-bench/reckon/reckon/check"
	"github.com/reckon-bench/reckon/reckon/lib/human"
	"github.com/reckon-bench/reckon/reckon/plan"
	"github.com/reckon-bench/reckon/reckon/plan/simplify"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/judge/summary"
	"github.com/reckon-bench/reckon/results/show/canvas"
	"github.com/reckon-bench/reckon/results/show/figure"
)

// The files that shrink leaves beside its runs.
const (
	drawingName = "repro.svg"
	testName    = "repro_test.go"
)

// goTest returns a Go test that fails if the case violates the check in any of the given number of runs. seen says how
// often the original plan failed.
func goTest(c simplify.Case, check, seen string, runs int) ([]byte, error) {
	args := c.Args.List()
	var rest strings.Builder
	for _, a := range (plan.Secrets{}).MaskArguments(c.Arguments()[len(args):]) {
		rest.WriteString(",\n" + goLiteral(a))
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
`, seen, check, runs, strings.Join(args, " "), rest.String()))
}

// goLiteral returns s as a Go string literal. It prefers a raw literal to escaped quotes.
func goLiteral(s string) string {
	if strings.Contains(s, `"`) && strconv.CanBackquote(s) {
		return "`" + s + "`"
	}
	return strconv.Quote(s)
}

// drawViolation draws the run's violation of the check.
func drawViolation(path, name string) ([]byte, error) {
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

// failureRate returns how often the original plan failed, such as "3 of 4 runs".
func (sh *shrinker) failureRate() string {
	return fmt.Sprintf("%d of %s", sh.baselineFailures, human.CountOf(sh.baselineRuns, "run"))
}

// writeRepro writes the drawing and the Go test of the reduced case, and returns their paths. A simulated run or one in
// the lab gets no test, because Go tests make real runs.
func (sh *shrinker) writeRepro(c simplify.Case) (drawing, test string, err error) {
	drawing = filepath.Join(sh.Location, drawingName)
	test = filepath.Join(sh.Location, testName)
	picture, e1 := drawViolation(sh.lastFailedDir, sh.check)
	if sh.isDeterministic() {
		return drawing, "", errors.Join(e1, results.WriteFile(drawing, picture))
	}
	text, e2 := goTest(c, sh.check, sh.failureRate(), sh.tries)
	if err := errors.Join(e1, e2); err != nil {
		return "", "", err
	}
	return drawing, test, errors.Join(results.WriteFile(drawing, picture), results.WriteFile(test, text))
}
