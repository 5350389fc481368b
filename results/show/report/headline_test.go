package report

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon/check"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/judge/summary"
	"github.com/reckon-bench/reckon/results/resultstest"
)

// The page begins with the verdict, the headline and the overview. Only the details of a violation are unfolded.
func TestTheVerdictComesFirst(t *testing.T) {
	h, info := small.Run()
	info.Facts = append(info.Facts, summary.Fact{Group: "Versions", Name: "system", Value: "etcd 9.9.9"})
	missing := &check.Missing{Writes: 2, Keys: []string{"30", "41"}}
	broken := []check.Result{{Name: "durable", Verdict: check.Invalid, Detail: "key 30: ...", Missing: missing}}
	missed := []check.Result{{Name: "outage < 1s", Verdict: check.Invalid, Detail: "1.31 s"}}
	for status, c := range map[string]struct {
		checks, thresholds []check.Result
		class              string
		unfolded           int
	}{
		"VALID":   {resultstest.Checks, nil, "valid", 0},
		"FAILED":  {resultstest.Checks, missed, "invalid", 0},
		"INVALID": {broken, nil, "invalid", 1},
	} {
		s := summary.Of(h, info, c.checks)
		s.Thresholds = c.thresholds
		d, err := results.Create(filepath.Join(t.TempDir(), status))
		require.NoError(t, err)
		require.NoError(t, Render(d, h, s, info))
		page, err := os.ReadFile(d.Path(results.ReportFile))
		require.NoError(t, err)
		rest := string(page)
		for _, want := range []string{
			": " + status + "</title>", "etcd 9.9.9", `class="verdict ` + c.class, `class="word">` + status, `class="answer"`,
			`id="figure-overview"`, `class="scorecard"`, "<h2>Checks</h2>",
		} {
			var found bool
			if _, rest, found = strings.Cut(rest, want); !found {
				t.Fatalf("%s: %q is missing or out of order", status, want)
			}
		}
		top, _, _ := strings.Cut(string(page), `id="figure-overview"`)
		const row = "<b>✗\u00a0outage &lt; 1s</b> 1.31 s</dd>"
		inAll := strings.Count(string(page), "outage &lt; 1s</b>") + strings.Count(string(page), "outage &lt; 1s: ")
		want := len(c.thresholds)
		assert.Equal(t, want, strings.Count(top, row), "%s: want %d, all above the overview", status, want)
		assert.Equal(t, want, inAll, "%s: want %d, all above the overview", status, want)
		if n := strings.Count(string(page), " open><summary><h2>"); n != c.unfolded {
			t.Errorf("%s: %d details are unfolded, want %d", status, n, c.unfolded)
		}
	}
}

// The page of a run that was interrupted says for how long load was offered, not for how long it was planned.
func TestLengthOfAnInterruptedLoad(t *testing.T) {
	h, info := resultstest.Scene{Ops: 3000, Duration: 30 * time.Second, Seed: 1, Outage: 1300 * time.Millisecond}.Run()
	info.Duration = 10 * time.Minute
	h.Events = append(h.Events, history.NewInterrupted("").When(resultstest.LoadAt+30*time.Second))
	d := render(t, filepath.Join(t.TempDir(), "run"), h, info, resultstest.Checks)
	page, err := os.ReadFile(d.Path(results.ReportFile))
	require.NoError(t, err)
	if want := "100 operations/s for 30 s"; !strings.Contains(string(page), want) {
		t.Errorf("the page does not say %q", want)
	}
}

// The page of a run whose load never began does not take the time until its end for one.
func TestNoLoad(t *testing.T) {
	h, info := resultstest.Scene{Ops: 3000, Duration: 30 * time.Second, Seed: 1}.None()
	h.Ops = nil
	h.Events = slices.DeleteFunc(h.Events, func(e history.Event) bool { return e.At >= resultstest.LoadAt })
	h.Events = append(h.Events, history.NewInterrupted("").When(resultstest.LoadAt))
	d := render(t, filepath.Join(t.TempDir(), "run"), h, info, nil)
	page, err := os.ReadFile(d.Path(results.ReportFile))
	require.NoError(t, err)
	if !strings.Contains(string(page), " apart · no load · seed 1") {
		t.Error("the page does not say that there was no load")
	}
}

