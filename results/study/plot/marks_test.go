package plot

import (
	"bytes"
	"math"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/judge/measure"
	"github.com/reckon-bench/reckon/results/resultstest"
	"github.com/reckon-bench/reckon/results/study/compare"
	study "github.com/reckon-bench/reckon/results/study/matrix"
	"github.com/reckon-bench/reckon/results/study/matrix/index"
	"github.com/reckon-bench/reckon/results/study/matrix/report"
)

func TestOneNoteReplacesManyCrosses(t *testing.T) {
	for omitting, wantNote := range map[int]bool{1: false, 2: false, 3: true, 4: true} {
		all := sweepOf("1 2 3 4")
		all[0].Values["p50"] = math.Inf(1)
		for _, r := range all[:omitting] {
			r.Unanswered["p50"] = 0.6
		}
		svg, err := sheetOf(t, all, "p50").chart.Draw("svg")
		require.NoError(t, err)
		texts := map[string]bool{
			"of 4 points, up to 60 %": wantNote, ">" + omissionNotice: wantNote,
			omissionKey: !wantNote, ">60 %<": !wantNote,
		}
		for text, want := range texts {
			if got := bytes.Contains(svg, []byte(text)); got != want {
				t.Errorf("%d of 4 points leave out operations: has %q: got %t, want %t", omitting, text, got, want)
			}
		}
	}
}

func TestCDFOfALatencySaysThatItLeavesOutOperations(t *testing.T) {
	all := sweepOf("1 2")
	all[0].Unanswered["p50"] = 0.6
	p50, err := measure.Find("p50")
	require.NoError(t, err)
	s := firstSheet(t, all, specFrom(t, "--panel=cdf").CDFOf(p50))
	if got := strings.Join(s.chart.Notes, " "); !strings.Contains(got, omissionNotice) {
		t.Errorf("got the line %q, want %q in it", got, omissionNotice)
	}
}

func TestGapBesideOneClientsOutageIsMarked(t *testing.T) {
	for _, name := range []string{"outage of all clients", "ttr", "reads outage", "writes outage"} {
		m, err := measure.Find(name)
		require.NoError(t, err)
		for scope, want := range map[results.Scope]bool{
			results.OfClient: true, results.OfRegion: true, results.OfAll: false,
		} {
			r := compare.Run{Values: map[string]float64{m.Name: 42}}
			r.Findings.Outages = []results.Downtime{{Scope: scope, Length: 4000}}
			p, _ := pointOf("", []compare.Run{r}, m)
			if p.isGap() != want {
				t.Errorf("%s, an outage of %v: is a gap: got %t, want %t", name, scope, p.isGap(), want)
			}
			if name != "outage of all clients" && p.none > 0 {
				t.Errorf("%s: got none in its table, want the number", name)
			}
		}
	}
}

func TestPooledPointsWarnOfUnequalHits(t *testing.T) {
	for victims, want := range map[string]bool{"n1 n2 n2 n1": false, "n1 n2 n1 n1": true, "n2 n3 n2 n3": false} {
		side, err := compare.Load([]string{resultstest.ComparedSide(t, t.TempDir(), "m", 4, func(i int) resultstest.ComparedRun {
			victim := strings.Fields(victims)[i]
			flags := map[string]string{"rate": []string{"10", "20"}[i/2], "fault-target": "random"}
			return resultstest.ComparedRun{Flags: flags, TTR: []float64{900}, Edit: func(s *results.Summary) {
				s.Setup = &results.Setup{Nodes: 3, FirstLeader: "n1"}
				hit := results.Injection{
					Fault: "leader", InEffect: new(5.0), Impaired: []string{victim}, ImpairedLeader: victim == "n1",
				}
				s.Injections = []results.Injection{hit, hit} // the hits of a single injection are drawn apart
			}}
		})})
		require.NoError(t, err)
		caption := sheetOf(t, side.Runs, "ttr").caption()
		if got := strings.Contains(caption, "how often a random target was the leader"); got != want {
			t.Errorf("victims %s: warns: got %t, want %t:\n%s", victims, got, want, caption)
		}
	}
}

