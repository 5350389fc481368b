package report

import (
	"encoding/json"
	"errors"
	"fmt"
	"math"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	_ "github.com/reckon-bench/reckon/faults"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/judge/measure"
	"github.com/reckon-bench/reckon/results/study/matrix"
	"github.com/reckon-bench/reckon/results/study/matrix/index"
	_ "github.com/reckon-bench/reckon/systems"
	_ "github.com/reckon-bench/reckon/topologies"
	_ "github.com/reckon-bench/reckon/workloads"
)

// An edit changes the summary of the nth cell of a matrix, from 0.
type edit func(n int, s *results.Summary)

func planMatrix(t *testing.T, keys string) (*matrix.File, *index.Index) {
	t.Helper()
	f, err := matrix.Parse("m.yaml", []byte("{system: etcd, topology: wan, workload: uniform, "+keys+"}"))
	require.NoError(t, err)
	cells, err := f.Cells()
	require.NoError(t, err)
	return f, &index.Index{Dimensions: matrix.Dimensions(cells), Cells: index.Cells(cells), Aliases: f.Aliases}
}

// tableOf returns the table of a matrix file with these further keys. The runs are healthy, and each is slower than the
// one before.
func tableOf(t *testing.T, keys string, change edit, gated ...string) *Table {
	t.Helper()
	f, x := planMatrix(t, keys)
	x.Baseline = &index.Baseline{Measures: gated}
	root := t.TempDir()
	for i, c := range x.Cells {
		s := healthyRun(float64(i + 1))
		if change != nil {
			change(i, &s)
		}
		c.State, c.Outcome = index.Finished, index.Judge(c, s)
		dir := filepath.Join(root, index.CellsDir, c.Name)
		content, err := json.Marshal(s)
		require.NoError(t, errors.Join(err, os.MkdirAll(dir, 0o777),
			os.WriteFile(filepath.Join(dir, results.SummaryFile), content, 0o666),
			os.WriteFile(filepath.Join(dir, results.PlanName), []byte("{}"), 0o666)))
	}
	return NewTable(x, f.Figures(), root)
}

func healthyRun(slowness float64) results.Summary {
	s := results.Summary{
		Definitions: results.DefinitionsVersion, Verdict: results.StatusValid, LoadEnd: 10,
		Ops: results.Ops{Offered: 1000, OK: 1000}, Writes: &results.Writes{Followed: 500},
	}
	s.Throughput.Offered = 100
	s.Throughput.OK = 120 / slowness
	s.Latency.All = &results.Quantiles{N: 1000, P50: 10 * slowness, P99: 100 * slowness}
	s.Answers.All = &results.AnswerStats{Sent: 1000}
	s.Unavailability.LongestGap = 210
	s.Findings.Gap = &results.LongestGap{Length: 210}
	s.Findings.Outages = []results.Downtime{}
	return s
}

func addOutage(s *results.Summary, ms float64) {
	s.Unavailability.LongestGap = ms
	s.Findings = results.Findings{Outages: []results.Downtime{{Scope: results.OfAll, Length: ms}}}
}

func withOutages(n int, s *results.Summary) {
	addOutage(s, 1000*float64(n+1))
	s.Answers.All.Unanswered = 5 * (n + 1)
}

func withSlices(n int, s *results.Summary) {
	for i, name := range []string{"Frankfurt", "tokyo"} {
		for _, label := range []results.SliceLabel{results.ByRegion, results.ByNode} {
			slice := results.Slice{Label: label, Name: name}
			slice.Answers.All = &results.AnswerStats{Sent: 500}
			slice.Latency.All = &results.Quantiles{N: 500, P50: float64(100*(i+1) + n)}
			slice.Throughput.Offered = 50
			s.Slices = append(s.Slices, slice)
		}
	}
}

func (t *Table) text() string {
	lines := append(t.Intro()[1:], strings.Join(t.Headings(), " | "))
	for i := range t.Rows {
		lines = append(lines, strings.Join(t.Row(i, true), " | "))
	}
	return strings.Join(lines, "\n")
}

