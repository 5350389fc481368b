package whole

import (
	"cmp"
	"math"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon/check"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/judge/measure"
	"github.com/reckon-bench/reckon/results/judge/summary"
	"github.com/reckon-bench/reckon/results/resultstest"
)

// A step is an injection of a procedure. Its times are in seconds of the load, and 0 for what did not happen.
type step struct {
	fault           string
	isTurn          bool
	from, to        float64 // as planned
	acted, inEffect float64
	work            float64 // how long the store worked
	stops           string  // the node that it kills
	healed, served  float64
	missed          float64
}

func lengthOf(seconds float64) time.Duration { return second(seconds) - second(0) }

func (s step) events(n int) (all []history.Event) {
	add := func(at float64, e history.Event) {
		if at > 0 {
			all = append(all, e.When(second(at)))
		}
	}
	injection := history.Injection{Number: n, Fault: s.fault, Took: lengthOf(s.inEffect - s.acted), Tries: 1}
	add(s.inEffect, history.NewInjected(injection))
	add(s.inEffect, history.NewVerified(n, history.EndInjected, "n3", "seen"))
	done := history.NewVerified(n, history.EndHealed, "n3", "seen")
	if s.work > 0 {
		done = done.WithWork(lengthOf(s.work))
	}
	if s.stops != "" {
		add(s.inEffect, history.NewHeld(n, s.stops, history.Dead))
		add(s.healed, history.NewReleased(n, s.stops, history.Dead))
		add(s.served, history.NewServed(n, s.stops, lengthOf(s.served-s.healed)))
	}
	add(s.healed, done)
	add(s.healed, history.NewHealed(n, s.fault))
	add(s.missed, history.NewMissed(n, s.fault, "it failed"))
	return all
}

// withProcedures returns a load of 30 s on three nodes with the steps as its only faults. The cluster settles unless a
// node that they stopped never serves.
func withProcedures(steps ...step) *record {
	read := func(*testing.T) (*history.History, summary.Info, []check.Result) {
		h, info := resultstest.Scene{Ops: 600, Duration: 30 * time.Second}.None()
		for n, s := range steps {
			planned := summary.Planned{Fault: s.fault, From: lengthOf(s.from), To: lengthOf(s.to), IsTurn: s.isTurn}
			info.Planned = append(info.Planned, planned)
			h.Events = append(h.Events, s.events(n)...)
			if s.stops != "" && s.served == 0 {
				h.Events = slices.DeleteFunc(h.Events, func(e history.Event) bool { return e.Kind == history.Settled })
			}
		}
		slices.SortStableFunc(h.Events, func(a, b history.Event) int { return cmp.Compare(a.At, b.At) })
		return h, info, resultstest.Checks
	}
	return &record{read: read, summarise: func(t *testing.T) results.Summary { return summary.Of(read(t)) }}
}

// working returns a step that is planned for a second, and works for that many.
func working(fault string, at, seconds float64) step {
	return step{
		fault: fault, from: at, to: at + 1, acted: at, inEffect: at + 0.1, work: seconds,
		healed: at + max(1.1, seconds),
	}
}

// restart returns a turn that takes 0.5 s to stop its node, and keeps it down for a planned second.
func restart(node string, from, acted, served float64) step {
	return step{
		fault: "reconfigure", isTurn: true, from: from, to: from + 1, acted: acted, inEffect: acted + 0.5, stops: node,
		healed: acted + 1.5, served: served,
	}
}

func turn(s step) step {
	s.isTurn = true
	return s
}

func replacement(to, healed, served float64) step {
	return step{
		fault: "add-learner", from: 10, to: to, acted: 10, inEffect: 10.5, stops: "n3", healed: healed, served: served,
	}
}

var (
	quickBackup  = withProcedures(working("backup", 10, 0.2))
	slowBackup   = withProcedures(working("backup", 10, 8))
	brokenBackup = withProcedures(step{fault: "backup", from: 10, to: 11, acted: 10, inEffect: 10.1, missed: 11.1})
)

func TestProcedureTimeLeavesOutPlannedWaits(t *testing.T) {
	stopped := step{fault: "reconfigure", isTurn: true, from: 13, to: 14, missed: 20}
	for name, tc := range map[string]struct {
		steps        []step
		seconds      float64 // NaN for no value
		isUnfinished bool
	}{
		"a backup that ends before its heal": {steps: []step{working("backup", 10, 0.2)}, seconds: 0.2},
		"a backup that outlasts the load":    {steps: []step{working("backup", 10, 50)}, seconds: 50},
		"the longest of repeated ones": {
			steps: []step{working("defrag", 5, 1), working("defrag", 10, 3), working("defrag", 15, 2)}, seconds: 3,
		},
		"two rounds of turns": {seconds: 6, steps: []step{
			turn(working("defrag", 1, 1)), turn(working("defrag", 5, 1)), turn(working("defrag", 9, 1)),
			turn(working("defrag", 15, 2)), turn(working("defrag", 19, 2)), turn(working("defrag", 23, 2)),
		}},
		"a replacement":                    {steps: []step{replacement(13, 14, 16)}, seconds: 3},
		"the same with a longer wait":      {steps: []step{replacement(20, 21, 23)}, seconds: 3},
		"a wait that the load's end cuts":  {steps: []step{replacement(40, 30.5, 32.5)}, seconds: 3},
		"a promotion after the first read": {steps: []step{replacement(13, 18, 16)}, seconds: 5},
		"restarts": {seconds: 3, steps: []step{
			restart("n1", 10, 10, 12), restart("n2", 13, 13.5, 15.5), restart("n3", 16, 17, 19),
		}},
		"a turn that waits two seconds for the others": {seconds: 5, steps: []step{
			restart("n1", 10, 10, 12), restart("n2", 13, 15.5, 17.5), restart("n3", 16, 19, 21),
		}},
		"a node that never serves": {steps: []step{replacement(13, 14, 0)}, seconds: 17, isUnfinished: true},
		"a turn that was not taken": {
			steps: []step{restart("n1", 10, 10, 12), stopped}, seconds: 1, isUnfinished: true,
		},
		"a broken backup after a longer one": {seconds: 1.1, isUnfinished: true, steps: []step{
			working("backup", 1, 5), {fault: "backup", from: 10, to: 11, acted: 10, inEffect: 10.1, missed: 11.1},
		}},
		"a record without the time of the work": {steps: []step{working("backup", 10, 0)}, seconds: math.NaN()},
		"another fault":                         {steps: []step{working("compact", 10, 1)}, seconds: math.NaN()},
	} {
		t.Run(name, func(t *testing.T) {
			anyLimit, err := measure.ParseThreshold("procedure time < 999m")
			require.NoError(t, err)
			o := measure.From(withProcedures(tc.steps...).summarise(t))
			want := check.Valid
			switch got := anyLimit.Measure.Read(o).Low / 1e3; {
			case math.IsNaN(tc.seconds):
				want = check.Unknown
			case !(math.Abs(got-tc.seconds) < 1e-3):
				t.Errorf("got %v s, want %v", got, tc.seconds)
			case tc.isUnfinished:
				want = check.Invalid
			}
			if got, why := anyLimit.Apply(o, time.Second); got != want {
				t.Errorf("a loose limit: got %v (%s), want %v", got, why, want)
			}
		})
	}
}
