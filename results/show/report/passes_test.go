package report

import (
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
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
	assert.Equal(t, results.PassCount{OK: 2, Failed: 1, Unknown: 1}, k.Generate)
	assert.Equal(t, results.PassCount{OK: 2, Failed: 2, Unknown: 0}, k.Verify)
	assert.Equal(t, 8, k.Retries)
	assert.Equal(t, int64(6*40), k.Files)
	assert.Equal(t, int64(6*1000), k.Bytes)
	assert.Equal(t, int64(2), k.Corrupted)
	if assert.Len(t, k.Damaged, 1) {
		assert.Equal(t, "dir0/file3", k.Damaged[0].Path)
		assert.Equal(t, "c1", k.Damaged[0].Node)
	}
	b := k.Time.Before
	if assert.NotNil(t, b, "before") {
		assert.Equal(t, results.PassTime{N: 3, P50: 300, Max: 400}, *b, "before")
	}
	assert.Equal(t, &results.PassTime{N: 1, P50: 1500, Max: 1500}, k.Time.During)
	assert.Equal(t, new(4900.0), k.Standstill.During)
	assert.Equal(t, new(4900.0), k.Standstill.All)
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
	if assert.Nil(t, k.Time.After, "after") {
		assert.Equal(t, 3000.0, *k.Standstill.After, "after")
	}
	if want := (results.PassOutcomes{Passed: 4, Incomplete: 1, Failed: 1, Damaged: 2}); k.Outcomes != want {
		t.Errorf("outcomes %+v, want %+v", k.Outcomes, want)
	}
	// the last two did not pass
	assert.Equal(t, 450.0, *k.Longest.Before, "longest passes")
	assert.Equal(t, 5050.0, *k.Longest.During, "longest passes")
	assert.Equal(t, 4050.0, *k.Longest.After, "longest passes")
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
	assert.Equal(t, results.PassOutcomes{Passed: 4, Incomplete: 2}, k.Outcomes)
	if assert.Empty(t, k.Damaged) {
		assert.LessOrEqual(t, k.Corrupted, int64(0))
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
	assert.Equal(t, results.StatusValid, s.Verdict,
		"%s %v, unavailability %+v", s.Verdict, s.Inconclusive, s.Unavailability)
	assert.Zero(t, s.Unavailability.LongestGap,
		"%s %v, unavailability %+v", s.Verdict, s.Inconclusive, s.Unavailability)
	if assert.Nil(t, s.Unavailability.TTR[0], "%s %v, unavailability %+v", s.Verdict, s.Inconclusive, s.Unavailability) {
		assert.False(t, s.Unavailability.Censored[0],
			"%s %v, unavailability %+v", s.Verdict, s.Inconclusive, s.Unavailability)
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
