package report

import (
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/judge/summary"
	"github.com/reckon-bench/reckon/results/resultstest"
)

func TestPasses(t *testing.T) {
	small := resultstest.Scene{Ops: 6000, Duration: 30 * time.Second, Seed: 1, Outage: 1300 * time.Millisecond}
	h, info := small.Run()
	h.Passes = resultstest.Worked()
	s := summary.Of(h, info, resultstest.Checks)
	k := s.Kibishii
	if k.Generate != (results.PassCount{OK: 2, Failed: 1, Unknown: 1}) || k.Verify != (results.PassCount{OK: 2, Failed: 2, Unknown: 0}) || k.Retries != 8 {
		t.Errorf("%+v", k)
	}
	if k.Files != 6*40 || k.Bytes != 6*1000 || k.Corrupted != 2 || len(k.Damaged) != 1 || k.Damaged[0].Path != "dir0/file3" || k.Damaged[0].Node != "c1" {
		t.Errorf("%+v", k)
	}
	if b := k.Time.Before; b == nil || *b != (results.PassTime{N: 3, P50: 300, Max: 400}) {
		t.Errorf("before: %+v", b)
	}
	if d := k.Time.During; d == nil || *d != (results.PassTime{N: 1, P50: 1500, Max: 1500}) || *k.Standstill.During != 4900 || *k.Standstill.All != 4900 {
		t.Errorf("during: %+v, stood still %v", d, *k.Standstill.During)
	}
	wantReasons := []results.PassReason{
		{Outcome: "failed", Why: "lost the lease: c2", Passes: 1, From: 12, Ended: 17.05},
		{Outcome: "incomplete", Why: "its end was not observed", Passes: 1, From: 25, Ended: 29.05},
	}
	if !slices.Equal(k.Reasons, wantReasons) || *k.StallFrom != 12.1 {
		t.Errorf("got the reasons %+v and a stall from %v s, want %+v and 12.1", k.Reasons, *k.StallFrom, wantReasons)
	}
	loadStart, _ := h.PhaseStart("load")
	first := h.Passes[0]
	early := *h
	first.Call = loadStart - time.Millisecond
	first.Stood = first.Return - first.Call
	early.Passes = []history.Pass{first}
	if got := *summary.Of(&early, info, resultstest.Checks).Kibishii.StallFrom; got != 0 {
		t.Errorf("a pass that is called just before the load: got a stall from %v s, want 0", got)
	}
	if k.Time.After != nil || *k.Standstill.After != 3000 {
		t.Errorf("after: %+v", k.Time.After)
	}
	if want := (results.PassOutcomes{Passed: 4, Incomplete: 1, Failed: 1, Damaged: 2}); k.Outcomes != want {
		t.Errorf("outcomes %+v, want %+v", k.Outcomes, want)
	}
	if *k.Longest.Before != 450 || *k.Longest.During != 5050 || *k.Longest.After != 4050 { // the last two did not pass
		t.Errorf("longest passes: %v, %v, %v", *k.Longest.Before, *k.Longest.During, *k.Longest.After)
	}
	d := render(t, pictureDir(t, "passes"), h, info, resultstest.Checks)
	page, err := os.ReadFile(d.Path(results.ReportFile))
	require.NoError(t, err)
	checkPage(t, d, string(page), []string{"Passes of Kibishii", "verified (2)", "incomplete (1)", "dir0/file3", "corrupt: block 2: sha1", "longest stall", ">lost the lease: c2</td>"})
}

// A worker that missed a generate holds the pass before. Earlier releases recorded that as corrupted files.
func TestWorkerThatIsBehindHasNoDamage(t *testing.T) {
	h, info := resultstest.Scene{Ops: 600, Duration: 30 * time.Second, Seed: 1}.Run()
	h.Passes = resultstest.Worked()[:6]
	missed := &h.Passes[4]
	missed.Nodes = h.Passes[2].Nodes[1:]
	missed.Outcome = history.OK
	k := summary.Of(h, info, resultstest.Checks).Kibishii
	if k.Outcomes != (results.PassOutcomes{Passed: 4, Incomplete: 2}) || len(k.Damaged) > 0 || k.Corrupted > 0 {
		t.Errorf("%+v", k)
	}
}

// A run of nothing but workers is judged by its passes, and says nothing of what no client asked
// for.
func TestPassesAlone(t *testing.T) {
	small := resultstest.Scene{Ops: 6000, Duration: 30 * time.Second, Seed: 1, Outage: 1300 * time.Millisecond}
	alone := func(passesOf []history.Pass) (results.Summary, *history.History, summary.Info) {
		h, info := small.Run()
		h.Ops = nil
		h.Passes = passesOf
		info.Clients = nil
		for i := range h.Events {
			if h.Events[i].Kind == history.Driver {
				h.Events[i].Data["offered"] = 0
			}
		}
		return summary.Of(h, info, resultstest.Checks), h, info
	}
	s, h, info := alone(resultstest.Worked())
	if s.Verdict != results.StatusValid || s.Unavailability.LongestGap != 0 || s.Unavailability.TTR[0] != nil || s.Unavailability.Censored[0] {
		t.Errorf("%s %v, unavailability %+v", s.Verdict, s.Inconclusive, s.Unavailability)
	}
	d := render(t, pictureDir(t, "passes-alone"), h, info, resultstest.Checks)
	page, err := os.ReadFile(d.Path(results.ReportFile))
	require.NoError(t, err)
	checkPage(t, d, string(page), []string{"No operation was sent", "Passes over time"})
	if s, _, _ := alone(resultstest.Worked()[5:]); s.Verdict != results.StatusInconclusive {
		t.Errorf("no pass succeeded before the injection, and the run is %s", s.Verdict)
	}
}

// pictureDir returns where a rendered scene goes.
func pictureDir(t *testing.T, name string) string {
	if *pictures != "" {
		return filepath.Join(*pictures, name)
	}
	return t.TempDir()
}
