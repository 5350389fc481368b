package gate

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/study/archive"
)

func cutClient(s *settings) { s.change = func(v *numbers) { v.errorPercent += 22 } }

// slowFailovers makes the target's first n outages five times as long, and the others a little shorter.
func slowFailovers(n int) func(*settings) {
	return func(s *settings) {
		run := 0
		s.change = func(v *numbers) {
			v.outage *= 0.9
			if run++; run <= n {
				v.outage *= 5
			}
		}
	}
}

// inTarget changes the summaries of the leader kills.
func inTarget(change func(*archive.Summary)) func(*settings) {
	return func(s *settings) {
		s.run = func(_ int, r *archive.Record) {
			if r.Plan.Args.Fault == "leader" {
				change(&r.Summary)
			}
		}
	}
}

func errorsAt(percent float64) func(*settings) {
	return func(s *settings) { s.change = func(v *numbers) { v.errorPercent *= percent / 2 } }
}

func missesSLO(percent float64) func(*settings) {
	return inTarget(func(o *archive.Summary) {
		o.Degradation = &results.Degradation{Limit: 1000}
		o.Degradation.WithinSLO.During = &results.Share{Ratio: 1 - percent/100}
	})
}

func recovery(r results.Recovery) func(*settings) {
	return inTarget(func(o *archive.Summary) {
		u := &o.Unavailability
		u.TTR = []*float64{&u.LongestGap}
		u.Censored = []bool{false}
		u.Recoveries = []results.Recovery{r}
	})
}

func together(all ...func(*settings)) func(*settings) {
	return func(s *settings) {
		for _, do := range all {
			do(s)
		}
	}
}

func TestAGateThatCannotCompareDoesNotPass(t *testing.T) {
	byDefault := func(s *settings) { s.targetOnly = true }
	noGate := func(s *settings) { s.request.Gate = false }
	manyCells := func(s *settings) { s.rates = "100, 200, 400" }
	starveTwo := func(s *settings) { s.starvedRuns = 2 }
	fewOperations := inTarget(func(o *archive.Summary) { o.Throughput.Offered = 1 })
	noLoadInTarget := inTarget(func(o *archive.Summary) {
		*o = archive.Summary{Verdict: o.Verdict, Definitions: o.Definitions}
	})
	twoCellsByDefault := func(s *settings) { s.loop = "poisson" }
	missedSLO := together(gating("missed SLO during"), missesSLO(0))
	p99 := gating("p99")
	unchanged := together()
	for _, tc := range []struct {
		name          string
		always, worse func(*settings)
		// nights has a letter for each night: g is good, w worse, and a worse but accepted. want has their statuses.
		nights, want, says string
	}{
		{"a client is cut off", p99, cutClient, "gggwwwwwwgw", "00044444404", "undecided: this matrix left 2"},
		{"that is accepted", p99, cutClient, "gggwwaww", "00044000", "Accepted as the new normal: p99"},
		{"without a gate", together(p99, noGate), cutClient, "gggw", "0000", "Undecided: p99"},
		{"p99 is not gated", gating("outage of all clients"), cutClient, "gggww", "00000", "Worse, but not gated"},
		{"weak evidence", together(p99, manyCells), cutClient, "gww", "004", "left out of the baseline"},
		{"some slow failovers", byDefault, slowFailovers(2), "gggggwwaw", "000004400", "2 of 5 runs of this matrix"},
		{"one slow failover", byDefault, slowFailovers(1), "gggggw", "000000", "Same as"},
		{"they were starved", byDefault, together(slowFailovers(2), starveTwo), "gggggw", "000003", "disturbed"},
		{"no run has the measure", gating("watch p99"), unchanged, "gga", "444", "not measured: watch p99"},
		{"no measure", together(byDefault, dropLoad), unchanged, "gga", "444", "not measured: errors, outage"},
		{"no measure, without a gate", together(byDefault, dropLoad, noGate), unchanged, "gg", "00", "compared.\n"},
		{"no measure, with thresholds", dropLoad, unchanged, "gg", "00", "Nothing was compared"},
		{"no measure in one cell", twoCellsByDefault, noLoadInTarget, "ggww", "0000", "Same as"},
		{"only some cells have it", gating("member outage"), unchanged, "ggg", "000", "No history for 4"},
		{"a cell loses it", p99, fewOperations, "ggwwaw", "004400", "gated, but not measured: p99"},
		{
			"service no longer returns before the heal",
			together(gating("after heal"), recovery(results.Recovery{Kind: results.RecoveredInFault})),
			recovery(results.Recovery{Kind: results.RecoveredAfterHeal, AfterHeal: new(900.0)}),
			"gggw", "0001", "Worse: recovery after the heal",
		},
		{"errors rise", together(byDefault, errorsAt(0.2)), errorsAt(22), "gggwwaw", "0001100", "1 regressions"},
		{"by 1.5 points", together(byDefault, errorsAt(0.2)), errorsAt(1.7), "gggw", "0001", "1 regressions"},
		{"by half a point", together(byDefault, errorsAt(0.2)), errorsAt(0.7), "gggww", "00000", "below the minimum"},
		{"but are named", together(gating("errors"), errorsAt(0.2)), errorsAt(0.7), "gggw", "0001", "1 regressions"},
		{"a few miss the SLO", missedSLO, missesSLO(0.9), "gggww", "00000", "below the minimum"},
		{"more miss it", missedSLO, missesSLO(1.1), "gggw", "0001", "1 regressions"},
	} {
		w := &nightly{TB: t, seed: 1}
		var got, said string
		for _, night := range tc.nights {
			x := w.next(func(_ int, s *settings) {
				s.rates = "200"
				s.repeats = 5
				s.request.Accept = night == 'a'
				tc.always(s)
				if night != 'g' {
					tc.worse(s)
				}
			})
			got += fmt.Sprint(x.Worst().Exit())
			said += fmt.Sprintf("%s\n%d regressions\n", x.Baseline.Headline(), x.Baseline.Regressions)
			for _, c := range x.Baseline.Changes {
				said += "  " + c.Summary() + "\n"
			}
		}
		assert.Equal(t, tc.want, got, tc.name)
		assert.Contains(t, said, tc.says, tc.name)
	}
}
