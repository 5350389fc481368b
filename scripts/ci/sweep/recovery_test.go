package sweep

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon/check"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/plan"
	"github.com/reckon-bench/reckon/reckon/sim"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/judge"
)

// simulateLine returns the plan and the record of a workload, a fault, a topology and flags.
func simulateLine(t *testing.T, line string) (*plan.Plan, *history.History) {
	t.Helper()
	p := simulatedPlan(t, row{line})
	s, err := sim.New(p)
	require.NoError(t, err)
	defer s.Close()
	require.NoError(t, s.RunPlan())
	return p, s.History.Unpacked()
}

func summarise(t *testing.T, p *plan.Plan, h *history.History) results.Summary {
	return judge.Of(p, results.PlanFile{Backend: results.Simulated}, h, sim.Judge(t.Context(), p, h))
}

func cloneRecord(h *history.History) *history.History {
	return &history.History{
		Ops: slices.Clone(h.Ops), Events: slices.Clone(h.Events), Changes: slices.Clone(h.Changes), Notices: h.Notices,
	}
}

// flooded is a run in which the node does not return from its restart, until the links' rate limits are lifted.
const flooded = "uniform leader simple --link-rate=1mbit --payload-size=1000 --max-key=20 --duration=12s " +
	"--settle-timeout=5s --leader="

func TestDataIsCheckedOnTheNodeThatReturnsOnLiftedLinks(t *testing.T) {
	for _, node := range []string{"n1", "n3"} { // the changes usually come from n1
		p, h := simulateLine(t, flooded+node)
		s := summarise(t, p, h)
		expectFlood(t, p, h, s)
		if len(s.Unsettled.NotChecked) > 0 {
			t.Errorf("got the unchecked nodes %v, want none", s.Unsettled.NotChecked)
		}
		reason := "Not decided: recovers; " + node + " did not serve within 5s: raise --settle-timeout."
		assert.Contains(t, s.Answer, reason, "want %q and the lost writes", reason)
		assert.Contains(t, s.Answer, " 0 of ", "want %q and the lost writes", reason)
		if assert.NotNil(t, s.Rejoin, "want at least 9 s for %s", node) {
			assert.Equal(t, node, s.Rejoin.Node, "want at least 9 s for %s", node)
			assert.True(t, s.Rejoin.Censored, "want at least 9 s for %s", node)
			assert.GreaterOrEqual(t, s.Rejoin.Took, 9000.0, "want at least 9 s for %s", node)
		}
		expectLossesFound(t, p, h)
	}
}

// The node's backlog excuses it in the first wait. It then stands still, as if the backlog never ended.
func TestNodeThatDoesNotReturnOnLiftedLinksIsInvalid(t *testing.T) {
	for i, node := range []string{"n1", "n2", "n3"} {
		p := simulatedPlan(t, row{flooded + node})
		h := simulateFrozen(t, p, i, func(h *history.History) bool {
			return slices.ContainsFunc(h.Events, func(e history.Event) bool { return e.Kind == history.Unsettled })
		})
		s := summarise(t, p, h)
		u := s.Unsettled
		require.Equal(t, results.StatusInvalid, s.Verdict, "want an invalid run in which %s did not serve", node)
		require.NotNil(t, u, "want an invalid run in which %s did not serve", node)
		require.Contains(t, s.Answer, node+" did not serve", "want an invalid run in which %s did not serve", node)
		waited := p.SettleTimeout().Seconds()
		assert.Equal(t, waited, u.Timeout, "want %v s and only %s unchecked", waited, node)
		assert.Equal(t, []string{node}, u.NotChecked, "want %v s and only %s unchecked", waited, node)
		assert.Empty(t, s.Inconclusive, "want %v s and only %s unchecked", waited, node)
		expectLossesFound(t, p, h)
	}
}

// expectLossesFound expects the checks to count the lost writes in damaged copies of the record.
func expectLossesFound(t *testing.T, p *plan.Plan, h *history.History) {
	t.Helper()
	for name, lose := range map[string]func(*history.History){"a write": loseWrite, "the tail": loseTail} {
		damaged := cloneRecord(h)
		lose(damaged)
		s := summarise(t, p, damaged)
		assert.Equal(t, results.StatusInvalid, s.Verdict, "the store loses %s: %s", name, s.Answer)
		if assert.NotNil(t, s.Writes, "the store loses %s: %s", name, s.Answer) {
			assert.NotZero(t, s.Writes.Lost, "the store loses %s: %s", name, s.Answer)
		}
	}
}

