package report

import (
	"bytes"
	"encoding/csv"
	"slices"
	"strconv"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon/check"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/study/matrix"
	"github.com/reckon-bench/reckon/results/study/matrix/index"
)

// What was not measured is empty, and not the number 0: a fault was injected, and no operation was
// offered.
func TestNothingOfferedIsNotAvailable(t *testing.T) {
	s := results.Summary{Verdict: results.StatusValid, Injections: []results.Injection{{Fault: "leader", InEffect: new(float64)}}}
	s.Unavailability.TTR = []*float64{nil}
	s.Unavailability.Censored = []bool{false}
	c := index.Cells([]*matrix.Cell{{Name: "c"}})[0]
	c.State, c.Outcome = index.Finished, index.Judge(c, s)
	m := c.Outcome.Metrics
	if assert.Nil(t, m.Unavailability) {
		if assert.Nil(t, m.TTR) {
			assert.False(t, m.Censored)
		}
	}
	x := &index.Index{Cells: []*index.Cell{c}}
	if got := column(t, x, "unavailability_ms"); got != "" {
		t.Errorf("unavailability %q", got)
	}
	if got := NewTable(x, nil, "").Headings(); !slices.Equal(got, []string{"leader changes"}) {
		t.Errorf("the table has the columns %q", got)
	}
}

// The page shows an outage that had not ended as one without an end.
func TestOutageThatLasted(t *testing.T) {
	s := results.Summary{Verdict: results.StatusValid, Ops: results.Ops{Offered: 10, OK: 4}}
	s.Unavailability.LongestGap = 6000
	s.Unavailability.Lasted = true
	s.Unavailability.Usual = new(500.0)
	s.Findings.Outages = []results.Downtime{{Scope: results.OfAll, Length: 6000, Lasted: true}}
	c := index.Cells([]*matrix.Cell{{Name: "c"}})[0]
	c.State, c.Outcome = index.Finished, index.Judge(c, s)
	x := &index.Index{Cells: []*index.Cell{c}}
	page, err := plainPage(x)
	if !bytes.Contains(page, []byte(">≥ 6.00 s<")) {
		t.Error("the table lacks ≥ 6.00 s")
	}
	assert.NoError(t, err, "%v: the page has a bounded downtime or outage: %s", err, page)
	assert.False(t, bytes.Contains(page, []byte(">6.00 s")),
		"%v: the page has a bounded downtime or outage: %s", err, page)
}

// The page leads with what did not pass, then the figures with their captions, and then the table.
func TestOrderOfThePage(t *testing.T) {
	x := varied()
	x.Figures = append(x.Figures, "plots/overview.svg", "plots/old.svg")
	x.Hidden = []string{"plots/old.svg"}
	x.Drawings = map[string][]byte{x.Figures[0]: []byte("<svg/>"), x.Figures[1]: {}, x.Figures[2]: {}}
	x.Captions = map[string]string{x.Figures[0]: "It shows <b>.\nRuns: 24.\n"}
	page, err := plainPage(x)
	require.NoError(t, err)
	parts := []string{
		"Not passed", "It shows &lt;b&gt;.", "Runs: 24.", "<img", `overview.svg"><img`, `aria-label="Results"`, "Every run",
		"old.svg",
	}
	if n := bytes.Count(page, []byte("<img")); n != 2 {
		t.Errorf("the page shows %d figures, want 2", n)
	}
	for _, part := range parts {
		var found bool
		if _, page, found = bytes.Cut(page, []byte(part)); !found {
			t.Fatalf("%q is missing, or comes too early", part)
		}
	}
}

func TestPageOfManyRunsStaysSmall(t *testing.T) {
	const runs = 5000
	outcomes := varied().Cells
	for _, configurations := range []int{4, runs} {
		var cells []*matrix.Cell
		for i := range runs {
			flags := map[string][]string{"rate": {strconv.Itoa(i % configurations)}}
			cells = append(cells, &matrix.Cell{Name: strconv.Itoa(i), Flags: flags, Repeat: 1 + i/configurations})
		}
		x := &index.Index{Dimensions: matrix.Dimensions(cells), Cells: index.Cells(cells)}
		for i, c := range x.Cells {
			c.State, c.Outcome = index.Finished, outcomes[i%7].Outcome
		}
		page, err := plainPage(x)
		assert.NoError(t, err, "%d configurations: want at most 1 MiB with links to runs", configurations)
		assert.LessOrEqual(t, len(page), 1<<20,
			"%d configurations: want at most 1 MiB with links to runs", configurations)
		assert.True(t, bytes.Contains(page, []byte(`href="cells/`)),
			"%d configurations: got %d bytes and %v, want at most 1 MiB with links to runs", configurations, len(page), err)
	}
}

