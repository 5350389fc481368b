package command

import (
	"encoding/json"
	"os"
	"os/exec"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon/lib/human"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/judge/measure"
	"github.com/reckon-bench/reckon/results/study/matrix/campaign"
	"github.com/reckon-bench/reckon/results/study/matrix/index"
	"github.com/reckon-bench/reckon/results/study/matrix/report"
	"github.com/reckon-bench/reckon/results/study/plotspec"
)

func TestOverviewOfPartialOutagesShowsPartOutage(t *testing.T) {
	t.Parallel()
	dir := simulateStudy(t, "system: etcd, topology: wan, fault: [leader, cut-region], "+
		"flags: {duration: 9s, fault-at: 2s, fault-for: 4s, rate: 30, max-key: 5, balance: pinned}")
	if text := studyFile(t, dir, index.SummaryFile); strings.Contains(text, "| longest outage |") {
		t.Errorf("the table calls an outage of some clients the longest outage:\n%s", text)
	}
	for _, c := range dir.Index.Cells {
		for _, want := range []struct {
			name  string
			value float64
		}{
			{"longest outage", c.Findings().LongestOutage().Length},
			{"outage of all clients", c.Outcome.Metrics.Value(measure.Unavailability)},
		} {
			rows := figureRows(t, dir, "overview")
			i := slices.IndexFunc(rows, func(r figureRow) bool {
				return r["measure"] == want.name && r["configuration"] == c.Args.Fault
			})
			if i < 0 || human.Length(rows[i].number(t, "value")) != human.Length(want.value) {
				t.Errorf("%s: got %v, want %+v", c.Args.Fault, rows, want)
			}
		}
	}
}

func TestPlotRedrawsTheNumbersOfAMatrix(t *testing.T) {
	t.Parallel()
	dir := simulateStudy(t, "system: etcd, topology: star, fault: [none, leader], flags: {duration: 5s, fault-at: 2s, "+
		"rate: 20, max-key: 5, link-latency: [5ms, 100ms], number-nodes: [3, 5]}, "+
		"figures: [{name: f, x: number-nodes, color: fault, panel: missed SLO}]")
	const slower = "plots/f-link-latency-100ms"
	listed := studyFile(t, dir, slower+".csv")
	cmd := exec.Command("reckon", "plot", dir.Path(),
		"--name=f", "--x=number-nodes", "--color=fault", "--panel=missed SLO")
	printed, err := cmd.CombinedOutput()
	require.NoError(t, err, "%s", printed)
	if got := studyFile(t, dir, slower+".csv"); got != listed {
		t.Errorf("plot wrote\n%s, and the matrix\n%s", got, listed)
	}
	for _, name := range []string{slower + ".svg", index.SummaryFile} {
		if !strings.Contains(studyFile(t, dir, name), "missed SLO of 1.00 s") {
			t.Errorf("%s does not name the common SLO", name)
		}
	}
	if !strings.Contains(studyFile(t, dir, "plots/overview.csv"), ",missed SLO,") {
		t.Error("overview.csv lacks its rows of the missed SLO")
	}

	// Without their operations, the slower runs can only be shown by their own SLO.
	for _, c := range dir.Index.Cells {
		require.NoError(t, os.Remove(dir.Path("cells", c.Name, "ops.jsonl")))
	}
	cmd = exec.Command("reckon", "plot", dir.Path(),
		"--name=g", "--x=number-nodes", "--color=fault", "--panel=missed SLO")
	printed, err = cmd.CombinedOutput()
	require.NoError(t, err, "%s", printed)
	got := studyFile(t, dir, "plots/g-link-latency-100ms.svg")
	assert.Contains(t, got, "missed SLO of ", "the sheet of runs without operations does not name its own SLO")
	assert.NotContains(t, got, "missed SLO of 1.00 s", "the sheet of runs without operations does not name its own SLO")
}

func TestTablesMarkALatencyByItsOwnOperations(t *testing.T) {
	t.Parallel()
	dir := simulateStudy(t, "system: etcd, topology: wan, fault: [leader, cut-region], flags: {duration: 30s, "+
		"rate: 60, max-key: 5, write-ratio: 0.2, wan-regions: 'x,y,z', link-latency: 5ms, leader: x, fault-region: z, "+
		"balance: pinned}")
	figure := plotspec.WithPanels("p50 writes", "p50 reads", "p50{region=x}", "p50{region=z}")
	differs := false
	for _, m := range report.NewTable(dir.Index, []plotspec.Spec{figure}, dir.Path()).Measures {
		for _, c := range dir.Index.Cells {
			want := m.OmitsUnanswered && m.UnansweredShare(cellOutcome(t, dir, c)) > measure.NotableShare
			if got := m.Text(c); strings.Contains(got, "†") != want {
				t.Errorf("%s of %s: got %q, want a mark: %t", m.Heading, c.Name, got, want)
			}
			differs = differs || (m.OmitsUnanswered && want != (c.Outcome.Metrics.Value(measure.Errors) > 1))
		}
	}
	if !differs {
		t.Error("all marks are those of the whole run, so the test shows nothing")
	}
}

func cellOutcome(t *testing.T, dir *campaign.Dir, c *index.Cell) measure.Outcome {
	t.Helper()
	var s results.Summary
	require.NoError(t, json.Unmarshal([]byte(studyFile(t, dir, "cells/"+c.Name+"/summary.json")), &s))
	return measure.From(s)
}

func TestFigureSaysThatItReplacesAnSLO(t *testing.T) {
	t.Parallel()
	dir := simulateStudy(t, "system: etcd, topology: star, fault: leader, name: strict, flags: {duration: 5s, "+
		"fault-at: 2s, rate: 20, max-key: 5, slo: 100ms}, include: [{name: lax, flags: {slo: 3s}}], "+
		"figures: [{name: f, x: name, panel: missed SLO}]")
	for name, want := range map[string]string{
		"plots/f.svg":         "although some set 3.00 s",
		"plots/f.caption.txt": "Missed SLO of 100 ms, not 3.00 s (%) against",
	} {
		if got := studyFile(t, dir, name); !strings.Contains(got, want) {
			t.Errorf("%s lacks %q", name, want)
		}
	}
}
