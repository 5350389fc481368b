package gate

import (
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/study/archive"
	"github.com/reckon-bench/reckon/results/study/matrix/index"
)

// failoverLevels gives a night's failover in seconds, by the first letter of its name. With 0, no run hits the leader.
var failoverLevels = map[byte]float64{'u': 1, 'n': 1.4, 'W': 1.6, 'L': 3, 'X': 9, 'b': 0.3, '-': 0}

// failoverNight plays three runs of kill-n, of which the first may hit the leader. Further letters of the name change
// the night.
func failoverNight(w *nightly, name string) *index.Index {
	x := w.next(func(_ int, s *settings) {
		s.targetOnly = true
		s.request.Measures = []string{"outage"}
		s.request.Accept = strings.Contains(name, "a")
		s.notCompared = strings.Contains(name, "?")
		s.targetInconclusive = strings.Contains(name, "i")
		s.simulated = strings.Contains(name, "=")
		if s.simulated {
			s.seed = 99
		}
		if strings.Contains(name, "t") {
			missThreshold(s)
		}
		if strings.Contains(name, "s") {
			starve(s)
		}
		if strings.Contains(name, "m") {
			s.request.MinChange = 0.9
		}
		s.run = func(repeat int, r *archive.Record) {
			noise := float64(s.seed * 37 % 101)
			setKill(r, 0, 1)
			setOutage(r, 50+float64(repeat)+noise/100)
			if repeat == 1 && name[0] != '-' {
				setKill(r, 0, 0)
				setOutage(r, failoverLevels[name[0]]*(1000+noise/10))
			}
		}
	})
	if _, state, ok := strings.Cut(name, "/"); ok {
		storeAsReleased(w.kept[len(w.kept)-1], state)
	}
	return x
}

// storeAsReleased gives a night the state P, F, S or A, and no series of the hits on the leader.
func storeAsReleased(n *night, letter string) {
	states := map[string]index.ChangeState{
		"P": index.ChangePassed, "F": index.ChangeWorse, "S": index.ChangeUndecided, "A": index.ChangeAccepted,
	}
	c := n.Baseline.Changes[slices.IndexFunc(n.Baseline.Changes, func(c index.Change) bool { return !c.Advisory })]
	n.Baseline.Changes = []index.Change{{
		Configuration: c.Configuration, MeasureName: c.MeasureName, State: states[letter], Suspect: letter == "S",
		Regression: letter == "F", WorseFor: 1, Since: n.label(),
	}}
	n.assignChanges()
}

func leaderHitsOf(x *index.Index) (found index.Change) {
	for _, c := range x.Baseline.Changes {
		if c.LeaderHits {
			found = c
		}
	}
	return found
}

