package command

import (
	"encoding/csv"
	"encoding/json"
	"fmt"
	"math"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/lib/human"
	"github.com/reckon-bench/reckon/reckon/lib/stats"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/study/matrix/campaign"
	"github.com/reckon-bench/reckon/results/study/matrix/index"
)

// simulateStudy simulates a matrix with these further keys, and returns its directory.
func simulateStudy(t *testing.T, keys string) *campaign.Dir {
	t.Helper()
	root := t.TempDir()
	file := filepath.Join(root, "m.yaml")
	out := filepath.Join(root, "out")
	require.NoError(t, os.WriteFile(file, []byte("{workload: uniform, reports: on-demand, "+keys+"}"), 0o666))
	cmd := exec.Command("reckon", "matrix", file, "--simulate", "--jobs=1", "--result-location", out)
	printed, err := cmd.CombinedOutput()
	require.NoError(t, err, "%s", printed)
	dir, err := campaign.Open(out)
	require.NoError(t, err)
	return dir
}

func studyFile(t *testing.T, dir *campaign.Dir, name string) string {
	t.Helper()
	text, err := os.ReadFile(dir.Path(name))
	require.NoError(t, err)
	return string(text)
}

func TestTableOverviewAndHeadlinesAgree(t *testing.T) {
	t.Parallel()
	dir := simulateStudy(t, "system: etcd, topology: wan, fault: [none, leader, isolate, restart-all], "+
		"flags: {duration: 9s, rate: 40, max-key: 5}")
	rows, err := csv.NewReader(strings.NewReader(studyFile(t, dir, "plots/overview.csv"))).ReadAll()
	require.NoError(t, err)
	drawn := map[string]float64{}
	for _, row := range rows[1:] {
		drawn[row[0]+" "+row[1]], err = strconv.ParseFloat(row[3], 64)
		require.NoError(t, err)
	}
	for _, c := range dir.Index.Cells {
		var s results.Summary
		require.NoError(t, json.Unmarshal([]byte(studyFile(t, dir, "cells/"+c.Name+"/summary.json")), &s))
		fault := c.Args.Fault
		outage := human.Length(drawn[fault+" longest outage"])
		headline := "Longest outage " + outage
		if drawn[fault+" longest outage"] == 0 {
			outage = "none"
			headline = "No outage"
		}
		_, row, _ := strings.Cut(studyFile(t, dir, index.SummaryFile), "\n| "+fault+" | ")
		row, _, _ = strings.Cut(row, "\n")
		assert.True(t, strings.HasPrefix(row, outage),
			"%s: the overview has %s, the table %q, and the headline %q", fault, outage, row, s.Answer)
		assert.Contains(t, s.Answer, headline, fault)
		for name, want := range map[string]float64{"p50": s.Latency.All.P50, "p99": s.Latency.All.P99} {
			got := drawn[fault+" "+name]
			assert.InDelta(t, want, got, 1e-3, "%s: %s", fault, name)
			assert.Contains(t, row, human.Length(want), "%s: %s", fault, name)
		}
		if got, want := drawn[fault+" errors"], 100*s.Answers.All.UnansweredShare(); math.Abs(got-want) > 1e-3 {
			t.Errorf("%s: the overview has %v %% errors, and the run %v %%", fault, got, want)
		}
	}
	page := studyFile(t, dir, index.PageFile)
	n := strings.Count(page, "<img")
	assert.Equal(t, 1, n, "want the overview and links to the default ones")
	assert.Contains(t, page, `href="plots/ttr-by-fault.svg"`, "want the overview and links to the default ones")
}

func TestRowBesideASweepGetsNoCurve(t *testing.T) {
	t.Parallel()
	dir := simulateStudy(t, "system: etcd, topology: simple, fault: none, flags: {duration: 1s, max-key: 5, "+
		"rate: [30, 40]}, include: [{system: memory, flags: {rate: 50, duration: 2s}}]")
	if n := strings.Count(studyFile(t, dir, index.PageFile), "<img"); n != 2 {
		t.Errorf("the page shows %d of %q, want the sweep's curves and the overview", n, dir.Index.Figures)
	}
}

func TestFiguresOfRepeatedFaults(t *testing.T) {
	t.Parallel()
	dir := simulateStudy(t, "system: etcd, topology: simple, fault: leader, flags: {duration: 15s, rate: [18, 20], "+
		"max-key: 5, fault-at: 1s, fault-for: 2s, fault-every: 5s}, figures: [{name: overview, panel: ttr}, "+
		"{name: each, panel: cdf, measure: ttr each}, {name: trace, x: time, panel: goodput}]")
	if got := strings.Count(studyFile(t, dir, "plots/each.csv"), "\n18,"); got != 3 {
		t.Errorf("the distribution has %d points, want one for each of 3 injections", got)
	}
	for file, want := range map[string]string{
		"overview.caption.txt": "slowest of 3", "trace.svg": ">outage<", "each.caption.txt": "Injections (%)",
	} {
		if !strings.Contains(studyFile(t, dir, "plots/"+file), want) {
			t.Errorf("%s lacks %q", file, want)
		}
	}
	out, err := exec.Command("reckon", "plot", dir.Path(), "--measure", "ttr each").CombinedOutput()
	assert.Error(t, err, "ttr each outside a cdf: want a refusal that names ttr")
	assert.Contains(t, string(out), "use ttr", "ttr each outside a cdf: want a refusal that names ttr")
}