// The subtitle does not round a low rate to none, and does not take the observed members for all.
func TestSubtitle(t *testing.T) {
	s := results.Summary{LoadEnd: 32, Ops: results.Ops{Offered: 8}, Throughput: results.Throughput{Offered: 0.25}}
	s.Phases = []results.PhaseAt{{Name: "load"}}
	for want, info := range map[string]summary.Info{
		"3 nodes · 0.25 operations/s for 32 s · seed 0":            {Nodes: []string{"n1", "n2", "n3"}},
		"1 member observed · 0.25 operations/s for 32 s · seed 0":  {Nodes: []string{"n1"}, Elsewhere: true},
		"2 members observed · 0.25 operations/s for 32 s · seed 0": {Nodes: []string{"n1", "n2"}, Elsewhere: true},
	} {
		if got := subtitle(s, info); got != want {
			t.Errorf("%q, want %q", got, want)
		}
	}
}

// The page of a cluster that was observed does not say that there was no fault, where nobody marked one.
func TestNobodyMarkedAFault(t *testing.T) {
	h, info := resultstest.Scene{Ops: 3000, Duration: 30 * time.Second, Seed: 1}.None()
	for elsewhere, want := range map[bool]string{false: "No fault was planned", true: "Nobody marked a fault"} {
		info.Elsewhere = elsewhere
		d := render(t, filepath.Join(t.TempDir(), "run"), h, info, resultstest.Checks)
		page, err := os.ReadFile(d.Path(results.ReportFile))
		require.NoError(t, err)
		if !strings.Contains(string(page), want) {
			t.Errorf("the page does not say %q", want)
		}
	}
}

// The page does not call an event the latest that never came.
func TestAnEventThatNeverCame(t *testing.T) {
	h, info := resultstest.Scene{Ops: 1000, Duration: 30 * time.Second, Seed: 1}.None()
	o := &h.Ops[500]
	o.Kind = history.Write
	h.Changes = []history.Change{{Revision: o.Revision, Key: o.Key, Value: o.Value, Member: "n1"}}
	h.Notices = []history.Notice{
		{Stream: "c1/1", At: resultstest.LoadAt, Kind: history.WatchOpened, Member: "n1", Prefix: true, From: 1},
		{Stream: "c1/1", At: resultstest.LoadAt + 40*time.Second, Kind: history.WatchClosed},
	}
	d := render(t, filepath.Join(t.TempDir(), "run"), h, info, resultstest.Checks)
	page, err := os.ReadFile(d.Path(results.ReportFile))
	require.NoError(t, err)
	for _, want := range []string{"Stream c1/1 never had the event of a write", "<b>1 event never came</b>; it counts as"} {
		if !strings.Contains(string(page), want) {
			t.Errorf("the page does not say %q", want)
		}
	}
	if strings.Contains(string(page), "The latest: ") {
		t.Error("the page names the latest event, though none came")
	}
}

// The fault leader may be aimed at a follower, so the table of faults calls it a kill.
func TestTheTableOfFaultsCallsAKillAKill(t *testing.T) {
	h, info := small.Run()
	d := render(t, filepath.Join(t.TempDir(), "run"), h, info, resultstest.Checks)
	page, err := os.ReadFile(d.Path(results.ReportFile))
	require.NoError(t, err)
	_, table, _ := strings.Cut(string(page), `aria-label="Faults"`)
	table, _, _ = strings.Cut(table, "</table>")
	if !strings.Contains(table, ">kill</th>") {
		t.Errorf("no row is called kill: %s", table)
	}
}