func TestColumnsAnswerTheQuestion(t *testing.T) {
	const (
		rates                = "flags: {rate: [10, 20], duration: 5s}"
		calm                 = "outage none; downtime 0 ms; leader changes 0"
		plain                = "In every row: 1 valid; " + calm + "; unanswered 0 %.\n"
		speed, first, second = "p50 | p99 | throughput", "10.0 ms | 100 ms | 120/s", "20.0 ms | 200 ms | 60/s"
		all                  = "outage | downtime | leader changes | unanswered | " + speed
	)
	// before and after return the table with further columns beside those of speed.
	before := func(heading, a, b string) string {
		return heading + " | " + speed + "\n" + a + " | " + first + "\n" + b + " | " + second
	}
	after := func(heading, a, b string) string {
		return "rate | " + speed + " | " + heading + "\n10 | " + first + " | " + a + "\n20 | " + second + " | " + b
	}
	for _, tc := range []struct {
		name, keys string
		change     edit
		gated      []string
		want       string
	}{
		{"no fault", "fault: none, " + rates, nil, nil, plain + before("rate", "10", "20")},
		{"a fault", "fault: leader, " + rates, withOutages, nil, "In every row: 1 valid; leader changes 0.\n" +
			before("rate | outage | downtime | unanswered", "10 | 1.00 s | 1.00 s | 0.5 %", "20 | 2.00 s | 2.00 s | 1 %")},
		{"a closed loop", "fault: slow-disk, flags: {arrival-process: closed, in-flight: [1, 2]}", nil, nil,
			plain + before("in-flight", "1", "2")},
		{"one configuration", "fault: none, repeats: 3", nil, nil, "Runs: 3 valid.\n" + all +
			"\nnone | 0 ms | 0 | 0 % | 20.0 ms (10.0 ms to 30.0 ms) | 200 ms (100 ms to 300 ms) | 60/s (40/s to 120/s)"},
		{"a figure, a threshold and a gate",
			"fault: leader, figures: [{name: f, panel: p99}], thresholds: [throughput > 100], " + rates, nil, []string{"p50"},
			"In every row: " + calm + "; unanswered 0 %.\n" +
				"rate | p50 | p99 | throughput | runs\n10 | 10.0 ms | 100 ms | 120/s | 1 valid\n" +
				"20 | 20.0 ms | 200 ms | 60/s | 1 failed"},
		{"no outage, but many errors", "fault: leader, figures: [{name: f, panel: [outage, p50]}], " + rates,
			func(n int, s *results.Summary) { s.Answers.All.Unanswered = 250 * n }, nil,
			"In every row: 1 valid; " + calm + ".\n" +
				"rate | p50 | p99 | unanswered | throughput\n" +
				"10 | 10.0 ms | 100 ms | 0 % | 120/s\n20 | 20.0 ms† | 200 ms† | 25 % | 60/s"},
		{"a measure that no run has", `fault: none, figures: [{name: f, panel: "p50,p50 during"}], ` + rates, nil, nil,
			plain + before("rate", "10", "20")},
		{"lost writes in every row", "fault: none, " + rates,
			func(_ int, s *results.Summary) { s.Writes.Lost = 7 }, nil, plain + after("lost writes", "7", "7")},
		{"workers", "fault: none, " + rates, func(n int, s *results.Summary) {
			s.Kibishii = &results.Kibishii{Outcomes: results.PassOutcomes{Passed: 9, Failed: n, Incomplete: 2 * n}}
		}, nil, plain + after("passes passed", "9 of 9", "9 of 12")},
		{"damage in an inconclusive repeat", "fault: none, repeats: 2",
			func(n int, s *results.Summary) {
				if n == 1 {
					s.Verdict = results.StatusInconclusive
					s.Kibishii = &results.Kibishii{Corrupted: 2, Damaged: make([]results.DamagedPath, 2)}
					s.Kibishii.Outcomes.Damaged = 1
				}
			}, nil, "Runs: 1 inconclusive, 1 valid.\n" + all + " | passes passed | damaged files\n" +
				"none | 0 ms | 0 | 0 % | " + first + " | 0 of 1 | 2 in total"},
		{"a warning", "fault: none, " + rates,
			func(n int, s *results.Summary) { s.Findings.WarningKinds = []results.WarningKind{results.WarnBusy}[:n] },
			nil,
			plain + after("warnings", "-", "disturbed")},
		{"regions", "fault: none, figures: [{name: f, color: region, panel: p50}], " + rates, withSlices, nil,
			plain + before("rate | p50, frankfurt | p50, tokyo", "10 | 100 ms | 200 ms", "20 | 101 ms | 201 ms")},
		{"nodes", "fault: none, figures: [{name: f, x: node, panel: p50}], " + rates, withSlices, nil,
			plain + before("rate | p50, worst node", "10 | 200 ms", "20 | 201 ms")},
		{"a gated region", "fault: none, " + rates, withSlices, []string{"p50{region=tokyo}"},
			plain + before("rate | p50{region=tokyo}", "10 | 200 ms", "20 | 201 ms")},
		{"names", "fault: none, name: a, include: [{name: b, flags: {rate: 5}}]", nil, nil, plain + before("name", "a", "b")},
		{"a flag of one fault", "fault: [none, intermittent-full], flags: {mtbf: 3s}", nil, nil,
			strings.Replace(plain, "valid;", "valid; mtbf=3s (only intermittent-full);", 1) +
				before("fault", "none", "intermittent-full")},
		{"many flags", "fault: none, include: [{flags: {rate: 5, slo: 1s, warmup: 1s, leader: n1, duration: 5s}}]", nil, nil,
			plain + before("duration | leader | rate | other flags", "- | - | - | -", "5s | n1 | 5 | slo=1s warmup=1s")},
	} {
		if got := tableOf(t, tc.keys, tc.change, tc.gated...).text(); got != tc.want {
			t.Errorf("%s: got\n%s\nwant\n%s", tc.name, got, tc.want)
		}
	}
}

