package compare

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/cmd/reckon/cli"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/resultstest"
	"github.com/reckon-bench/reckon/results/study/compare"
)

// The gate is closed to what is slower and to what loses data, however fast that is.
func TestGate(t *testing.T) {
	root := t.TempDir()
	side := func(name string, ms float64, v results.Status) string {
		return resultstest.ComparedSide(t, root, name, 20, func(i int) resultstest.ComparedRun {
			return resultstest.ComparedRun{Verdict: v, TTR: []float64{ms + float64(i)}, Gap: 1000, P50: 40, Rate: 90}
		})
	}
	a := side("a", 1000, results.StatusValid)
	for b, want := range map[string]int{
		side("same", 1000, results.StatusValid): 0, side("slower", 2000, results.StatusValid): 1, side("lossy", 1000, results.StatusInvalid): 1,
	} {
		for gate, want := range map[string]int{"": 0, "regression": want} {
			c := compareOptions{failOn: gate, out: filepath.Join(t.TempDir(), "out"), measures: []string{"ttr"}}
			if got, _ := cli.ExitCode(c.compare([]string{a}, []string{b})); got != want {
				t.Errorf("%s, --fail-on %q: exit status %d, want %d", filepath.Base(b), gate, got, want)
			}
		}
	}
}

func TestAnInvalidRunOfBFailsTheCommandThatMadeIt(t *testing.T) {
	invalid := func(s *results.Summary) { s.Verdict = results.StatusInvalid }
	uncounted := func(s *results.Summary) {
		s.Verdict = results.StatusInvalid
		s.Interrupted = true
	}
	inconclusive := func(s *results.Summary) {
		s.Verdict = results.StatusInconclusive
		s.Inconclusive = []string{"late timers"}
	}
	side := func(edited int, edit func(*results.Summary)) []string {
		return []string{resultstest.ComparedSide(t, t.TempDir(), "runs", 2, func(i int) resultstest.ComparedRun {
			run := resultstest.ComparedRun{TTR: []float64{1000 + float64(i)}}
			if i < edited {
				run.Edit = edit
			}
			return run
		})}
	}
	for name, tc := range map[string]struct {
		a, b []string
		want int
	}{
		"one of B":                   {side(0, nil), side(1, invalid), 1},
		"all of both":                {side(2, invalid), side(2, invalid), 1},
		"only of A":                  {side(2, invalid), side(0, nil), 0},
		"its numbers do not count":   {side(0, nil), side(2, uncounted), 1},
		"A has no conclusive run":    {side(2, inconclusive), side(1, invalid), 1},
		"B only lacks a certain run": {side(0, nil), side(2, inconclusive), 3},
	} {
		c := compareOptions{run: true, out: filepath.Join(t.TempDir(), "out"), measures: []string{"ttr"}}
		if got, _ := cli.ExitCode(c.compare(tc.a, tc.b)); got != tc.want {
			t.Errorf("%s: got the exit status %d, want %d", name, got, tc.want)
		}
	}
}

func TestGateOnUndecidedRuns(t *testing.T) {
	side := func(undecided int, findings ...string) []string {
		return []string{resultstest.ComparedSide(t, t.TempDir(), "runs", 6, func(i int) resultstest.ComparedRun {
			return resultstest.ComparedRun{TTR: []float64{1000 + float64(i)}, Edit: func(s *results.Summary) {
				if i < undecided {
					s.Verdict = results.StatusUnknown
					s.Inconclusive = findings
				}
			}}
		})}
	}
	out := filepath.Join(t.TempDir(), "out")
	for name, b := range map[string][]string{"one is undecided": side(1), "none counts": side(6, "two leaders")} {
		c := compareOptions{failOn: "regression", out: out, measures: []string{"ttr"}}
		if got, _ := cli.ExitCode(c.compare(side(0), b)); got != 4 {
			t.Errorf("%s: got the exit status %d, want 4", name, got)
		}
	}
	page, err := os.ReadFile(filepath.Join(out, compare.PageFile))
	want := "1 of 6 runs of B are undecided"
	assert.NoError(t, err, "the page does not say %q", want)
	assert.Contains(t, string(page), want, "the page does not say %q", want)
}

// With --detect the gate does not end with 0 where a change of that size could have been missed.
func TestGateThatCouldHaveMissedIt(t *testing.T) {
	root := t.TempDir()
	side := func(name string, spread float64) string {
		return resultstest.ComparedSide(t, root, name, 20, func(i int) resultstest.ComparedRun {
			return resultstest.ComparedRun{Verdict: results.StatusValid, TTR: []float64{1000 + spread*float64(i%10)}, Gap: 1000, P50: 40, Rate: 90}
		})
	}
	noisy := []string{side("noisy-a", 50), side("noisy-b", 50)}
	quiet := []string{side("quiet-a", 0.5), side("quiet-b", 0.5)}
	for _, c := range []struct {
		runs   []string
		detect string
		want   int
	}{{noisy, "", 0}, {noisy, "20ms", 4}, {noisy, "2%", 4}, {noisy, "2s", 0}, {quiet, "20ms", 0}, {quiet, "2%", 0}} {
		gate := compareOptions{failOn: "regression", detect: c.detect, out: filepath.Join(t.TempDir(), "out"), measures: []string{"ttr"}}
		require.NoError(t, gate.validate())
		if got, _ := cli.ExitCode(gate.compare(c.runs[:1], c.runs[1:])); got != c.want {
			t.Errorf("%s, --detect %q: exit status %d, want %d", filepath.Base(c.runs[0]), c.detect, got, c.want)
		}
	}
	for _, wrong := range []string{"20", "-5%", "fast", "0ms"} {
		if err := (&compareOptions{failOn: "regression", detect: wrong}).validate(); err == nil {
			t.Errorf("--detect %s is accepted", wrong)
		}
	}
	if err := (&compareOptions{detect: "20ms"}).validate(); err == nil {
		t.Error("--detect without --fail-on is accepted")
	}
}