// The page says how many combinations have no figures.
func TestPageCountsWhatIsNotDrawn(t *testing.T) {
	for undrawn, want := range map[int]bool{0: false, 3: true} {
		page, err := plainPage(&index.Index{Figures: []string{"plots/a.svg"}, Undrawn: undrawn})
		assert.NoError(t, err, "%d undrawn", undrawn)
		assert.Equal(t, want, bytes.Contains(page, []byte("Combinations without a figure, because there are too many: 3;")),
			"%d undrawn", undrawn)
	}
}

// column returns the first cell's field of matrix.csv.
func column(t *testing.T, x *index.Index, name string) string {
	t.Helper()
	b, err := CSV(x)
	require.NoError(t, err)
	rows, err := csv.NewReader(bytes.NewReader(b)).ReadAll()
	require.NoError(t, err)
	i := slices.Index(rows[0], name)
	if i < 0 {
		t.Fatalf("there is no column %s", name)
	}
	return rows[1][i]
}

// Whether the members came back is told whatever else a run violates.
func TestRecoversHasAColumn(t *testing.T) {
	durable := check.Result{Name: "durable", Verdict: check.Invalid}
	for want, checks := range map[string][]check.Result{
		"": {durable}, "valid": {durable, {Name: "recovers", Verdict: check.Valid}}, "invalid": {durable, {Name: "recovers", Verdict: check.Invalid}},
	} {
		c := index.Cells([]*matrix.Cell{{Name: "c"}})[0]
		c.State, c.Outcome = index.Finished, index.Judge(c, results.Summary{Verdict: results.StatusInvalid, Reason: "Durability violated.", Checks: checks})
		if got := column(t, &index.Index{Cells: []*index.Cell{c}}, "recovers"); got != want {
			t.Errorf("%v: the column has %q, want %q", checks, got, want)
		}
	}
}

// A run that is correct and too slow has a mark of its own, and text in a table is no formula where
// that was asked for.
func TestMissedThresholdIsNotInvalid(t *testing.T) {
	c := index.Cells([]*matrix.Cell{{Name: "c"}})[0]
	c.State = index.Finished
	for _, tc := range []struct {
		verdict    results.Status
		thresholds index.Thresholds
		class      string
	}{
		{results.StatusValid, index.ThresholdsKept, "valid"}, {results.StatusValid, index.ThresholdMissed, "missed"}, {results.StatusInvalid, index.ThresholdMissed, "invalid"},
	} {
		c.Outcome = &index.Outcome{Verdict: tc.verdict, Thresholds: tc.thresholds, Reason: "=1+1"}
		q := newSquare(c, func(*index.Cell) string { return "" })
		assert.Equal(t, tc.class, q.Class, "%s, thresholds %s", tc.verdict, tc.thresholds)
		assert.Equal(t, signs[tc.class], q.Sign, "%s, thresholds %s", tc.verdict, tc.thresholds)
	}
	for safe, want := range map[bool]string{false: "=1+1", true: "'=1+1"} {
		b, err := CSV(&index.Index{Cells: []*index.Cell{c}, SafeCells: safe})
		assert.NoError(t, err, "safe cells %v", safe)
		assert.True(t, bytes.Contains(b, []byte(","+want+",")), "safe cells %v: want %s in %s; %v", safe, want, b, err)
	}
}

func TestSummariesNameTheCause(t *testing.T) {
	x := varied()
	summary := markdownWith(x, NewTable(x, nil, ""))
	page, err := plainPage(x)
	require.NoError(t, err)
	for _, b := range [][]byte{summary, page} {
		if !bytes.Contains(b, []byte("n1 ended by itself: exit status 3, after: panic: &lt;out> of")) && !bytes.Contains(b, []byte("n1 ended by itself: exit status 3, after: panic: &lt;out&gt; of *luck*")) {
			t.Errorf("the cause is not in %.3000s", b)
		}
	}
}

