package report

import (
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/judge/measure"
	"github.com/reckon-bench/reckon/results/study/matrix/index"
)

// setSLO gives the run a limit that 90 % of its operations met.
func setSLO(s *results.Summary, ms float64) {
	s.Degradation = &results.Degradation{Limit: ms}
	s.Degradation.WithinSLO.All = &results.Share{Ratio: 0.9}
}

func TestTableNamesItsSLO(t *testing.T) {
	const own = "SLO: each run keeps its own, 1.00 s to 2.00 s, because "
	for _, tc := range []struct {
		flags   string
		second  float64 // the limit of the second run; the first has 1 s
		verdict results.Status
		want    string
	}{
		{"rate: [10, 20]", 1000, results.StatusValid, "SLO: 1.00 s."},
		{"rate: [10, 20]", 500, results.StatusInconclusive, "SLO: 1.00 s."},
		{"slo: [1s, 2s]", 2000, results.StatusValid, own + "the matrix varies it."},
		{"rate: [10, 20]", 2000, results.StatusValid, own + "the operations of some runs could not be read."},
	} {
		table := tableOf(t, "fault: leader, flags: {"+tc.flags+"}", func(n int, s *results.Summary) {
			setSLO(s, 1000)
			if n == 1 {
				setSLO(s, tc.second)
				s.Verdict = tc.verdict
			}
		})
		missed := table.ColumnOf(measure.MissedSLO).Entries[0].Text
		assert.Contains(t, table.Intro(), tc.want, "%+v", tc)
		assert.Equal(t, "10 %", missed, "%+v", tc)
	}
}

func TestMissedSLOKeepsTheCommonSLOBesideAThreshold(t *testing.T) {
	f, x := planMatrix(t, "fault: [none, leader], thresholds: [missed SLO < 20%]")
	for i, c := range x.Cells {
		s := healthyRun(1)
		setSLO(&s, 1000*float64(i+1))
		c.State = index.Finished
		c.Outcome = index.Judge(c, s)
		delete(c.Outcome.Metrics.Measures, measure.MissedSLO) // as in the index of an earlier release
	}
	x.Cells[1].Outcome.AtCommonSLO = map[string]measure.Reading{measure.SLO: exact(1000), measure.MissedSLO: exact(30)}
	got := NewTable(x, f.Figures(), t.TempDir()).ColumnOf(measure.MissedSLO).texts()
	if want := []string{"10 %", "30 %"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestThresholdKeepsTheSLOThatItJudged(t *testing.T) {
	for cachedLimit, want := range map[float64]string{
		1000: "fault | within SLO of 1.00 s | within SLO (own SLO) | missed SLO of 1.00 s\n" +
			"none | 90 % | 90 % | 10 %\nleader | 70 % | 95 % | 30 %",
		1500: "fault | within SLO | missed SLO\nnone | 90 % | 10 %\nleader | 95 % | 5 %", // a stale cache
	} {
		f, x := planMatrix(t, "fault: [none, leader], thresholds: [good > 80%], figures: [{name: f, panel: good}]")
		for i, c := range x.Cells {
			s := healthyRun(1)
			setSLO(&s, 1000*float64(i+1))
			s.Degradation.WithinSLO.All.Ratio += 0.05 * float64(i)
			c.State = index.Finished
			c.Outcome = index.Judge(c, s)
		}
		x.Cells[1].Outcome.AtCommonSLO = map[string]measure.Reading{
			measure.SLO: exact(cachedLimit), "good operations": exact(70), measure.MissedSLO: exact(30),
		}
		if got := NewTable(x, f.Figures(), t.TempDir()).text(); !strings.HasSuffix(got, want) {
			t.Errorf("got\n%s\nwant\n%s", got, want)
		}
	}
}

var exact = measure.Measure{}.ReadingOf