func TestNarrowTerminalKeepsLatency(t *testing.T) {
	for _, tc := range []struct {
		keys  string
		width int
		want  string
	}{
		{"flags: {rate: [10, 20]}", 63, "rate,outage,downtime,unanswered,p50,p99,throughput"},
		{"flags: {rate: [10, 20]}", 62, "rate,outage,downtime,unanswered,p50,p99"},
		{"flags: {rate: [10, 20]}", 10, "rate,outage,p50,p99"},
		{"flags: {rate: [10, 20]}, thresholds: [downtime < 9s]", 10, "rate,downtime,outage,p50,p99"},
		{"flags: {arrival-process: closed, in-flight: [1, 2]}", 10, "in-flight,outage,p50,p99,throughput"},
	} {
		table := tableOf(t, "fault: leader, "+tc.keys, withOutages)
		table.Narrow(tc.width, 2)
		if got := strings.Join(table.Headings(), ","); got != tc.want {
			t.Errorf("%s in %d columns: got %s, want %s", tc.keys, tc.width, got, tc.want)
		}
	}
}

func TestRareValuesShow(t *testing.T) {
	table := tableOf(t, "fault: leader, repeats: 3", func(n int, s *results.Summary) {
		if n == 1 {
			addOutage(s, 1500)
			s.Rejoin = &results.Rejoin{Took: 1500}
		}
	}, "rejoin")
	for _, name := range []string{measure.Outage, "downtime", "rejoin"} {
		if got := table.ColumnOf(name).Entries[0].String(); got != "1.50 s in 1 of 3" {
			t.Errorf("%s: got %q, want 1.50 s in 1 of 3", name, got)
		}
	}
}

func TestSweptFlag(t *testing.T) {
	for keys, want := range map[string]string{
		"fault: [none, leader]":                                                      "",
		"fault: [none, lossy], flags: {fault-loss: [1, 5]}":                          "fault-loss",
		"fault: none, flags: {link-latency: [1ms, 2ms, 5ms], rate: [5, 9]}":          "link-latency",
		"fault: none, flags: {payload-size: [100, 1KiB, 8KiB], rate: [5, 9]}":        "payload-size",
		"fault: none, flags: {link-rate: [500kbit, 2mbit]}":                          "link-rate",
		"fault: none, flags: {balance: [pinned, sticky]}":                            "",
		"fault: none, flags: {rate: 5}, include: [{fault: pause, flags: {rate: 9}}]": "",
	} {
		_, x := planMatrix(t, keys)
		if got := SweptFlag(x); got != want {
			t.Errorf("%s: got %q, want %q", keys, got, want)
		}
	}
}

func TestSettingsStandOnce(t *testing.T) {
	got := tableOf(t, "fault: [none, leader], flags: {rate: [10, 20], duration: 5s}", nil)
	const want = "etcd wan uniform duration=5s"
	assert.Equal(t, want, got.Intro()[0], "want %q above fault and rate", want)
	assert.Equal(t, []string{"fault", "rate"}, got.Headings()[:2], "want %q above fault and rate", want)
}

func TestATimelineIsShownWithoutItsComments(t *testing.T) {
	got := tableOf(t, "flags: {faults: ['leader at=5s; # then pause at=9s', pause]}", nil)
	const want = "leader at=5s"
	entry := got.Columns[0].Entries[0].Text
	label := got.Rows[0].Label
	assert.Equal(t, want, entry, "want %q in both", want)
	assert.Equal(t, "faults="+want, label, "want %q in both", want)
}