// loseWrite makes the store hold the value of an earlier change in place of an acknowledged write's.
func loseWrite(h *history.History) {
	i := slices.IndexFunc(h.Changes, func(c history.Change) bool { return c.Version == 2 })
	h.Changes[i].Value = h.Changes[0].Value
}

// loseTail rolls the store back by a hundred changes before the final reads.
func loseTail(h *history.History) {
	h.Changes = h.Changes[:len(h.Changes)-100]
	end := h.Changes[len(h.Changes)-1].Revision
	state := map[string]history.Change{}
	for _, c := range h.Changes {
		state[c.Key] = c
	}
	for i, o := range h.Ops {
		if c := state[o.Key]; o.Stage == history.Final {
			o.Value = c.Value
			o.Revision = c.Revision
			o.Version = c.Version
			o.Store = end
			h.Ops[i] = o
		}
	}
	for i, e := range h.Events {
		if counts, done := e.Done(); done {
			counts.Changes = len(h.Changes)
			h.Events[i] = history.NewDone(counts).When(e.At)
		} else if e.Kind == history.Collected {
			h.Events[i] = history.NewCollected(e.Subject, len(h.Changes), end).When(e.At)
		}
	}
}

// A run may end at any time after its load, and its copy of the changes after any revision.
func TestUnfinishedCollectionAccusesNobody(t *testing.T) {
	const short = " leader simple --duration=6s --rate=30"
	lines := []string{
		flooded + "n1", "uniform" + short + " --max-key=20", "mixed" + short + " --max-key=20",
		"watch" + short + " --max-key=20", "set" + short, "append" + short, "sessions" + short,
		"lock leader simple --duration=6s", "lease none simple --duration=15s",
	}
	endings := [][]history.Event{
		nil, {history.NewInterrupted("by a signal")}, {history.NewInconclusive("collect the changes: timeout")},
		{history.NewUnsettled(50*time.Second, "n2 does not serve")},
	}
	const cuts = 60
	for i, line := range lines {
		t.Run(line, func(t *testing.T) {
			t.Parallel()
			p, whole := simulateLine(t, line)
			from, _ := whole.PhaseStart("settle")
			to, _ := whole.PhaseStart("done")
			rng := rand.New(rand.NewPCG(1, uint64(i)))
			for n := range cuts {
				h := cloneRecord(whole)
				at := from + time.Duration(rng.Int64N(int64(to-from)))
				if rng.IntN(2) == 0 {
					at = to
				}
				missing := h.Changes[rng.IntN(len(h.Changes))].Revision
				h.Changes = slices.DeleteFunc(h.Changes, func(c history.Change) bool { return c.Revision >= missing })
				h.Ops = slices.DeleteFunc(h.Ops, func(o history.Op) bool { return o.Return > at })
				h.Events = slices.DeleteFunc(h.Events, func(e history.Event) bool {
					_, isDone := e.Done()
					return e.At > at || e.Kind == history.Collected || isDone
				})
				for _, e := range endings[n%len(endings)] {
					h.Events = append(h.Events, e.When(at))
				}
				h.Events = append(h.Events, history.NewDone(history.Counts{Changes: len(h.Changes)}).When(at))
				for _, c := range sim.Judge(t.Context(), p, h) {
					require.False(t, c.Verdict == check.Invalid && c.Name != "recovers", "n %d, c %v", n, c)
					require.Nil(t, c.Missing, "n %d, c %v", n, c)
				}
			}
		})
	}
}

