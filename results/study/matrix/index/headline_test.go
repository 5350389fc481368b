package index

import (
	"slices"
	"testing"

	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/study/matrix"
)

func changeOf(measure, name string, c Change) Change {
	c.Measure = measure
	c.MeasureName = measure
	c.Medians = [2]string{"1 s", "2 s"}
	c.Configuration = "etcd " + name
	c.ShortName = name
	return c
}

var (
	worse     = Change{State: ChangeWorse, Regression: true}
	undecided = Change{State: ChangeUndecided, Unknown: true}
)

func TestHeadlineLines(t *testing.T) {
	const same, unchanged = "Same as 3 earlier nights.", "Changed: nothing in the setup."
	passed := changeOf("p50", "lan", Change{State: ChangePassed})
	for name, tc := range map[string]struct {
		changes     []Change
		differences []string
		want        []string
	}{
		"nothing": {nil, nil, []string{"Nothing was compared."}},
		"a wait": {
			[]Change{changeOf("p50", "wan", Change{State: ChangeUndecided, Waiting: true})}, nil, []string{same},
		},
		"only configurations that are worse in the same measure count": {
			[]Change{
				changeOf("outage", "wan", worse), changeOf("outage", "lan", worse), changeOf("p50", "ring", worse),
				changeOf("outage", "star", undecided),
			},
			[]string{"--failure-timeout: 1s, now 2s"},
			[]string{
				"Worse: outage 1 s, now 2 s, in wan and 1 other configuration.",
				"Changed: --failure-timeout 1s, now 2s.",
			},
		},
		"many differences": {
			[]Change{changeOf("outage", "wan", undecided)}, []string{"a", "b", "c", "d"},
			[]string{"Undecided: outage 1 s, now 2 s, in wan.", "Changed: a; b; c; and 1 more."},
		},
		"starved": {
			[]Change{changeOf("outage", "wan", Change{State: ChangeStarved})}, nil,
			[]string{"Undecided: outage 1 s, now 2 s, in wan.", unchanged},
		},
		"starved, but not gated": {
			[]Change{changeOf("p99", "wan", Change{State: ChangeStarved, Advisory: true}), passed}, nil, []string{same},
		},
		"worse, but not gated": {
			[]Change{changeOf("p99", "wan", Change{State: ChangeWorse, Advisory: true}), passed}, nil,
			[]string{same + " Worse, but not gated: p99."},
		},
		"better": {[]Change{changeOf("outage", "wan", Change{Better: true})}, nil, []string{same + " Better: outage."}},
		"accepted": {
			[]Change{changeOf("outage", "wan", Change{State: ChangeAccepted}), passed}, nil,
			[]string{"Accepted as the new normal: outage."},
		},
	} {
		b := &Baseline{Matrices: 3, Changes: tc.changes, Differences: tc.differences}
		if got := b.HeadlineLines(); !slices.Equal(got, tc.want) {
			t.Errorf("%s: got %q, want %q", name, got, tc.want)
		}
	}
}

func TestTheWorstConclusionBeginsTheReason(t *testing.T) {
	for _, tc := range []struct {
		name   string
		cell   Outcome
		change Change
		leads  bool
	}{
		{"a valid cell", Outcome{Verdict: results.StatusValid}, worse, true},
		{"a missed threshold", Outcome{Verdict: results.StatusValid, Thresholds: ThresholdMissed}, worse, true},
		{"a violation", Outcome{Verdict: results.StatusInvalid}, worse, false},
		{"an undecided gate", Outcome{Verdict: results.StatusValid}, undecided, true},
		{"and a missed threshold", Outcome{Verdict: results.StatusValid, Thresholds: ThresholdMissed}, undecided, false},
	} {
		x := &Index{Cells: []*Cell{{Cell: new(matrix.Cell), State: Finished, Outcome: &tc.cell}}}
		x.Settle()
		cells := []string{x.Reason}
		x.Baseline = &Baseline{Gate: true, Changes: []Change{changeOf("outage", "wan", tc.change)}}
		if tc.change.Regression {
			x.Baseline.Regressions = 1
		}
		x.Settle()
		want := slices.Concat(cells, x.Baseline.HeadlineLines())
		if tc.leads {
			want = slices.Concat(x.Baseline.HeadlineLines(), cells)
		}
		if got := x.ReasonLines(); !slices.Equal(got, want) {
			t.Errorf("%s: got %q, want %q", tc.name, got, want)
		}
	}
}
