package summary_test

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/judge/summary"
)

// told returns a run of which nothing is said but how long its longest gap was.
func told() results.Summary {
	s := results.Summary{Ops: results.Ops{Offered: 1000, OK: 990}, LoadEnd: 30, FaultFrom: new(10.0)}
	s.Injections = []results.Injection{{Fault: "leader", Detail: "killed n1", Acted: new(10.0), InEffect: new(10.0), Healed: new(20.0),
		Action: &results.Action{Kind: results.Killed, Hosts: []string{"n1"}}}}
	s.Leaders.List = []results.Leadership{{At: -1, Node: "n1", Term: 2}}
	s.Outages.Clients = []results.Part{{Name: "c1"}, {Name: "c2", Region: "london"}}
	return s
}

// An answer after a restart is no stray one if another fault takes the member right then.
func TestServedAgainBeforeTheNextFault(t *testing.T) {
	s := told()
	s.Injections[0].Served = []results.ServedAgain{{Member: "n1", At: 21, After: 1}}
	s.Outages.Members = []results.Part{{Name: "n1", Outages: [][2]float64{{10, 21}, {21, 28}}}}
	got := summary.ServedAgain(s, 0)
	if assert.Len(t, got, 1, "after a stray answer") {
		assert.Equal(t, 8.0, got[0].After, "after a stray answer")
	}
	s.Injections = append(s.Injections, results.Injection{Acted: new(21.05), InEffect: new(21.05)})
	got = summary.ServedAgain(s, 0)
	if assert.Len(t, got, 1, "before another fault") {
		assert.Equal(t, 1.0, got[0].After, "before another fault")
	}
}

// Only a member that had not served is said to serve again.
func TestServedAgain(t *testing.T) {
	s := told()
	s.Injections[0].Served = []results.ServedAgain{{Member: "n1", At: 20.4}, {Member: "n2", At: 20.2}, {Member: "n3", At: 21.5}}
	s.Outages.Members = []results.Part{
		{Name: "n1"}, {Name: "n2", Outages: [][2]float64{{10, 11.8}}}, {Name: "n3", Outages: [][2]float64{{10, 21.5}}},
	}
	got := summary.ServedAgain(s, 0)
	if assert.Len(t, got, 2, "want n1, which was killed, and n3") {
		assert.Equal(t, "n1", got[0].Member, "want n1, which was killed, and n3")
		assert.Equal(t, "n3", got[1].Member, "want n1, which was killed, and n3")
	}
}

// A paused leader answers one old request as it resumes, and then waits for an election like the others.
func TestStrayAnswerIsNoService(t *testing.T) {
	s := overlapping()
	s.Injections[3].Served = []results.ServedAgain{{Member: "n3", At: 17.1, After: 0.1}}
	s.Outages.Members = []results.Part{{Name: "n3", Outages: [][2]float64{{12, 17.1}, {17.1, 19.25}}}}
	got := summary.ServedAgain(s, 3)
	if assert.Len(t, got, 1, "want n3 at 19.25 s, 2.25 s after the heal") {
		assert.Equal(t, 19.25, got[0].At, "want n3 at 19.25 s, 2.25 s after the heal")
		assert.InDelta(t, 2.25, got[0].After, 1e-9, "want n3 at 19.25 s, 2.25 s after the heal")
	}
}

// The end of a fault restarts no member that another fault holds dead.
func TestStillHeld(t *testing.T) {
	s := overlapping()
	s.Injections[3].Action = s.Injections[2].Action
	s.Injections[3].Healed = new(13.0)
	s.Injections[3].Served = []results.ServedAgain{{Member: "n1", At: 20.5, After: 7.5}}
	by, held := summary.StillHeld(s, 3)
	assert.True(t, held, "held")
	assert.Equal(t, 2, by, "held")
	assert.Nil(t, summary.ServedAgain(s, 3), "held")
	if _, held := summary.StillHeld(s, 2); held {
		t.Error("the fault that ends last is said to restart nobody")
	}
}

// overlapping returns a run with seven faults, of which the third kills the leader at 10 s.
func overlapping(outages ...results.Downtime) results.Summary {
	s := told()
	injection := func(fault string, at float64, did *results.Action, impaired ...string) results.Injection {
		return results.Injection{
			Fault: fault, Acted: &at, InEffect: &at, Healed: new(at + 5), Action: did, Impaired: impaired,
		}
	}
	s.Injections = []results.Injection{
		injection("lossy", 7, nil), injection("full-disk", 8, nil, "n2"), s.Injections[0],
		injection("pause", 12, &results.Action{Kind: results.Paused, Hosts: []string{"n3"}}),
		injection("chained", 13,
			&results.Action{Kind: results.Partitioned, Hosts: []string{"n2"}, From: []string{"n3"}}),
		injection("one-way", 14, nil), injection("slow-link", 15, nil),
	}
	s.Injections[5].TookLeader = true
	s.Injections[5].Healed = new(15.7)
	s.Injections[5].Detail = "lost the packets of n3"
	s.Leaders.List = append(s.Leaders.List, results.Leadership{At: 11.5, Node: "n3", Term: 3})
	s.Findings.Outages = outages
	return s
}
