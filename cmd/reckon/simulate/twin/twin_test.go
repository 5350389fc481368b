package twin

import (
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/reckon-bench/reckon/reckon/machine/testenv"
	"github.com/reckon-bench/reckon/results"
)

// runs returns summaries of a cluster that is down for some time after one injection: from least on, evenly
// spread over as much as spread says. A negative one recovers only after the heal.
func runs(n int, least, spread float64, changes int) (all []results.Summary) {
	rng := rand.New(rand.NewPCG(1, uint64(n)))
	for range n {
		down := least + spread*rng.Float64()
		s := results.Summary{Verdict: results.StatusValid, LoadEnd: 12}
		s.Ops = results.Ops{Offered: 600, OK: 600 - int(down/20), Unknown: int(down / 20)}
		s.Unavailability = results.Unavailability{LongestGap: down, TTR: []*float64{&down}, Censored: []bool{false}}
		if least < 0 {
			s.Unavailability = results.Unavailability{LongestGap: 4000, TTR: []*float64{nil}, Censored: []bool{true}}
		}
		s.Leaders.Changes = changes
		all = append(all, s)
	}
	return all
}

func TestCompareWithRealRuns(t *testing.T) {
	for _, tt := range testenv.Few(1, []struct {
		name            string
		simulated, real []results.Summary
		want            agreement
		row             string // the first that says so
	}{
		{"the same distribution", runs(200, 500, 500, 1), runs(20, 500, 500, 1), agrees, "time to recover"},
		{"a tenth slower", runs(200, 500, 500, 1), runs(20, 550, 550, 1), agrees, "time to recover"},
		{"twice as slow", runs(200, 500, 500, 1), runs(20, 1000, 1000, 1), differs, "time to recover"},
		{"twice as fast", runs(200, 1000, 1000, 1), runs(20, 500, 500, 1), differs, "time to recover"},
		{"too few runs", runs(200, 500, 500, 1), runs(leastRuns-1, 500, 500, 1), undecided, "time to recover"},
		{"no runs", runs(200, 500, 500, 1), nil, undecided, "time to recover"},
		{"on the edge of the tolerance", runs(200, 500, 500, 1), runs(20, 650, 700, 1), undecided, "time to recover"},
		{"less than a heartbeat, both", runs(200, 1, 5, 0), runs(20, 20, 25, 0), agrees, "time to recover"},
		{"as often one new leader as two", slices.Concat(runs(100, 500, 500, 1), runs(100, 500, 500, 2)), slices.Concat(runs(11, 500, 500, 1), runs(9, 500, 500, 2)), agrees, "time to recover"},
		{"another leader more", runs(200, 500, 500, 1), runs(20, 500, 500, 2), differs, "leader changes"},
		{"both after the heal", runs(200, -1, 0, 1), runs(20, -1, 0, 1), agrees, "time to recover"},
		{"one after the heal", runs(200, 500, 500, 1), runs(20, -1, 0, 1), differs, "time to recover"},
	}) {
		t.Run(tt.name, func(t *testing.T) {
			rows, got := compare(tt.simulated, tt.real, 50)
			if got != tt.want {
				t.Fatalf("%v, want %v: %+v", got, tt.want, rows)
			}
			for _, r := range rows {
				if r.Agreement == tt.want {
					if r.Name != tt.row {
						t.Errorf("%s %v first, want %s", r.Name, r.Agreement, tt.row)
					}
					break
				}
			}
		})
	}
}

// The quantiles are those that anybody counts off the sorted values, and the same runs have the same table.
func TestPrint(t *testing.T) {
	var real []results.Summary
	for i := range 21 { // 500, 510, ... 700: the median is 600, and 680 has nine tenths below it
		real = append(real, runs(1, 500+10*float64(i), 0, 1)...)
	}
	var first string
	for range 2 {
		rows, _ := compare(runs(200, 1000, 0, 1), real, 50)
		var b strings.Builder
		printAgreement(&b, rows)
		if first == "" {
			first = b.String()
		}
		if b.String() != first {
			t.Errorf("another table of the same runs:\n%s\n%s", first, b.String())
		}
	}
	for _, want := range []string{"time to recover", "1.00 s", "600 ms (", "680 ms (", "differs"} {
		if !strings.Contains(first, want) {
			t.Errorf("no %q in\n%s", want, first)
		}
	}
}

// Where nothing was down, the longest wait is no time to recover, unless another member led.
func TestNoOutage(t *testing.T) {
	still := func(wait float64, changes int) []results.Summary {
		all := runs(20, 0, 0, changes)
		for i := range all {
			all[i].Unavailability = results.Unavailability{
				LongestGap: wait, TTR: []*float64{&wait}, Censored: []bool{false}, Recoveries: []results.Recovery{{Kind: results.RecoveredNoOutage, Took: &wait}},
			}
		}
		return all
	}
	for changes, want := range []agreement{agrees, differs} {
		rows, _ := compare(still(80, changes), still(400, changes), 50)
		r := rows[0]
		assert.Equal(t, "time to recover", r.Name, "waits of 80 and of 400 ms, %d changes of leader", changes)
		assert.Equal(t, want, r.Agreement, "waits of 80 and of 400 ms, %d changes of leader", changes)
	}
}

// The table for programs has a line a quantile, with as many columns as it names, and says apart whether two
// quantiles are near, and whether that is sure.
func TestWrite(t *testing.T) {
	rows, _ := compare(runs(200, 500, 500, 1), runs(20, 650, 700, 1), 50)
	var b strings.Builder
	write(&b, rows)
	lines := strings.Split(strings.TrimSpace(b.String()), "\n")
	if len(lines) != 1+2*len(rows) {
		t.Fatalf("%d lines of %d rows", len(lines), len(rows))
	}
	for _, l := range lines {
		if strings.Count(l, "\t") != strings.Count(columns, "\t") {
			t.Errorf("other columns than %q: %q", columns, l)
		}
	}
	r := rows[0]
	assert.True(t, r.Median.Near, "a quarter apart")
	assert.Equal(t, undecided, r.Median.Agreement, "a quarter apart")
	assert.Contains(t, lines[1], "\ttrue\t", "a quarter apart")
}