func TestOverviewSaysWhatItsNumbersDoNot(t *testing.T) {
	x := &index.Index{Cells: index.Cells([]*study.Cell{{Label: "few"}, {Label: "dead"}, {Label: "slow"}})}
	for _, c := range x.Cells {
		s := results.Summary{Verdict: results.StatusValid, Ops: results.Ops{Offered: 900, OK: 900}, LoadEnd: 9}
		s.Throughput.Offered = 100
		s.Latency.All = &results.Quantiles{N: 900, P50: 10, P99: 300}
		s.Findings.Outages = []results.Downtime{{Scope: results.OfClient, Length: 4000}}
		c.State = index.Finished
		c.Outcome = index.Judge(c, s)
	}
	delete(x.Cells[0].Outcome.Metrics.Measures, "p99")
	x.Cells[1].Outcome.Metrics.Measures["p99"] = nil
	x.Cells[0].Outcome.Thresholds = index.ThresholdsUnknown
	x.Cells[2].Outcome.Thresholds = index.ThresholdMissed
	out := t.TempDir()
	_, err := DrawOverview(report.NewTable(x, nil, ""), nil, out, false)
	require.NoError(t, err)
	for file, counts := range map[string]map[string]int{
		"overview.svg": {
			">no p99<": 1, ">unbounded<": 1, ">no answer<": 1, "1 missed a threshold": 1, ">1 of 1 runs<": 3,
			">failed<": 0, ">§<": 3, "threshold unknown in 1": 1,
		},
		"overview.csv": {"\nslow,valid runs,,1,,,,1,\n": 1, ",4.00 s§,": 3},
	} {
		content, err := os.ReadFile(out + "/" + file)
		require.NoError(t, err)
		for text, want := range counts {
			if got := bytes.Count(content, []byte(text)); got != want {
				t.Errorf("%s: got %q %d times, want %d", file, text, got, want)
			}
		}
	}
}

func TestFigureWarnsOfAnUncertainDowntime(t *testing.T) {
	side, err := compare.Load([]string{resultstest.ComparedSide(t, t.TempDir(), "side", 2, func(n int) resultstest.ComparedRun {
		flags := map[string]string{"rate": []string{"1", "2"}[n]}
		return resultstest.ComparedRun{Flags: flags, TTR: []float64{900}, Edit: func(s *results.Summary) {
			s.Findings.Outages = []results.Downtime{}
			s.Outages.Unclear = [][2]float64{{1, 2}}
		}}
	})})
	require.NoError(t, err)
	for name, want := range map[string]bool{"downtime": true, "ttr": false} {
		if got := sheetOf(t, side.Runs, name).caption(); strings.Contains(got, "does not settle the downtime") != want {
			t.Errorf("%s: got %q, want a warning: %t", name, got, want)
		}
	}
}

func TestCDFHasNoPlainNumberForAnUnclearRun(t *testing.T) {
	side, err := compare.Load([]string{resultstest.ComparedSide(t, t.TempDir(), "side", 2, func(n int) resultstest.ComparedRun {
		return resultstest.ComparedRun{TTR: []float64{900}, Edit: func(s *results.Summary) {
			s.Findings.Outages = []results.Downtime{}
			s.Outages.Unclear = [][2]float64{{1, 2}}
		}}
	})})
	require.NoError(t, err)
	for name, want := range map[string]string{"downtime": "", "ttr": "900"} {
		m, err := measure.Find(name)
		require.NoError(t, err)
		rows := firstSheet(t, side.Runs, specFrom(t, "--panel=cdf").CDFOf(m)).tables[""]
		if got := rows[1][slices.Index(rows[0], m.Column())]; got != want {
			t.Errorf("%s: got %q in the table %q, want %q", name, got, rows, want)
		}
	}
}
