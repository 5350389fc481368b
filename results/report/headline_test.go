package report

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/reckon-bench/reckon/reckon/amount"
	"github.com/reckon-bench/reckon/reckon/check"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/resultstest"
	"github.com/reckon-bench/reckon/results/summary"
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
		must(t, err)
		must(t, Render(d, h, s, info))
		page, err := os.ReadFile(d.Path(results.ReportFile))
		must(t, err)
		rest := string(page)
		for _, want := range []string{
			": " + status + "</title>", "etcd 9.9.9", `class="verdict ` + c.class, `class="word">` + status, `class="answer"`,
			`id="figure-overview"`, `class="tiles"`, "<h2>Checks</h2>",
		} {
			var found bool
			if _, rest, found = strings.Cut(rest, want); !found {
				t.Fatalf("%s: %q is missing or out of order", status, want)
			}
		}
		if n := strings.Count(string(page), " open><summary><h2>"); n != c.unfolded {
			t.Errorf("%s: %d details are unfolded, want %d", status, n, c.unfolded)
		}
	}
}

// The tiles begin with what was lost, and name the longest outage and the next one; they are the findings.
func TestTiles(t *testing.T) {
	h, info := resultstest.Scene{Ops: 3000, Duration: 30 * time.Second, Seed: 1, Outage: 1300 * time.Millisecond}.Run()
	writes := summary.Of(h, info, nil).Stages.Writes()
	durable := check.Result{Name: "durable", Verdict: check.Valid, Kept: &check.Kept{Writes: writes}}
	s := summary.Of(h, info, []check.Result{durable})
	f := &s.Findings
	share := amount.Share(s.Degradation.Good.During.Ratio)
	down := tile{"longest outage", amount.Length(f.Outages[0].Length), "from 10.03 to 11.34 s"}
	within := tile{"operations within SLO during the fault", share, "acknowledged within 1.00 s; 100 % before"}
	want := func(want ...tile) {
		t.Helper()
		if got := tiles(s); !slices.Equal(got, want) {
			t.Errorf("\n got %+v\nwant %+v", got, want)
		}
	}
	f.Outages = f.Outages[:1]
	want(down, within, tile{"acknowledged writes lost", "0", "of " + amount.Count(writes)})

	f.Lost, f.Stale = &results.LostWrites{N: 20, Of: 1400, Partly: true, Allowed: results.QuorumLost}, &results.StaleReads{N: 3, Of: 900, Oldest: 1234}
	f.Outages = append(f.Outages, results.Downtime{Scope: results.OfClient, Of: "c2", Kind: "writes", From: 20, Length: 1000, Lasted: true})
	want(tile{"acknowledged writes lost", "20", "of 1,400 that could be followed"}, tile{"stale reads", "3", "of 900, by up to 1.23 s"},
		down, tile{"longest outage, writes of c2", "1.00 s", "from 20.00 to 21.00 s, when the load ended"}, within)

	f.Outages, f.Gap, f.Stale, f.Lost = nil, &results.LongestGap{Length: 1600, Unclear: results.UnclearRare}, nil, nil
	want(tile{"longest outage", "not clear", "no gap above 1.60 s"}, within)
}

// The tiles do not hide that several faults had time between them, or that the record does not prove a loss.
func TestTilesSayNoMoreThanIsKnown(t *testing.T) {
	scene := resultstest.Scene{Ops: 3000, Duration: 30 * time.Second, Seed: 1, Outage: 1300 * time.Millisecond}
	h, info := scene.ManyFaults()
	several := func(t tile) bool { return t.Name == "operations within SLO, first to last fault" }
	if got := tiles(summary.Of(h, info, nil)); !slices.ContainsFunc(got, several) {
		t.Errorf("several faults: %+v", got)
	}
	h, info = scene.Vanished()
	missing := &check.Missing{Writes: 2, Of: 9, Keys: []string{"30", "41"}}
	lost := []check.Result{{Name: "durable", Verdict: check.Invalid, Missing: missing}}
	if got, _ := lostTile(summary.Of(h, info, lost)); got.Value != "2" || got.More != "of 9 that could be followed; not certain" {
		t.Errorf("operations vanished: %+v", got)
	}
}

// The page of a run that was interrupted says for how long load was offered, not for how long it was planned.
func TestLengthOfAnInterruptedLoad(t *testing.T) {
	h, info := resultstest.Scene{Ops: 3000, Duration: 30 * time.Second, Seed: 1, Outage: 1300 * time.Millisecond}.Run()
	info.Duration = 10 * time.Minute
	h.Events = append(h.Events, history.NewInterrupted("").When(resultstest.LoadAt+30*time.Second))
	d := render(t, filepath.Join(t.TempDir(), "run"), h, info, resultstest.Checks)
	page, err := os.ReadFile(d.Path(results.ReportFile))
	must(t, err)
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
	must(t, err)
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
		must(t, err)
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
	must(t, err)
	for _, want := range []string{"Stream c1/1 never had the event of a write", "<b>1 event never came</b>; it counts as"} {
		if !strings.Contains(string(page), want) {
			t.Errorf("the page does not say %q", want)
		}
	}
	if strings.Contains(string(page), "The latest: ") {
		t.Error("the page names the latest event, though none came")
	}
}
