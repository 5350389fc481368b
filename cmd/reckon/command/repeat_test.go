package command

import (
	"cmp"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/cmd/reckon/cli"
	"github.com/reckon-bench/reckon/reckon/check"
	"github.com/reckon-bench/reckon/reckon/plan"
	"github.com/reckon-bench/reckon/results"
)

// An inconclusive run is repeated as often as asked for; what it left in the directory that was named is set aside.
func TestRetried(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "run")
	made := 0
	run := func() error {
		made++
		require.NoError(t, os.Mkdir(dir, 0o777))
		if made < 3 {
			return cli.ExitStatus(cli.HarnessStatus)
		}
		return cli.ExitStatus(1)
	}
	status, _ := cli.ExitCode(new(attempts).retryInconclusive(dir, 5, run))
	assert.Equal(t, 1, status)
	assert.Equal(t, 3, made)
	aside, err := os.ReadDir(filepath.Join(filepath.Dir(dir), "aside", "run"))
	assert.NoError(t, err, "set aside")
	assert.Len(t, aside, 2, "set aside")
	made = 0
	status, _ = cli.ExitCode(new(attempts).retryInconclusive("", 1, func() error { made++; return cli.ExitStatus(cli.HarnessStatus) }))
	assert.Equal(t, cli.HarnessStatus, status)
	assert.Equal(t, 2, made)
}

// The next attempt warns of each earlier one that failed a check, wherever that is kept.
func TestRetryRemembersAFailedCheck(t *testing.T) {
	for _, named := range []bool{true, false} {
		parent := t.TempDir()
		location := ""
		want := filepath.Join(parent, "run-0")
		if named {
			location = filepath.Join(parent, "run")
			want = filepath.Join(parent, "aside", "run", "1")
		}
		a := &attempts{}
		made := 0
		err := a.retryInconclusive(location, 2, func() error {
			a.dir = cmp.Or(location, filepath.Join(parent, fmt.Sprint("run-", made)))
			s := results.Summary{Verdict: results.StatusInconclusive}
			if made == 0 {
				s.Checks = []check.Result{{Name: "durable", Verdict: check.Invalid}}
			}
			made++
			dir, err := results.Create(a.dir)
			if err != nil {
				return err
			}
			return cmp.Or[error](dir.WritePlan(results.PlanFile{}), dir.WriteSummary(s),
				cli.ExitStatus(cli.HarnessStatus))
		})
		assert.Equal(t, 3, made, "%v; want one warning with %s", err, want)
		if assert.Len(t, a.warnings, 1, "%v; want one warning with %s", err, want) {
			assert.True(t, strings.HasSuffix(a.warnings[0], "failed durable; see "+want),
				"got %q after %d runs (%v), want one warning with %s", a.warnings, made, err, want)
		}
	}
}

// What several runs have in common is their medians: of times that say something about the store.
func TestRepeatsHaveMedians(t *testing.T) {
	took := func(ms float64, v results.Status) results.Summary {
		s := results.Summary{Verdict: v, Ops: results.Ops{Offered: 100, OK: 90}, LoadEnd: 60}
		s.Injections = []results.Injection{{Fault: "leader"}}
		s.Unavailability.LongestGap = ms + 100
		s.Unavailability.TTR = []*float64{&ms}
		s.Unavailability.Censored = []bool{false}
		return s
	}
	var all []results.Summary
	for _, ms := range []float64{1500, 1100, 1300, 1200, 1400, 1600, 1250} {
		all = append(all, took(ms, results.StatusValid))
	}
	p := &plan.Plan{}
	p.Args = plan.Args{System: "etcd", Topology: "simple", Workload: "uniform", Fault: "leader"}
	p.Options.Seed = 3
	said := func(want int, lines ...string) {
		t.Helper()
		var out strings.Builder
		if status, _ := cli.ExitCode(printRepeats(&out, p, all)); status != want {
			t.Errorf("exit status %d, want %d", status, want)
		}
		text := strings.Join(strings.Fields(out.String()), " ")
		for _, l := range lines {
			if !strings.Contains(text, l) {
				t.Errorf("no %q in\n%s", l, out.String())
			}
		}
	}
	said(0, "etcd simple uniform leader, seeds 3 to 9: 7 valid", "time to recover 1.30 s 1.10 s to 1.60 s", "outage 1.40 s 1.20 s to 1.70 s")
	all = append(all, took(9000, results.StatusInconclusive))
	said(3, "7 valid, 1 inconclusive (left out)", "time to recover 1.30 s")
	all[0].Thresholds = []check.Result{{Name: "ttr < 1s", Verdict: check.Invalid}}
	said(1, "Thresholds missed: 1.")
	all = all[:3]
	said(1, "time to recover 1.30 s -", "takes at least 6 runs")
}