func TestOutagesOfRepeats(t *testing.T) {
	outage := func(ms float64) func(*results.Summary) { return func(s *results.Summary) { addOutage(s, ms) } }
	none := func(*results.Summary) {}
	unclear := func(s *results.Summary) { s.Findings.Gap.Unclear = "few" }
	failover := func(s *results.Summary) { s.Leaders.Changes = 1 }
	unended := func(s *results.Summary) {
		addOutage(s, 6000)
		s.Findings.Outages[0].Lasted = true
		s.Unavailability.Lasted = true
		s.Unavailability.Usual = new(500.0)
	}
	type runs = []func(*results.Summary)
	for want, all := range map[string]runs{
		"none":                                 {none, none, none},
		"210 ms*":                              {none, unclear},
		"705 ms in 2 of 3 (210 ms* to 1.20 s)": {outage(1200), none, failover},
		"1.10 s (1.00 s to 1.20 s)":            {outage(1200), outage(1000)},
		"1.20 s in 1 of 2, 1 not clear":        {outage(1200), unclear},
		"1.20 s in 1 of 2":                     {outage(1200), none},
		"1.20 s (900 ms to ≥ 6.00 s)":          {unended, outage(900), outage(1200)},
		"≥ 3.60 s (1.20 s to ≥ 6.00 s)":        {unended, outage(1200)},
	} {
		for _, name := range []string{"outage of all clients", "part outage", measure.Outage} {
			keys := fmt.Sprint("fault: leader, repeats: ", len(all))
			table := tableOf(t, keys, func(n int, s *results.Summary) { all[n](s) }, name)
			if got := table.Row(0, true)[0]; got != want {
				t.Errorf("%s: got %q, want %q", name, got, want)
			}
			for _, mark := range []string{gapMark, measure.AtLeastMark} {
				if legend := table.Legend(1, true); strings.Contains(legend, mark) != strings.Contains(want, mark) {
					t.Errorf("%q has the legend %q, want one of its marks only", want, legend)
				}
			}
		}
	}
	table := tableOf(t, "fault: leader", func(_ int, s *results.Summary) { failover(s) })
	if got := table.Row(0, true)[0]; got != "210 ms*" {
		t.Errorf("a failover without an outage: got %q, want its time", got)
	}
}

func TestApplicationAlwaysShows(t *testing.T) {
	table := tableOf(t, "fault: leader, repeats: 3", func(n int, s *results.Summary) {
		gap := results.AppGap{Length: 1000 * float64(n+2), Outage: true}
		s.App = &results.App{
			Services: []results.AppService{{Longest: gap, Instances: []results.AppInstance{{Longest: gap}}}},
			Exits:    make([]results.AppExit, n),
			Observed: &results.AppObserved{
				Registrations: []results.AppHolding{{TTL: 10}}, Unregistered: 5000, StillUnregistered: true,
			},
		}
	}, "ttr")
	table.Columns = table.Columns[7:] // after those of every table
	const want = "Runs: 3 valid.\napp outage | instance outage | app unregistered | app exits\n" +
		"3.00 s (2.00 s to 4.00 s) | 3.00 s (2.00 s to 4.00 s) | ≥ 5.00 s | 3 in total"
	if got := table.text(); got != want {
		t.Errorf("got\n%s\nwant\n%s", got, want)
	}
}

func TestRangeLeadsToTheWorstRun(t *testing.T) {
	for _, c := range tableOf(t, "fault: none, repeats: 3", nil, "p50", "throughput").Columns[:3] {
		e := c.Entries[0]
		assert.Equal(t, 2, e.MedianRun.Repeat, c.Heading)
		assert.Equal(t, 3, e.WorstRun.Repeat, c.Heading)
	}
}

func TestControlShowsItsWholeRun(t *testing.T) {
	table := tableOf(t, "fault: [none, pause], figures: [{name: f, panel: p99 during}]", func(n int, s *results.Summary) {
		if n == 1 {
			s.FaultFrom = new(3.0)
			s.FaultTo = new(6.0)
			s.Latency.During = &results.Quantiles{N: 300, P99: 700}
		}
	})
	table.Columns = table.Columns[:2]
	if got, want := table.text(), "none | 100 ms‡\npause | 700 ms"; !strings.HasSuffix(got, want) {
		t.Errorf("got\n%s\nwant the rows\n%s", got, want)
	}
	if got := table.Legend(2, false); !strings.Contains(got, "whole run") {
		t.Errorf("got the legend %q, want it to explain the mark", got)
	}
	if v := table.Rows[0].Cells[0].Outcome.Metrics.Value("p99 during"); !math.IsNaN(v) {
		t.Errorf("the index has %v for the control, want nothing", v)
	}
}

func TestFlagsHaveTheNamesThatTheFileUses(t *testing.T) {
	for _, name := range []string{"election-timeout", "failure-timeout"} {
		table := tableOf(t, "fault: leader, flags: {nodes: 5, "+name+": [1s, 2s]}", nil)
		got := strings.Join(slices.Concat(table.Settings, table.Headings()[:1], table.Labels), ",")
		if want := "etcd,wan,uniform,leader,nodes=5," + name + "," + name + "=1s," + name + "=2s"; got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	}
}