// A node needs a round trip to its leader before it serves, and with clean links it does not need long.
func TestRejoinOfOrdinaryFaults(t *testing.T) {
	const roundTrip, longest = 40, 3000 // milliseconds
	for _, fault := range []string{"leader", "kill-n", "pause", "isolate", "partial-partition"} {
		for _, flags := range []string{"--balance=balanced", "--balance=pinned --leader=n2"} {
			line := "uniform " + fault + " simple --duration=15s --rate=20 --max-key=9 " + flags
			p, h := simulateLine(t, line)
			s := summarise(t, p, h)
			if s.Rejoin == nil || s.Rejoin.Censored || s.Rejoin.Took < roundTrip || s.Rejoin.Took > longest {
				t.Errorf("%s: got rejoin %+v, want %d to %d ms", line, s.Rejoin, roundTrip, longest)
				continue
			}
			recorded := map[string]float64{}
			for _, m := range s.Injections[len(s.Injections)-1].Served {
				recorded[m.Member] = 1e3 * (m.At - *s.FaultTo)
			}
			if want := slices.Max(slices.Collect(maps.Values(recorded))); s.Rejoin.Took < want-0.01 {
				t.Errorf("%s: got rejoin %+v, and the nodes served after %v ms", line, s.Rejoin, recorded)
			}
			if assert.NotNil(t, s.Settle, "%s: want from the rejoin to %d ms", line, longest) {
				assert.GreaterOrEqual(t, 1e3**s.Settle, s.Rejoin.Took-0.01,
					"%s: want from the rejoin to %d ms", line, longest)
				assert.LessOrEqual(t, 1e3**s.Settle, float64(longest),
					"%s: want from the rejoin to %d ms", line, longest)
			}
		}
	}
	p, h := simulateLine(t, "uniform slow-link simple --duration=6s --rate=20 --max-key=9")
	if j := summarise(t, p, h).Rejoin; j != nil {
		t.Errorf("a slow link puts no node out of service, but got rejoin %+v", j)
	}
}

func simulatedSummary(t *testing.T, line string) results.Summary {
	p, h := simulateLine(t, line)
	return summarise(t, p, h)
}

func TestEveryShortCutHasARejoin(t *testing.T) {
	for _, fault := range []string{"intermittent-partial", "intermittent-full"} {
		for seed := range 5 {
			line := fmt.Sprintf("uniform %s simple --max-key=9 --rate=30 --duration=12s --seed=%d", fault, seed+1)
			j := simulatedSummary(t, line).Rejoin
			if assert.NotNil(t, j, "%s: want at most 3 s", line) {
				assert.False(t, j.Censored, "%s: want at most 3 s", line)
				assert.LessOrEqual(t, j.Took, 3000.0, "%s: want at most 3 s", line)
			}
		}
	}
}

func TestOneEarlyAnswerIsNoRejoin(t *testing.T) {
	for _, timeout := range []string{"1s", "5s", "60s"} {
		line := "uniform leader simple --link-rate=2mbit --payload-size=1000 --rate=50 --max-key=9 " +
			"--op-timeout=" + timeout
		j := simulatedSummary(t, line).Rejoin
		if assert.NotNil(t, j, "%s: want the 8 s or more that the flood lasts", line) {
			assert.False(t, j.Censored, "%s: want the 8 s or more that the flood lasts", line)
			assert.GreaterOrEqual(t, j.Took, 8000.0, "%s: want the 8 s or more that the flood lasts", line)
		}
	}
}

func TestOwnRequestsOutwaitTheLinks(t *testing.T) {
	for _, flags := range []string{
		"--host-rate=3mbit --number-nodes=7 --write-ratio=1 --payload-size=8000 --rate=25",
		"--link-latency=400ms --failure-timeout=2s --op-timeout=1700ms --rate=10",
	} {
		s := simulatedSummary(t, "uniform none simple --max-key=9 --duration=10s "+flags)
		if s.Verdict != results.StatusValid {
			t.Errorf("%s: got %s %q, want a valid run", flags, s.Answer, s.Inconclusive)
		}
	}
}

func TestFaultBeforeAnyAnswerCouldComeIsValid(t *testing.T) {
	for _, flags := range []string{"--link-latency=400ms --fault-at=1s", "--link-latency=0 --fault-at=1ms"} {
		s := simulatedSummary(t, "uniform kill-n simple --fault-target=follower --failure-timeout=2s --max-key=9 "+
			"--write-ratio=1 --rate=10 --duration=6s "+flags)
		if s.Verdict != results.StatusValid {
			t.Errorf("%s: got %s, want a valid run", flags, s.Answer)
		}
	}
}
