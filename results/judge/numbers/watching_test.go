package numbers

import (
	"strconv"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/stretchr/testify/assert"

	"github.com/reckon-bench/reckon/reckon/history"
)

// Events count from the acknowledgement of their write. What was acknowledged before a stream was opened is
// no delay, an event may come first, and one that never came is as late as the end of its stream.
func TestDelays(t *testing.T) {
	const ms = time.Millisecond
	h := &history.History{Events: []history.Event{history.NewPhase("load").When(ms)}}
	for i, acked := range []time.Duration{10, 20, 30, 40, 50, 60} {
		key := []string{"a/1", "b/1"}[i%2]
		h.Ops = append(h.Ops, history.Op{Kind: history.Write, Outcome: history.OK, Key: key, Value: string(rune('p' + i)), Return: acked * ms, Revision: int64(i + 2)})
		for _, member := range []string{"n1", "n2"} { // both give their account
			h.Changes = append(h.Changes, history.Change{Revision: int64(i + 2), Key: key, Value: string(rune('p' + i)), Member: member})
		}
	}
	h.Ops = append(h.Ops, history.Op{Kind: history.Write, Key: "a/2", Value: "x", Return: 70 * ms, Revision: 8}) // its outcome is unknown
	got := func(revisions ...int64) (all []history.Change) {
		for _, r := range revisions {
			all = append(all, history.Change{Revision: r})
		}
		return all
	}
	h.Notices = []history.Notice{
		{Stream: "c1/1", At: 15 * ms, Kind: history.WatchOpened, Member: "n1", Key: "", Prefix: true, From: 2},
		{Stream: "c1/2", At: 15 * ms, Kind: history.WatchOpened, Member: "n1", Key: "a/", Prefix: true},
		{Stream: "c1/1", At: 16 * ms, Kind: history.WatchCreated, Member: "n1", Store: 2},
		{Stream: "c1/2", At: 16 * ms, Kind: history.WatchCreated, Member: "n1", Store: 2},
		{Stream: "c1/1", At: 17 * ms, Kind: history.WatchEvents, Member: "n1", Store: 3, Changes: got(2, 3)},
		{Stream: "c1/1", At: 41 * ms, Kind: history.WatchLost, Member: "n1"},
		{Stream: "c1/1", At: 55 * ms, Kind: history.WatchOpened, Member: "n2", Key: "", Prefix: true, From: 4},
		{Stream: "c1/1", At: 61 * ms, Kind: history.WatchEvents, Member: "n2", Store: 8, Changes: got(4, 5, 6, 7, 8)},
		{Stream: "c1/2", At: 33 * ms, Kind: history.WatchEvents, Member: "n1", Store: 4, Changes: got(4)},
		{Stream: "c1/2", At: 90 * ms, Kind: history.WatchClosed},
	}
	r := NewReading(h, Info{Duration: 100 * ms})
	want := []Delay{
		{"c1/1", "n1", 20 * ms, 0},
		{"c1/1", "n2", 30 * ms, 31 * ms}, {"c1/1", "n2", 40 * ms, 21 * ms}, {"c1/1", "n2", 50 * ms, 11 * ms}, {"c1/1", "n2", 60 * ms, 1 * ms},
		{"c1/2", "n1", 30 * ms, 3 * ms},
		{"c1/2", "", 50 * ms, 40 * ms},
	}
	if d := cmp.Diff(want, r.Delays()); d != "" {
		t.Errorf("delays (-want +got):\n%s", d)
	}
	w := watchDelays(r.record, r.faultWindow)
	assert.Equal(t, 2, w.Streams)
	assert.Equal(t, 1, w.Missing)
	assert.Equal(t, 7, w.Late.All.N)
	assert.Equal(t, 40.0, w.Late.All.Max)
	assert.Equal(t, 11.0, w.Late.All.P50)
	assert.Equal(t, "c1/2", w.Worst.Stream)
	assert.Equal(t, 0.049, w.Worst.At)
}

// An event that never came as its stream ended a moment later is no quick one.
func TestMissingEventsAreTheLatest(t *testing.T) {
	const ms = time.Millisecond
	h := &history.History{Events: []history.Event{history.NewPhase("load").When(0)}, Notices: []history.Notice{
		{Stream: "c1/1", Kind: history.WatchOpened, Member: "n1", Prefix: true, From: 2}, {Stream: "c1/1", Kind: history.WatchCreated, Member: "n1", Store: 1},
	}}
	for i := range 100 {
		at := time.Duration(i+1) * 10 * ms
		late := ms
		if i == 98 {
			late = 9 * ms
		}
		c := history.Change{Revision: int64(i + 2), Key: "k", Value: strconv.Itoa(i), Member: "n1"}
		h.Ops = append(h.Ops, history.Op{Kind: history.Write, Outcome: history.OK, Key: c.Key, Value: c.Value, Return: at, Revision: c.Revision})
		h.Changes = append(h.Changes, c)
		if i < 99 {
			h.Notices = append(h.Notices, history.Notice{Stream: "c1/1", At: at + late, Kind: history.WatchEvents, Member: "n1", Store: c.Revision, Changes: []history.Change{c}})
		}
	}
	h.Notices = append(h.Notices, history.Notice{Stream: "c1/1", At: 1000 * ms, Kind: history.WatchClosed})
	r := NewReading(h, Info{Duration: time.Second})
	w := watchDelays(r.record, r.faultWindow)
	assert.Equal(t, 1, w.Missing, "want a p99 of 9 ms")
	assert.Equal(t, 100, w.Late.All.N, "want a p99 of 9 ms")
	assert.Equal(t, 9.0, w.Late.All.P99, "want a p99 of 9 ms")
}

// A stream hangs on n3, and n1 delivers at once when it is moved there.
func TestTheMemberThatWasLate(t *testing.T) {
	const ms = time.Millisecond
	for acked, want := range map[time.Duration]string{100 * ms: "n3", 8990 * ms: "n1", 9010 * ms: "n1"} {
		h := &history.History{Events: []history.Event{history.NewPhase("load")}, Notices: []history.Notice{
			{Stream: "c1/1", Kind: history.WatchOpened, Member: "n3", Prefix: true, From: 2},
			{Stream: "c1/2", At: ms, Kind: history.WatchOpened, Member: "n2", Key: "other"},
			{Stream: "c1/1", At: 9000 * ms, Kind: history.WatchLost, Member: "n3"},
			{Stream: "c1/1", At: 9000 * ms, Kind: history.WatchOpened, Member: "n1", Prefix: true, From: 2},
			{Stream: "c1/1", At: 9040 * ms, Kind: history.WatchEvents, Member: "n1", Changes: []history.Change{{Revision: 2}}},
		}}
		h.Ops = []history.Op{{Kind: history.Write, Outcome: history.OK, Key: "k", Return: acked, Revision: 2}}
		r := NewReading(h, Info{Duration: 10 * time.Second})
		if got := watchDelays(r.record, r.faultWindow).Worst; got.Member != want {
			t.Errorf("acknowledged at %v: %+v, want %s", acked, got, want)
		}
	}
}
