package zoo

import (
	"fmt"
	"math"
	"math/rand/v2"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	"golang.org/x/mod/semver"

	_ "github.com/reckon-bench/reckon/faults"
	"github.com/reckon-bench/reckon/reckon/check"
	"github.com/reckon-bench/reckon/reckon/lib/human"
	"github.com/reckon-bench/reckon/reckon/machine/testenv"
	"github.com/reckon-bench/reckon/reckon/machine/testenv/golden"
	"github.com/reckon-bench/reckon/reckon/plan"
	"github.com/reckon-bench/reckon/results"
	_ "github.com/reckon-bench/reckon/systems/etcd"
	_ "github.com/reckon-bench/reckon/topologies"
	_ "github.com/reckon-bench/reckon/workloads"
)

// Every bug has all that it needs, its runs can be planned, and the check that finds it is one of theirs.
func TestBugs(t *testing.T) {
	exact := regexp.MustCompile(`^etcd(@v\d+\.\d+\.\d+)?$`)
	all := All()
	if len(all) < 14 {
		t.Errorf("%d bugs", len(all))
	}
	for _, b := range all {
		t.Run(b.Issue, func(t *testing.T) {
			switch {
			case b.number() < 1000 || (b.number() == math.MaxInt) != (b.Where != "") || b.Title == "" || b.Cause == "":
				t.Error("want a number or a report's address, a title and a cause")
			case !exact.MatchString(b.Affected) || b.Mended != "" && !exact.MatchString(b.Mended):
				t.Errorf("versions %q and %q: want exact ones", b.Affected, b.Mended)
			case b.Fixed != "" && (semver.Compare(b.Fixed, strings.TrimPrefix(b.Affected, "etcd@")) <= 0 || semver.Compare(b.Fixed, strings.TrimPrefix(b.Mended, "etcd@")) > 0):
				t.Errorf("fixed in %s: want a version after %s, and up to %s", b.Fixed, b.Affected, b.Mended)
			case (b.Mended == "") == (b.Control == ""):
				t.Error("want a mended version or, of an open bug, a control")
			case (b.Check == "") == (b.Threshold == ""):
				t.Error("want a check or a threshold")
			case b.Detected.Found == 0 || b.Detected.Found > b.Detected.Runs:
				t.Errorf("found in %d of %d runs", b.Detected.Found, b.Detected.Runs)
			case b.Clear < 1:
				t.Error("no run of its control")
			}
			p, err := plan.New(b.Args(b.Affected), b.Given())
			require.NoError(t, err)
			if _, err := plan.New(b.Controlled(), b.With(b.Controlled()).Given()); err != nil {
				t.Errorf("its control: %v", err)
			}
			named := b.Threshold != ""
			for _, c := range p.Checks() {
				named = named || c.Name == b.Check
			}
			if !named {
				t.Errorf("none of the run's checks is called %q", b.Check)
			}
		})
	}
}

// A bug is judged by its own check alone, and a check that nobody made proves nothing.
func TestJudge(t *testing.T) {
	b := Bug{Check: "watch"}
	run := func(status results.Status, checks ...check.Result) results.Summary {
		return results.Summary{Verdict: status, Checks: checks}
	}
	for what, tc := range map[string]struct {
		s    results.Summary
		want check.Verdict
	}{
		"another check finds something": {run(results.StatusInvalid, check.Result{Name: "durable", Verdict: check.Invalid}, check.Result{Name: "watch", Verdict: check.Valid}), check.Valid},
		"its check does":                {run(results.StatusInvalid, check.Result{Name: "watch", Verdict: check.Invalid}), check.Invalid},
		"its check was not made":        {run(results.StatusValid, check.Result{Name: "durable", Verdict: check.Valid}), check.Unknown},
		"the run is inconclusive":       {run(results.StatusInconclusive, check.Result{Name: "watch", Verdict: check.Valid}), check.Unknown},
	} {
		if got, _ := b.Judge(tc.s); got != tc.want {
			t.Errorf("%s: %v, want %v", what, got, tc.want)
		}
	}
}

// The bound holds in at least 95 % of all measurements, whatever the true probability is.
func TestMissedCovers(t *testing.T) {
	rng := rand.New(rand.NewPCG(1, 2))
	for _, p := range []float64{0.05, 0.3, 0.5, 0.8, 0.95, 1} {
		for _, measured := range []int{1, 3, 10, 30} {
			const times = 20_000
			held := 0
			for range times {
				t := Tally{Runs: measured}
				for range measured {
					if rng.Float64() < p {
						t.Found++
					}
				}
				if t.Missed(2) >= math.Pow(1-p, 2) {
					held++
				}
			}
			if share := float64(held) / times; share < 0.945 { // 3.3 standard errors below
				t.Errorf("found with probability %v, measured in %d runs: the bound holds in %.3f of all cases", p, measured, share)
			}
		}
	}
	if got := (Tally{Found: 10, Runs: 10}).Least(); math.Abs(got-math.Pow(0.05, 0.1)) > 1e-9 { // as it follows for found in all runs
		t.Errorf("found in 10 of 10: at least %v", got)
	}
}

// The table in the manual agrees with the files.
func TestDocumentation(t *testing.T) {
	golden.CheckPart(t, testenv.Path("docs/studies/known-bugs.md"), "-update. -->\n", "<!-- Here it ends. -->\n", bugs())
}

// bugs returns the bugs as a table in Markdown.
func bugs() string {
	table := human.NewMarkdownTable("bug", "what happens", "affected", "fixed in", "found by", "runs that found it")
	for _, x := range All() {
		link := fmt.Sprintf("[%s](%s)", x.Issue, x.Link())
		foundBy := human.MarkdownCode(strings.TrimPrefix(x.By(), "check "))
		runs := fmt.Sprintf("%d of %d", x.Detected.Found, x.Detected.Runs)
		table.AddRow(link, human.MarkdownText(x.Title), human.MarkdownCode(x.Affected), x.FixedIn(), foundBy, runs)
	}
	return table.String()
}
