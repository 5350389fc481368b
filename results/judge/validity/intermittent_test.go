package validity

import (
	"testing"

	"github.com/reckon-bench/reckon/reckon/plan"
)

// cutsRun has three cuts of 1 s that are planned at 12, 14 and 16 s, and recorded that much later.
func cutsRun(delays ...float64) *testRun {
	x := newRun()
	for i, delay := range delays {
		at := 12 + 2*float64(i)
		x.addKill("n2", at+delay, at+1+delay)
		s := &x.Injections[i]
		s.From = sec(at - 10)
		s.To = sec(at - 9)
		s.Continues = i > 0
	}
	return x
}

func TestDelaysOfCuts(t *testing.T) {
	check := func(r *validator) { r.checkFaultQueue(r.plan.Injections) }
	cutsRun(0.1, 0.5, 0.2).expectCheck(t, "they do not add up", check, "")
	cutsRun(0.1, 0.5, 0.9).expectCheck(t, "they added up in earlier releases", check, "")
	cutsRun(0.5, 0.5, 0.2).expectCheck(t, "one ignores the first's delay", check,
		"fault 3 (kill) first acted|was injected at|was healed at")
}

func TestOnlyALastCutAtTheEndMayBeSkipped(t *testing.T) {
	skipping := func(at float64, continues bool) func(*testRun) {
		return func(x *testRun) {
			s := plan.Injection{Fault: "kill", Index: len(x.Injections),
				From:      sec(at - 10),
				To:        sec(at - 10 + 0.002),
				Continues: continues}
			x.Injections = append(x.Injections, s)
			x.add(14, plan.NewRepeatSkipped(s.Index, s.Fault))
		}
	}
	check := func(r *validator) {
		for _, s := range r.plan.Injections {
			r.checkFaultEvents(s)
		}
		r.checkFaultQueue(r.plan.Injections)
	}
	expectEdits(t, check, killedRun, []editCase{
		{"at the end", skipping(29.998, true), ""},
		{"long before it", skipping(20, true), "fault 2 (kill) was skipped, and was due at 10.000 s"},
		{"a separate injection", skipping(29.998, false), "is not the last cut"},
		{"two", together(skipping(29.99, true), skipping(29.998, true)), "is not the last cut"},
		{"one that acted", adding(14, plan.NewRepeatSkipped(0, "kill")), "acted, and is recorded as skipped"},
	})
}
