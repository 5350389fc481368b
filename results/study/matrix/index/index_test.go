package index

import (
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	_ "github.com/reckon-bench/reckon/faults"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/study/matrix"
	_ "github.com/reckon-bench/reckon/systems/etcd"
	_ "github.com/reckon-bench/reckon/systems/memory"
	_ "github.com/reckon-bench/reckon/topologies"
	_ "github.com/reckon-bench/reckon/workloads"
)

// ran returns a run of 100 operations, one injection, and the verdict.
func ran(v results.Status, ok int, ttr *float64) results.Summary {
	s := results.Summary{Verdict: v, Reason: "Said the run.", Ops: results.Ops{Offered: 100, OK: ok}}
	s.Unavailability.LongestGap = 1500
	s.Injections = []results.Injection{{Fault: "leader", InEffect: new(3.0)}}
	s.FaultFrom = new(3.0)
	s.FaultTo = new(6.0)
	s.LoadEnd = 9
	s.Unavailability.TTR = []*float64{ttr}
	s.Unavailability.Censored = []bool{ttr == nil}
	return s
}

// parted returns a run whose second client and member were down, while the others were served.
func parted() results.Summary {
	s := ran(results.StatusValid, 100, new(0.0))
	down := results.Part{Name: "c2", Length: 13280, At: [2]float64{4, 17.28}}
	s.Outages.Clients = []results.Part{{Name: "c1", Length: 30}, down}
	down.Name = "n2"
	s.Outages.Members = []results.Part{{Name: "n1", Length: 30}, down}
	s.Degradation = &results.Degradation{Degraded: new(10_000.0)}
	s.Degradation.WithinSLO.During = &results.Share{WithinSLO: 2, Offered: 3, Ratio: 0.666667}
	return s
}

// lagged returns the run with a generator that lagged.
func lagged(s results.Summary) results.Summary {
	s.Inconclusive = []string{"the generator lagged"}
	return s
}

// A run that the harness spoiled, or that was interrupted, is invalid where a check found a violation, and its times
// are none of the store's.
func TestSpoiledTimesAreInNoMedian(t *testing.T) {
	cut := ran(results.StatusInvalid, 100, new(9000.0))
	cut.Interrupted = true
	for i, s := range []results.Summary{ran(results.StatusInvalid, 100, new(1000.0)), lagged(ran(results.StatusInvalid, 100, new(8000.0))), cut} {
		c := planned(t, "", false)
		c.State, c.Outcome = Finished, Judge(c, s)
		if got, want := c.Conclusive(), i == 0; got != want {
			t.Errorf("run %d: got conclusive %t, want %t", i, got, want)
		}
	}
}

// unasked returns a run with an injection and without operations of a client, such as Kibishii's alone.
func unasked(v results.Status) results.Summary {
	s := ran(v, 0, nil)
	s.Ops = results.Ops{}
	s.Unavailability.LongestGap = 0
	s.Unavailability.Censored = []bool{false}
	return s
}

// planned returns the cell of a file with the thresholds; fail expects it to be invalid.
func planned(t *testing.T, thresholds string, fail bool) *Cell {
	t.Helper()
	text := "{system: memory, topology: simple, workload: uniform, fault: leader"
	if thresholds != "" {
		text += ", thresholds: " + thresholds
	}
	if fail {
		text += ", expect: {invalid: [{system: memory}]}"
	}
	return parsed(t, text+"}")[0]
}

// parsed returns the cells of a file.
func parsed(t *testing.T, text string) []*Cell {
	t.Helper()
	f, err := matrix.ParseStored("m.yaml", []byte(text))
	require.NoError(t, err)
	cells, err := f.Cells()
	require.NoError(t, err)
	return Cells(cells)
}