// countWithin counts the operations of a run's load, and those that were acknowledged within the limit.
func countWithin(t *testing.T, path string, limit time.Duration) (within, all float64) {
	t.Helper()
	run, err := results.Open(path)
	require.NoError(t, err)
	h, _, err := run.History()
	require.NoError(t, err)
	for _, op := range h.Ops {
		if op.Stage == history.Load {
			all++
			if op.Outcome == history.OK && op.Return-op.Due <= limit {
				within++
			}
		}
	}
	return within, all
}

// The slower links give their run a laxer SLO of its own.
func TestPageHasOneSLOAndNamesWhatItLeavesOut(t *testing.T) {
	t.Parallel()
	dir := simulateStudy(t, "system: etcd, topology: simple, fault: leader, flags: {duration: 9s, rate: 30, "+
		"max-key: 5, link-latency: [1ms, 80ms]}, "+
		"figures: [{name: good, panel: good}, {name: passes, panel: longest pass}, "+
		"{name: far, x: time, panel: goodput, where: {link-latency: 80ms}}, {name: rates, x: rate, panel: p50}]")
	expect := func(file, text string) {
		t.Helper()
		if got := studyFile(t, dir, file); !strings.Contains(got, text) {
			t.Errorf("%s lacks %q:\n%.2000s", file, text, got)
		}
	}
	far := dir.Index.Cells[1]
	within, all := countWithin(t, dir.Path(index.CellsDir, far.Name), time.Second)
	share := within / all
	if own := far.Outcome.Metrics.Value("good operations"); own < 100*share+1 {
		t.Fatalf("%v %% met the run's own SLO, want clearly more than the %v %% within 1 s", own, 100*share)
	}
	expect(index.SummaryFile, "| 80ms | "+human.Share(share)+" |")
	expect(index.SummaryFile, "| "+human.Share(1-share)+" |")
	expect("plots/good.csv", fmt.Sprintf("\n80ms,good operations,%%,1,0,%v,", stats.Round(100*share, 3)))
	expect("plots/overview.csv", fmt.Sprintf("=80ms,missed SLO,%%,%v,", stats.Round(100-100*share, 3)))
	expect("plots/overview.csv", " %,,1,1000\n")
	expect("plots/far.caption.txt", "the matrix's table has 1.00 s")
	for _, page := range []string{index.SummaryFile, index.PageFile} {
		expect(page, "SLO: 1.00 s for all runs")
		expect(page, "Left out: figure passes, because none of its runs measured longest pass.")
		expect(page, "Left out: figure rates, because the runs do not vary in")
	}
}

func TestEachTopologyHasAHeading(t *testing.T) {
	t.Parallel()
	dir := simulateStudy(t, "system: etcd, topology: [simple, wan], fault: none, flags: {duration: 1s, max-key: 5, "+
		"rate: [20, 30], wan-regions: 'a,b,c', link-latency: 5ms}, figures: [{name: f, panel: ttr}]")
	for file, want := range map[string]string{
		index.SummaryFile:    "\n#### wan wan-regions=a,b,c\n\n| rate |",
		index.PageFile:       "<b>wan</b> wan-regions=a,b,c</th>",
		"plots/overview.svg": ">3 clients, links 5.00 ms one way; wan-regions=a,b,c<",
		"plots/overview.csv": "\nwan rate=30,p50,",
	} {
		if !strings.Contains(studyFile(t, dir, file), want) {
			t.Errorf("%s lacks %q", file, want)
		}
	}
}

func TestTheSheetsOfAFigureShareTheSLO(t *testing.T) {
	t.Parallel()
	dir := simulateStudy(t, "system: etcd, topology: simple, fault: [none, leader], flags: {duration: 6s, rate: 30, "+
		"max-key: 5, link-latency: [1ms, 80ms]}, figures: [{name: split, x: time, color: fault, panel: goodput}]")
	for _, latency := range []string{"1ms", "80ms"} {
		got := studyFile(t, dir, "plots/split-link-latency-"+latency+".caption.txt")
		assert.Contains(t, got, "1.00 s", "want only the SLO of 1.00 s")
		assert.NotContains(t, got, "the matrix's table has", "want only the SLO of 1.00 s")
	}
}
