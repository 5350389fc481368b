package measure

import (
	"slices"
	"testing"

	"github.com/reckon-bench/reckon/results"
)

func outageIn(from, to float64) *results.Gap {
	at := [2]float64{from, to}
	return &results.Gap{Length: 1e3 * (to - from), At: at, Usual: new(500.0), Outages: [][2]float64{at}}
}

// pinnedOutcome has three pinned clients. The first was down from 10 to 15 s, and all reads from 12 to 14 s.
func pinnedOutcome() Outcome {
	o := Outcome{Ops: results.Ops{Offered: 3}, LoadEnd: 30}
	up := results.Part{Ops: results.Ops{Offered: 1}}
	down := results.Part{Ops: up.Ops, Gap: *outageIn(10, 15), Reads: outageIn(10, 15)}
	o.Outages = results.Outages{
		Reads: outageIn(12, 14), Clients: []results.Part{down, up, up}, Members: []results.Part{down, up, up},
	}
	o.Downtimes = []results.Downtime{
		{Scope: results.OfClient, Of: "c1", From: 10, Length: 5000},
		{Scope: results.OfAll, Kind: "reads", From: 12, Length: 2000},
	}
	return o
}

func TestMeasuresRedefinedIn11(t *testing.T) {
	longest := func(o *Outcome) {
		o.Outages.Reads = outageIn(12, 18)
		o.Downtimes[1].Length = 6000
	}
	elects := func(o *Outcome) {
		o.Outages.Reads = nil
		o.Leaderships = []results.Leadership{{Node: "n1"}, {At: 20}, {At: 20.3, Node: "n2"}}
	}
	for name, tc := range map[string]struct {
		change func(*Outcome)
		want   []string
	}{
		"within the client's outage": {func(*Outcome) {}, nil},
		"beside another outage": {
			func(o *Outcome) { o.Outages.Reads.Outages = [][2]float64{{2, 3}, {12, 14}} }, []string{"reads outage"},
		},
		"the longest outage": {longest, []string{"part outage", "downtime"}},
		"at the end of the load": {
			func(o *Outcome) { longest(o); o.LoadEnd = 18 },
			[]string{"part outage", "reads outage", "downtime", "errors"},
		},
		"most nodes were down": {func(o *Outcome) { longest(o); o.Outages.Members[1].Reads = outageIn(12, 13) }, nil},
		"nothing was answered": {func(o *Outcome) { longest(o); o.Outages.Reads.Answered = []float64{0} }, nil},
		"a single client":      {func(o *Outcome) { longest(o); o.Outages.Clients = o.Outages.Clients[:1] }, nil},
		"all operations": {func(o *Outcome) {
			o.Outages.Reads = nil
			o.Unavailability = results.Unavailability{LongestGap: 2000, Outages: []results.Outage{
				{At: [2]float64{12, 14}, Answered: 0.4},
			}}
			o.Unavailability.Recoveries = []results.Recovery{{Gap: &[2]float64{12, 14}}}
		}, []string{"ttr"}},
		"a failover without its gap": {elects, []string{"downtime"}},
		"a failover with its gap": {
			func(o *Outcome) { elects(o); o.Unavailability.Gap = [2]float64{20, 20.3} }, nil,
		},
	} {
		o := pinnedOutcome()
		tc.change(&o)
		var got []string
		for _, name := range []string{
			"ttr", "outage of all clients", "part outage", "client outage", "reads outage", "writes outage", "downtime",
			"errors",
		} {
			if m, err := Find(name); err != nil || !m.UnchangedSince(10, o) {
				got = append(got, name)
			}
		}
		if !slices.Equal(got, tc.want) {
			t.Errorf("%s: got %q redefined, want %q", name, got, tc.want)
		}
	}
}