func TestWaitingNights(t *testing.T) {
	t.Parallel()
	const (
		waits  = "same; left out of the baseline"
		fails  = "Worse: "
		passes = "Same as"
	)
	month := strings.Repeat("- ", 32)
	for _, tc := range []struct {
		name   string
		usual  int    // nights before the others
		nights string // see failoverNight
		runs   [2]int // of the last night's hits on the leader
		says   string
	}{
		{"a usual night", 12, "u", [2]int{12, 1}, passes},
		{"a night that is a little worse", 12, "n n", [2]int{13, 1}, passes},
		{"a better night", 12, "b", [2]int{12, 1}, passes},
		{"a night that is far worse", 12, "L", [2]int{12, 1}, waits},
		{"unless the minimum change allows it", 12, "Wm", [2]int{12, 1}, passes},
		{"two of them", 12, "L L", [2]int{12, 1}, waits},
		{"three", 12, "L L L", [2]int{10, 3}, "since the night c13 of 2027-01-13; tested with 2 earlier nights"},
		{"all are tested", 12, "L L L L L L L", [2]int{10, 7}, fails},
		{"a repair", 12, "L L L u", [2]int{12, 1}, passes},
		{"its red nights stay out", 12, "L L L L u u", [2]int{15, 1}, passes},
		{"a lucky run is no repair", 12, "L L n", [2]int{12, 1}, waits},
		{"so the regression goes on", 12, "L L n n L", [2]int{10, 5}, fails},
		{"a wait ends", 12, "L u L", [2]int{14, 1}, waits},
		{"but not while the next night is a little worse", 12, "W n u", [2]int{12, 1}, passes},
		{"a missed threshold stays out", 12, "Lt u u", [2]int{13, 1}, passes},
		{"no hit", 12, "L -", [2]int{}, "as no run hit the leader"},
		{"the first hit", 0, "- - - L", [2]int{}, "the baseline has no hit on the leader"},
		{"no hit ends no wait", 12, "L L - L", [2]int{10, 3}, fails},
		{"nor does a night that was not compared", 12, "L L L? L", [2]int{10, 3}, fails},
		{"the cache keeps a wait", 12, "L L " + month + "ui L", [2]int{10, 3}, fails},
		{"a starved night fails nothing", 12, "L L Ls", [2]int{10, 3}, "undecided: the runs were disturbed"},
		{"nor is it accepted", 12, "Lsa", [2]int{12, 1}, waits},
		{"identical simulations", 12, "L= L= L=", [2]int{12, 1}, "Identical simulated runs count once"},
		{"join once", 12, "L= L= L= u u=", [2]int{14, 1}, passes},
		{"a tiny baseline", 2, "L", [2]int{2, 1}, waits},
		{"a ninefold failover", 2, "X", [2]int{2, 1}, "undecided: a large change"},
		{"it stays out", 12, "X u u", [2]int{13, 1}, passes},
		{"it was starved", 12, "Xs", [2]int{12, 1}, "undecided: the runs were disturbed"},
		{"so it cannot be accepted", 12, "Xsa", [2]int{12, 1}, "undecided: the runs were disturbed"},
		{"a small baseline", 4, "L L L L L", [2]int{4, 5}, fails},
		{"they never outnumber the baseline", 1, "L L L L L L u u", [2]int{2, 1}, passes},
		{"an accepted wait", 12, "La", [2]int{12, 1}, "Accepted as the new normal"},
		{"with the similar nights", 2, "X L L La L", [2]int{3, 1}, passes},
		{"and the failed ones", 12, "L L L La L", [2]int{4, 1}, passes},
		{"accepting a repair keeps the baseline", 12, "L L L ua u", [2]int{15, 1}, passes},
		{"a released night passed", 12, "u/P u", [2]int{13, 1}, passes},
		{"a released night failed", 12, "L/F L", [2]int{12, 1}, "undecided: it has not recovered"},
		{"a released night was suspect", 12, "L/S L", [2]int{12, 1}, waits},
		{"a released night was accepted", 12, "L/F L/A L", [2]int{2, 1}, "3.01 s, now 3.02 s"},
		{"without a hit", 12, "L/F -/A L/P L/P L", [2]int{2, 1}, passes},
	} {
		w := &nightly{TB: t, seed: 1}
		var x *index.Index
		for name := range strings.FieldsSeq(strings.Repeat("u ", tc.usual) + tc.nights) {
			x = failoverNight(w, name)
		}
		change := leaderHitsOf(x)
		says := describe(x) + "\n" + change.Summary()
		waitsUnasked := tc.says == passes && change.Waiting
		assert.Equal(t, tc.runs, change.Runs, tc.name)
		assert.Contains(t, says, tc.says, tc.name)
		assert.False(t, waitsUnasked, tc.name)
	}
}

func TestAWaitIsStored(t *testing.T) {
	w := &nightly{TB: t, root: t.TempDir()}
	var got []results.Status
	for name := range strings.FieldsSeq("u u u u u u L L L u L") {
		got = append(got, failoverNight(w, name).Worst())
	}
	want := slices.Repeat([]results.Status{results.StatusValid}, len(got))
	want[8] = results.StatusInvalid
	if !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}

func TestMissingRunsGetNoAdviceOnRepeats(t *testing.T) {
	w := &nightly{TB: t}
	w.next(func(int, *settings) {})
	x := w.next(func(_ int, s *settings) {
		s.repeats = 5
		s.unfinishedRuns = 3
	})
	says := describe(x)
	assert.NotContains(t, says, "repeats", "got\n%s\nwant a note on unfinished runs, and no advice", says)
	assert.Contains(t, says, "some are unfinished", "got\n%s\nwant a note on unfinished runs, and no advice", says)
}