// A matrix shows the warnings of its runs.
func TestWarningsPropagate(t *testing.T) {
	x := &index.Index{Cells: index.Cells([]*matrix.Cell{{Name: "a"}, {Name: "b", Repeat: 2}, {Name: "c", Repeat: 3}})}
	for i, c := range x.Cells {
		s := results.Summary{Verdict: results.StatusValid, Ops: results.Ops{Offered: 900, OK: 900}}
		if s.Unavailability.LongestGap = 100; i > 0 {
			s.Findings.WarningKinds = []results.WarningKind{results.WarnBusy}
		}
		c.State, c.Outcome = index.Finished, index.Judge(c, s)
	}
	x.Cells[0].Outcome.Thresholds = index.ThresholdMissed
	x.Settle()
	if got := x.WarningCounts[results.WarnBusy]; got != 2 {
		t.Errorf("the index counts %d runs by the stored name, want 2", got)
	}
	const want = "3 cells: 1 failed, 2 valid. Thresholds missed: 1. Warning: the run was disturbed (2 runs)."
	if x.Reason != want {
		t.Errorf("%q, want %q", x.Reason, want)
	}
	for _, render := range []func(*index.Index) ([]byte, error){plainPage, plainMarkdown} {
		b, err := render(x)
		assert.NoError(t, err)
		assert.True(t, bytes.Contains(b, []byte(want)), "%v: %q is not in %s", err, want, b)
	}
}

func TestStatusOfCells(t *testing.T) {
	for _, c := range []struct {
		verdict     results.Status
		thresholds  index.Thresholds
		word, class string
	}{
		{results.StatusValid, "", "valid", "valid"},
		{results.StatusValid, index.ThresholdsKept, "valid", "valid"},
		{results.StatusValid, index.ThresholdMissed, "failed", "missed"},
		{results.StatusValid, index.ThresholdsUnknown, "unknown", "unknown"},
		{results.StatusInvalid, index.ThresholdMissed, "invalid, threshold missed", "invalid"},
		{results.StatusInvalid, index.ThresholdsUnknown, "invalid", "invalid"},
		{results.StatusInconclusive, index.ThresholdsUnknown, "inconclusive", "harness"},
		{results.StatusUnknown, index.ThresholdsUnknown, "unknown", "unknown"},
	} {
		cell := &index.Cell{
			Cell: &matrix.Cell{Name: "a"}, State: index.Finished,
			Outcome: &index.Outcome{Run: c.verdict, Verdict: c.verdict, Thresholds: c.thresholds},
		}
		l := newLine(cell, func(*index.Cell) string { return "" })
		assert.Equal(t, c.word, l.Label, "%s, thresholds %q", c.verdict, c.thresholds)
		assert.Equal(t, c.class, l.Class, "%s, thresholds %q", c.verdict, c.thresholds)
	}
}

func TestNamedCellsShareOnePanel(t *testing.T) {
	cells := []*matrix.Cell{{}, {Label: "short"}, {Label: "long"}}
	cells[0].Args.Fault = "none"
	cells[1].Args.Fault = "pause"
	cells[2].Args.Fault = "isolate"
	cells[2].Flags = map[string][]string{"fault-for": {"9s"}}
	x := &index.Index{Cells: index.Cells(cells), Dimensions: matrix.Dimensions(cells)}
	var got []string
	for _, r := range panels(x, x.Groups())[0].rows {
		got = append(got, r.label)
	}
	if want := []string{"none", "short", "long"}; !slices.Equal(got, want) {
		t.Errorf("the first panel has the rows %q, want %q", got, want)
	}
}

func TestRangeBreaksOnlyBetweenItsEnds(t *testing.T) {
	x := &index.Index{Cells: index.Cells([]*matrix.Cell{{Name: "a"}, {Name: "b"}})}
	for i, c := range x.Cells {
		s := results.Summary{Verdict: results.StatusValid, Ops: results.Ops{Offered: 10, OK: 10}}
		s.Unavailability.LongestGap = float64(600 + 300*i)
		s.Findings.Outages = []results.Downtime{{Scope: results.OfAll, Length: s.Unavailability.LongestGap}}
		c.State, c.Outcome = index.Finished, index.Judge(c, s)
	}
	page, err := plainPage(x)
	want := `<span class="nowrap">600 ms</span> to <span class="nowrap">900 ms</span>`
	assert.NoError(t, err)
	assert.True(t, bytes.Contains(page, []byte(want)), "got the error %v, want a page with %s", err, want)
}

// plainPage returns the page of a matrix whose file has no figures.
func plainPage(x *index.Index) ([]byte, error) { return pageWith(x, NewTable(x, nil, "")) }

func plainMarkdown(x *index.Index) ([]byte, error) {
	return markdownWith(x, NewTable(x, nil, "")), nil
}
