package check

import (
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"github.com/reckon-bench/reckon/reckon/history"
)

// silentRun returns a load of 30 s, in which c1 writes through n2 once a second. Its stream on n2 gets the first write
// and then nothing. After the load it catches up on n3.
func silentRun() *history.History {
	const seconds = 30
	h := &history.History{Events: []history.Event{history.NewCollected("", seconds, seconds+1).When(time.Minute)}}
	for i := range int64(seconds) {
		at := time.Duration(i)*time.Second + 500*milli
		h.Changes = append(h.Changes, history.Change{Revision: i + 2, Key: "k", Version: i + 1})
		h.Ops = append(h.Ops, history.Op{
			Stage: history.Load, Client: "c1", Member: "n2", Kind: history.Write, Key: "k", Outcome: history.OK,
			Revision: i + 2, Store: i + 2, Call: at - milli, Return: at,
		})
	}
	const end = seconds * time.Second
	h.Notices = []history.Notice{
		{Kind: history.WatchOpened, Member: "n2", Key: "k", At: 100 * milli},
		{Kind: history.WatchCreated, Member: "n2", Store: 1, At: 200 * milli},
		{Kind: history.WatchEvents, Member: "n2", Store: 2, Changes: h.Changes[:1], At: 500 * milli},
		{Kind: history.WatchLost, Member: "n2", At: end},
		{Kind: history.WatchOpened, Member: "n3", Key: "k", From: 3, At: end},
		{Kind: history.WatchCreated, Member: "n3", Store: seconds + 1, At: end},
		{Kind: history.WatchEvents, Member: "n3", Store: seconds + 1, Changes: h.Changes[1:], At: end},
		{Kind: history.WatchProgress, Member: "n3", Store: seconds + 1, At: end},
		{Kind: history.WatchClosed, At: end},
	}
	for i := range h.Notices {
		h.Notices[i].Stream = "c1/1"
	}
	return h
}

func TestASilentWatchIsUnknownUnlessSomethingExplainsIt(t *testing.T) {
	const s = time.Second
	type edit = func(*history.History)
	with := func(events ...history.Event) edit {
		return func(h *history.History) { h.Events = slices.Concat(events, h.Events) }
	}
	fault := func(from, to time.Duration) edit { return with(faultBetween(0, from, to)...) }
	injected := func(name string, at time.Duration) history.Event {
		return history.NewInjected(history.Injection{Fault: name}).When(at)
	}
	healed := history.NewHealed(0, "").When(3 * s)
	held := func(node string, state history.State) history.Event {
		return history.NewHeld(0, node, state).When(2 * s)
	}
	path := func(name string, traffic history.Traffic) edit { return with(history.NewPath(name, traffic)) }
	opsUntil := func(until time.Duration, change func(*history.Op)) edit {
		return func(h *history.History) {
			for i := range h.Ops[:until/s] {
				change(&h.Ops[i])
			}
		}
	}
	insert := func(n history.Notice) edit {
		n.Stream = "c1/1"
		n.Member = "n2"
		n.At = 29 * s
		return func(h *history.History) { h.Notices = slices.Insert(h.Notices, 3, n) }
	}
	for _, tc := range []struct {
		name string
		edit edit
		want Verdict
	}{
		{"no fault", with(), Unknown},
		{"10 s after a heal", fault(s, 20*s), Unknown},
		{"9 s after a heal", fault(s, 21*s), Valid},
		{"before a fault", fault(15*s, 30*s), Unknown},
		{"a fault that is never healed", with(injected("starve", 2*s)), Valid},
		{"another node stays dead", with(held("n1", history.Dead), injected("leader-only", 2*s)), Unknown},
		{"another node stays paused", with(held("n1", history.Paused), injected("pause", 2*s)), Valid},
		{"another node stays without power", with(history.NewUnpowered(0, "n1"), injected("power-cut", 2*s)), Valid},
		{"its node was paused", with(held("n2", history.Paused), injected("pause", 2*s), healed), Unknown},
		{"its node died", with(held("n2", history.Dead), injected("power-cut", 2*s), healed), Valid},
		{"its node died earlier", with(history.NewHeld(0, "n2", history.Dead), injected("leader", 0), healed), Unknown},
		{"a clean link", path("n2>c1", history.Traffic{Packets: 99}), Unknown},
		{"its link lost packets", path("n2>c1", history.Traffic{Lost: 1}), Valid},
		{"its link was cut", path("c1>n2", history.Traffic{Cut: 1}), Valid},
		{"its link overflowed", path("n2>c1", history.Traffic{Overflow: 1}), Valid},
		{"its link corrupted packets", path("n2>c1", history.Traffic{Corrupted: 1}), Valid},
		{"another link was cut", path("n1>n2", history.Traffic{Cut: 1}), Unknown},
		{"its node stood still", opsUntil(21*s, func(o *history.Op) { o.Return = 21 * s }), Valid},
		{"its node did not answer", opsUntil(21*s, func(o *history.Op) { o.Outcome = history.Unknown }), Valid},
		{"its node lacked the change", opsUntil(21*s, func(o *history.Op) { o.Store = 2 }), Valid},
		{"another node answered", opsUntil(21*s, func(o *history.Op) { o.Member = "n1" }), Valid},
		{"another client was answered", opsUntil(21*s, func(o *history.Op) { o.Client = "c2" }), Valid},
		{"progress that stands still", insert(history.Notice{Kind: history.WatchProgress, Store: 2}), Unknown},
		{"a late cancellation", insert(history.Notice{Kind: history.WatchCanceled, Compacted: 3}), Unknown},
		{"a late event", func(h *history.History) {
			insert(history.Notice{Kind: history.WatchEvents, Store: 3, Changes: h.Changes[1:2]})(h)
			h.Notices[5].From = 4
			h.Notices[7].Changes = h.Changes[2:]
		}, Valid},
		{"its keys do not change", func(h *history.History) {
			for i := range h.Changes[1:] {
				h.Changes[i+1].Key = "other"
			}
			h.Notices = slices.Delete(h.Notices, 6, 7)
		}, Valid},
		{"a rebuild", with(history.NewSalvaged("n1", 31).When(40 * s)), Valid},
		{"a violation besides", func(h *history.History) { h.Notices[6].Changes = h.Changes[2:] }, Invalid},
	} {
		h := silentRun()
		tc.edit(h)
		got := Watch(h)
		assert.Equal(t, tc.want, got.Verdict, "%s: %s", tc.name, got.Detail)
		assert.Equal(t, tc.want == Valid, got.Brief == "", "%s: %s", tc.name, got.Detail)
	}
	got := Watch(silentRun())
	expectEqual(t, "brief", got.Brief, "n2 served, but its watch delivered nothing for 29.5 s")
	expectResult(t, "detail", &got, Unknown, "answered c1 for 29")
}
