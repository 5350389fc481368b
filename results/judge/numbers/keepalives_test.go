package numbers

import (
	"slices"
	"testing"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/results"
)

func asKeepAlives(ops []history.Op) []history.Op {
	return withEdit(func(o *history.Op) {
		o.Kind = history.Write
		o.Verb = history.KeepAlive
	}, ops)
}

// n1 is paused from 5 to 10 s, and then answers one probe. It passes keep-alives on from then on.
func TestKeepAlivesAreNoServiceOfANode(t *testing.T) {
	before := slices.Concat(steady(okWrite, 0, 5, 0.25, 0.01), steady(lostWrite, 5, 10, 0.25, 1),
		inStage(history.Probing, okRead(10, 10.1)), asKeepAlives(steady(okWrite, 10, 22, 0.25, 0.01)))
	events := slices.Concat(leading(-1, "n2", 1), faultEvents(0, 5, 10, pausing("n1")))
	const paused = 4.76 // its last answer before the pause
	for _, tc := range []struct {
		name   string
		ops    []history.Op
		rejoin float64 // milliseconds
		down   spanList
		back   float64 // its first answer after the load
	}{
		{"it serves", steady(okWrite, 10.25, 21, 0.25, 0.01), 100, spanList{{paused, 10.1}}, 20.01},
		{"it serves rare writes", steady(okWrite, 11, 22, 2, 0.01), 100, spanList{{paused, 10.1}}, 21.01},
		{"it serves, but loses some keep-alives",
			slices.Concat(steady(okWrite, 11, 22, 2, 0.01), asKeepAlives(steady(lostWrite, 11.1, 20, 0.1, 1))),
			100, spanList{{paused, 10.1}}, 21.01},
		{"it serves only after the load",
			slices.Concat(steady(lostWrite, 10.25, 20, 0.25, 1), inStage(history.Probing, okRead(26, 26.5))),
			16500, spanList{{paused, 10.1}, {10.1, 20}}, 26.5},
	} {
		r := readingOf(Info{Clients: []string{"c1"}}, slices.Concat(before, tc.ops), events...)
		expect(t, tc.name+": rejoin", rejoinOf(r), &results.Rejoin{Node: "n1", Took: tc.rejoin})
		expect(t, tc.name+": outages", gapOf(r.record, r.serviceOfNodes()[0].Service).Outages, tc.down)
		expect(t, tc.name+": back", r.AroundEnd().Through[[2]string{"n1", ""}], tc.back)
	}
}

// n1 gets a write every two seconds, and the one at 10 s fails.
func TestKeepAlivesBoundTheSilenceOfAnIdleNode(t *testing.T) {
	ops := slices.Concat(steady(okWrite, 0, 10, 2, 0.01), lostWrite(10, 10.75), steady(okWrite, 12, 20, 2, 0.01),
		asKeepAlives(steady(okWrite, 0.1, 20.1, 0.25, 0.01)))
	r := readingOf(Info{}, ops)
	expect(t, "possible outages", gapOf(r.record, r.serviceOfNodes()[0].Service).Possible, spanList{{9.86, 10.86}})
}

// n1 passes keep-alives on throughout. Its writes are two seconds apart, or come in a burst at 11 s.
func TestOnlyAStallDiscountsKeepAlives(t *testing.T) {
	usual := slices.Concat(steady(okWrite, 0, 12, 2, 0.01), steady(okWrite, 14, 20, 2, 0.01),
		asKeepAlives(steady(okWrite, 0.19, 19.94, 0.25, 0.01)))
	for _, tc := range []struct {
		name              string
		writes            []history.Op
		outages, possible spanList
	}{
		{"two late writes", steady(okWrite, 11, 11.2, 0.1, 1.5), nil, nil},
		{"a lost write", lostWrite(11, 12.5), nil, spanList{{10.95, 12.7}}},
		{"three late writes", steady(okWrite, 11, 11.25, 0.1, 1.5), nil, spanList{{10.95, 12.5}}},
		{"five late writes", steady(okWrite, 11, 11.5, 0.1, 1.5), spanList{{10.95, 12.5}}, nil},
	} {
		got := readingOf(Info{}, slices.Concat(usual, tc.writes)).Numbers().Outages.Members[0]
		expect(t, tc.name+": outages", got.Outages, tc.outages)
		expect(t, tc.name+": possible outages", got.Possible, tc.possible)
	}
}

// A small load of leases may send a node nothing else while it is cut off.
func TestLostKeepAlivesAreAnOutageOfTheirNode(t *testing.T) {
	ops := slices.Concat(okWrite(1, 1.01), okWrite(19, 19.01), asKeepAlives(slices.Concat(
		steady(okWrite, 0, 10, 0.5, 0.01), steady(lostWrite, 10, 14, 0.5, 0.5), steady(okWrite, 14, 20, 0.5, 0.01))))
	expect(t, "outages", readingOf(Info{}, ops).Numbers().Outages.Members[0].Outages, spanList{{9.51, 14.01}})
}

func TestANodeThatOnlyPassesKeepAlivesOnIsSilent(t *testing.T) {
	ops := slices.Concat(lostWrite(11, 12), asKeepAlives(okWrite(13, 13.1)))
	expect(t, "silent", readingOf(Info{}, ops).isSilent("n1", instant(10)), true)
}