func TestThresholdsAndExpectations(t *testing.T) {
	const valid, invalid, inconclusive, unknown = results.StatusValid, results.StatusInvalid, results.StatusInconclusive, results.StatusUnknown
	const ttr = "{max_ttr_ms: 1000}"
	for _, tc := range []struct {
		name   string
		run    results.Summary
		limits string // of the file
		fail   bool
		want   results.Status
		kept   Thresholds
		reason string
	}{
		{"no limits", ran(valid, 100, new(1500.0)), "", false, valid, "", "Said the run."},
		{"within", ran(valid, 100, new(1000.0)), ttr, false, valid, ThresholdsKept, "Said the run."},
		{"beyond", ran(valid, 100, new(1000.1)), ttr, false, valid, ThresholdMissed, "Threshold: max_ttr_ms 1000: time to recover was 1,000.1 ms, the limit is 1,000 ms."},
		{"did not recover", ran(valid, 100, nil), ttr, false, valid, ThresholdMissed, "Threshold: max_ttr_ms 1000: time to recover: service did not recover."},
		{"no fault was injected", results.Summary{Verdict: valid, Reason: "Said the run.", Ops: results.Ops{Offered: 1, OK: 1}}, ttr, false, valid, ThresholdsKept, "Said the run."}, // others of the file have one
		{"a fault, and no operations", unasked(valid), ttr, false, valid, ThresholdsUnknown, "Threshold: max_ttr_ms 1000: no operation was sent."},
		{"unavailable", ran(valid, 100, new(1.0)), "{max_unavailability_ms: 1499}", false, valid, ThresholdMissed, "Threshold: max_unavailability_ms 1499: outage of all clients was 1,500 ms, the limit is 1,499 ms."},
		{"ratio", ran(valid, 94, new(1.0)), "{min_ok_ratio: 0.95}", false, valid, ThresholdMissed, "Threshold: min_ok_ratio 0.95: acknowledged operations was 94 %, the limit is 95 %."},
		{"exactly the ratio", ran(valid, 95, new(1.0)), "{min_ok_ratio: 0.95}", false, valid, ThresholdsKept, "Said the run."},
		{"nothing offered", results.Summary{Verdict: valid}, "{min_ok_ratio: 0.95}", false, valid, ThresholdsUnknown, "Threshold: min_ok_ratio 0.95: no operation was sent."},
		{"a client", parted(), "{max_client_outage_ms: 13000}", false, valid, ThresholdMissed, "Threshold: max_client_outage_ms 13000: longest outage of a client was 13.3 s, the limit is 13.0 s."},
		{"a member", parted(), "{max_endpoint_outage_ms: 13280}", false, valid, ThresholdsKept, "Said the run."},
		{"degraded", parted(), "{max_degraded_ms: 9999}", false, valid, ThresholdMissed, "Threshold: max_degraded_ms 9999: degraded was 10,000 ms, the limit is 9,999 ms."},
		{"good", parted(), "{min_good_ratio_during: 0.7}", false, valid, ThresholdMissed, "Threshold: min_good_ratio_during 0.7: good operations during was 66.7 %, the limit is 70 %."},
		{"parts not measured", ran(valid, 100, new(1.0)), "{max_client_outage_ms: 1}", false, valid, ThresholdsUnknown, "Threshold: max_client_outage_ms 1: longest outage of a client was not measured."},
		{"both", ran(invalid, 100, new(2000.0)), ttr, false, invalid, ThresholdMissed, "Said the run. Threshold: max_ttr_ms 1000: time to recover was 2.00 s, the limit is 1.00 s."},
		{"harness has no numbers", ran(inconclusive, 100, new(2000.0)), ttr, false, inconclusive, ThresholdsUnknown, "Said the run."},
		{"unknown has none either", ran(unknown, 100, new(2000.0)), ttr, false, unknown, ThresholdsUnknown, "Said the run."},
		{"invalid, and the harness lagged", lagged(ran(invalid, 100, new(2000.0))), ttr, false, invalid, ThresholdsUnknown, "Said the run."},
		{"damage found, and the harness lagged", lagged(ran(invalid, 100, new(2000.0))), ttr, true, valid, "", "Invalid, as expected: Said the run."},
		{"damage found", ran(invalid, 100, new(1.0)), "", true, valid, "", "Invalid, as expected: Said the run."},
		{"damage found by a threshold", ran(valid, 100, new(2000.0)), ttr, true, valid, ThresholdsKept, "Invalid, as expected: Threshold: max_ttr_ms 1000: time to recover was 2.00 s, the limit is 1.00 s."},
		{"damage unseen", ran(valid, 100, new(1.0)), "", true, invalid, "", "Expected to be invalid, but the run was valid: the planted damage was not detected."},
		{"damage and harness", ran(inconclusive, 100, new(1.0)), "", true, inconclusive, "", "Said the run."},
		{"damage not decided", ran(unknown, 100, new(1.0)), "", true, unknown, "", "Said the run."},
	} {
		o := Judge(planned(t, tc.limits, tc.fail), tc.run)
		assert.Equal(t, tc.want, o.Verdict, tc.name)
		assert.Equal(t, tc.kept, o.Thresholds, tc.name)
		assert.Equal(t, tc.reason, o.Reason, tc.name)
		if o.Run != tc.run.Verdict {
			t.Errorf("%s: what the run said was changed to %s", tc.name, o.Run)
		}
		if has := slices.ContainsFunc(o.Checks, func(c Check) bool { return c.Name == ThresholdCheck }); has != (tc.limits != "") {
			t.Errorf("%s: threshold among the checks: %t", tc.name, has)
		}
	}
}

