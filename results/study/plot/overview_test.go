package plot

import (
	"bytes"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/results"
	study "github.com/reckon-bench/reckon/results/study/matrix"
	"github.com/reckon-bench/reckon/results/study/matrix/index"
	"github.com/reckon-bench/reckon/results/study/matrix/report"
	"github.com/reckon-bench/reckon/results/study/plotspec"
)

// The second run is invalid and has a damaged pass, the third is inconclusive, and the fourth was not made.
func TestOverviewHasEveryRow(t *testing.T) {
	for rows, parts := range map[int]int{1: 0, 4: 1, maxOverviewRows + 1: 2} {
		var cells []*study.Cell
		for i := range rows {
			cells = append(cells, &study.Cell{Label: fmt.Sprintf("=<row %d>", i)})
		}
		x := &index.Index{Cells: index.Cells(cells)}
		for i, c := range x.Cells {
			s := results.Summary{Verdict: results.StatusValid, Ops: results.Ops{Offered: 900, OK: 900}}
			s.Latency.All = &results.Quantiles{N: 900, P50: 10, P99: 300}
			switch i {
			case 1:
				s.Verdict = results.StatusInvalid
				s.Kibishii = &results.Kibishii{Files: 5, Outcomes: results.PassOutcomes{Passed: 7, Damaged: 1}}
			case 2:
				s.Verdict = results.StatusInconclusive
			case 3:
				continue
			}
			c.State = index.Finished
			c.Outcome = index.Judge(c, s)
		}
		paths, err := DrawOverview(report.NewTable(x, nil, ""), nil, t.TempDir(), false)
		require.NoError(t, err, "%d rows", rows)
		require.Len(t, paths, parts, "%d rows", rows)
		if parts == 0 {
			continue
		}
		var drawn []byte
		for _, path := range paths {
			svg, err := os.ReadFile(path)
			drawn = append(drawn, svg...)
			require.NoError(t, err, "%s is no overview", path)
			require.True(t, plotspec.IsOverview(path), "%s is no overview: %v", path, err)
		}
		for text, want := range map[string]int{
			">=&lt;row ": rows, "row 1&gt; (1 invalid)<": 1, "invalid)<": 1, ">7 of 8 passes<": 1, ">0 of 1 runs<": 2,
			">damaged<": 1, "without numbers: 1 inconclusive": 2, // in the note and in the description
		} {
			if got := bytes.Count(drawn, []byte(text)); got != want {
				t.Errorf("%d rows: got %q %d times, want %d", rows, text, got, want)
			}
		}
	}
}

func TestARunIsInvalidByItsOwnVerdictOrItsCells(t *testing.T) {
	const valid, invalid = results.StatusValid, results.StatusInvalid
	for _, tc := range []struct {
		name      string
		state     index.State
		run, cell results.Status
		want      int
	}{
		{"valid", index.Finished, valid, valid, passed},
		{"planted damage was found", index.Finished, invalid, valid, damaged},
		{"planted damage was missed", index.Finished, valid, invalid, damaged},
		{"to be repeated", index.Interrupted, invalid, invalid, incomplete},
	} {
		c := &index.Cell{Cell: new(study.Cell), State: tc.state, Outcome: &index.Outcome{Run: tc.run, Verdict: tc.cell}}
		if got := countChecks(&index.Group{Cells: []*index.Cell{c}}); got[tc.want] != 1 {
			t.Errorf("%s: got the counts %v, want the run at index %d", tc.name, got, tc.want)
		}
	}
}

func TestOverviewHasTheStallAndAHiddenOutageOfAll(t *testing.T) {
	draw := func(hasBoth bool) (svg []byte, csvLines int) {
		x := &index.Index{Cells: index.Cells([]*study.Cell{{Label: "a"}, {Label: "b"}})}
		for _, c := range x.Cells {
			s := results.Summary{Verdict: results.StatusValid, Ops: results.Ops{Offered: 900, OK: 900}}
			s.Unavailability.LongestGap = 1660
			s.Findings.Outages = []results.Downtime{{Scope: results.OfClient, Of: "c1", Length: 10200}}
			s.Kibishii = &results.Kibishii{Files: 5, Outcomes: results.PassOutcomes{Passed: 7}}
			if hasBoth {
				s.Findings.Outages = append(s.Findings.Outages, results.Downtime{Scope: results.OfAll, Length: 1660})
				s.Kibishii.Standstill.All = new(7200.0)
			}
			c.State = index.Finished
			c.Outcome = index.Judge(c, s)
		}
		dir := t.TempDir()
		_, err := DrawOverview(report.NewTable(x, nil, ""), nil, dir, false)
		svg, svgErr := os.ReadFile(filepath.Join(dir, "overview.svg"))
		rows, rowsErr := os.ReadFile(filepath.Join(dir, "overview.csv"))
		require.NoError(t, errors.Join(err, svgErr, rowsErr))
		return svg, bytes.Count(rows, []byte("\n"))
	}
	plain, lines := draw(false)
	full, got := draw(true)
	for _, heading := range []string{">stall (s)<", ">all clients (s)<"} {
		assert.False(t, bytes.Contains(plain, []byte(heading)), "want %q only if the runs have it", heading)
		assert.True(t, bytes.Contains(full, []byte(heading)), "want %q only if the runs have it", heading)
	}
	if want := lines + 2*2; got != want { // two rows gain two columns
		t.Errorf("got %d lines of CSV, want %d", got, want)
	}
}

func TestOverviewIncludesARunThatDidNotRecover(t *testing.T) {
	for verdict, want := range map[results.Status]string{
		results.StatusUnknown: ",p50,ms,20,10 20 900,", results.StatusInconclusive: ",p50,ms,15,10 20,",
	} {
		x := &index.Index{Cells: index.Cells([]*study.Cell{{Label: "a"}, {Label: "a"}, {Label: "a"}, {Label: "b"}})}
		for i, c := range x.Cells {
			s := results.Summary{Verdict: results.StatusValid, Ops: results.Ops{Offered: 900, OK: 900}, LoadEnd: 9}
			s.Throughput.Offered = 100
			s.Latency.All = &results.Quantiles{N: 900, P50: []float64{10, 20, 900, 5}[i], P99: 1000}
			if i == 2 {
				s.Verdict = verdict
			}
			c.State = index.Finished
			c.Outcome = index.Judge(c, s)
		}
		dir := t.TempDir()
		_, err := DrawOverview(report.NewTable(x, nil, ""), nil, dir, false)
		rows, rowsErr := os.ReadFile(filepath.Join(dir, "overview.csv"))
		caption, captionErr := os.ReadFile(filepath.Join(dir, "overview"+captionSuffix))
		require.NoError(t, errors.Join(err, rowsErr, captionErr))
		if !bytes.Contains(rows, []byte(want)) {
			t.Errorf("%s: got the rows\n%s\nwant %q in them", verdict, rows, want)
		}
		got := bytes.Contains(caption, []byte("without numbers"))
		if want := verdict == results.StatusInconclusive; got != want {
			t.Errorf("%s: is named as left out: got %t, want %t", verdict, got, want)
		}
	}
}