// What nearly all cells have goes without saying; what is an axis is said, and so is what some
// cells do not set.
func TestTitles(t *testing.T) {
	cells := parsed(t, `
system: etcd
topology: simple
workload: uniform
fault: [none, leader, pause, isolate]
flags: {duration: 9s, rate: [50, 100], failure-timeout: 1s}
include:
  - {fault: rolling, flags: {duration: 12s, rate: 50, number-nodes: 5}}
`)
	var planned []*matrix.Cell
	x := &Index{Cells: cells}
	for _, c := range cells {
		planned = append(planned, c.Cell)
	}
	x.Dimensions = matrix.Dimensions(planned)
	for i, want := range map[int]string{0: "etcd simple uniform none rate=50 #1", 8: "etcd simple uniform rolling duration=12s number-nodes=5 rate=50 #1"} {
		if got := cells[i].Title(x.Dimensions); got != want {
			t.Errorf("cell %d is %q, want %q", i, got, want)
		}
	}
	if got := x.Usual(); got != "duration=9s" {
		t.Errorf("unsaid: %q", got)
	}
	if got := len(x.Groups()); got != len(cells) {
		t.Errorf("%d groups of %d configurations", got, len(cells))
	}
}

// Where no run of a file has a fault, nothing can be said of a limit on what faults do. Only a matrix of an earlier
// release can have one.
func TestNothingIsKeptWithoutAFault(t *testing.T) {
	calm := results.Summary{Verdict: results.StatusValid, Ops: results.Ops{Offered: 1, OK: 1}}
	for faults, want := range map[string]Thresholds{"none": ThresholdsUnknown, "[none, leader]": ThresholdsKept} {
		text := "{system: memory, topology: simple, workload: uniform, fault: " + faults + ", thresholds: [ttr < 2s]}"
		f, err := matrix.Parse("m.yaml", []byte(text))
		require.NoError(t, err)
		f.Continue(&matrix.Basis{})
		cells, err := f.Cells()
		require.NoError(t, err)
		if o := Judge(Cells(cells)[0], calm); o.Thresholds != want {
			t.Errorf("faults %s: thresholds are %s, want %s", faults, o.Thresholds, want)
		}
	}
}

// A missed threshold leaves the verdict as it is, and the exit status is 1.
func TestMissedThresholdFailsTheMatrix(t *testing.T) {
	for _, tc := range []struct {
		run  results.Summary
		exit int
	}{
		{ran(results.StatusValid, 100, new(2000.0)), 1},
		{ran(results.StatusValid, 100, new(1.0)), 0},
		{unasked(results.StatusValid), 4},
		{ran(results.StatusInconclusive, 100, new(2000.0)), 3},
	} {
		c := planned(t, "{max_ttr_ms: 1000}", false)
		c.State, c.Outcome = Finished, Judge(c, tc.run)
		x := &Index{Cells: []*Cell{c}}
		x.Settle()
		assert.Equal(t, tc.run.Verdict, x.Verdict,
			"%s, %d, %s, %d, %s", x.Verdict, x.Missed, tc.run.Verdict, tc.exit, x.Reason)
		assert.Equal(t, tc.exit, x.Worst().Exit(),
			"%s, %d, %s, %d, %s", x.Verdict, x.Missed, tc.run.Verdict, tc.exit, x.Reason)
		assert.Equal(t, tc.exit == 1, x.Missed == 1,
			"%s, %d, %s, %d, %s", x.Verdict, x.Missed, tc.run.Verdict, tc.exit, x.Reason)
	}
}

// An outage that had not ended when the load did is not one of the length that the load left it.
func TestOutageWithoutAnEnd(t *testing.T) {
	s := ran(results.StatusValid, 60, nil)
	u := &s.Unavailability
	u.LongestGap = 6000
	u.Lasted = true
	u.Usual = new(500.0)
	m := Judge(planned(t, "", false), s).Metrics
	assert.True(t, m.Censored, "want outages without an end, of which 6 s lie in the load")
	assert.True(t, m.Lasted, "want outages without an end, of which 6 s lie in the load")
	assert.True(t, m.PartLasted, "want outages without an end, of which 6 s lie in the load")
	assert.Equal(t, 6000.0, *m.Unavailability, "want outages without an end, of which 6 s lie in the load")
}
