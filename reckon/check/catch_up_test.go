package check

import (
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"github.com/reckon-bench/reckon/reckon/history"
)

// TestCatchUps: a heal is over when nothing from before it is read any more.
func TestCatchUps(t *testing.T) {
	const ms = time.Millisecond
	h := &history.History{}
	op := func(kind history.Kind, at time.Duration, key, value string) {
		h.Ops = append(h.Ops, history.Op{Stage: history.Load, Kind: kind, Key: key, Value: value, Call: at, Return: at + ms, Outcome: history.OK})
	}
	op(history.Write, 0, "k", "old")
	op(history.Write, 10*ms, "k", "new")
	op(history.Write, 150*ms, "k", "newest") // after the first heal: that it is missed later is none of that heal's
	for at := 100 * ms; at < 500*ms; at += 10 * ms {
		switch {
		case at < 130*ms:
			op(history.Read, at, "k", "old")
		case at < 180*ms:
			op(history.Read, at, "k", "new")
		case at > 300*ms && at < 325*ms:
			op(history.Read, at, "k", "new")
		default:
			op(history.Read, at, "k", "newest")
		}
	}
	h.Events = []history.Event{
		{Kind: history.Injected, At: 20 * ms}, {Kind: history.Healed, At: 100 * ms}, {Kind: history.Injected, At: 250 * ms}, {Kind: history.Healed, At: 300 * ms},
		{Kind: history.Healed, At: 900 * ms}, // nothing was read after it
	}
	h.Events = append(h.Events, history.NewDegraded(7, nil, "").When(400*ms), // a fault that was skipped
		history.NewInjected(history.Injection{Number: 7}).When(400*ms), history.NewHealed(7, "").When(450*ms))
	got := CatchUps(h)
	if assert.Len(t, got, 2) {
		assert.Equal(t, 20*ms, got[0].After)
		assert.False(t, got[0].Cut)
		assert.Equal(t, 20*ms, got[1].After)
		assert.False(t, got[1].Cut)
	}
	if got := Stale(h).Detail; !strings.Contains(got, "; after 2 heals nothing older was read once 20 ms had passed") {
		t.Error(got)
	}
	for i := range h.Ops { // the last reads before the second injection are stale: it may have taken longer
		if o := &h.Ops[i]; o.Kind == history.Read && o.Call > 200*ms && o.Call < 250*ms {
			o.Value = "old"
		}
	}
	got = CatchUps(h)
	assert.Equal(t, 140*ms, got[0].After)
	assert.True(t, got[0].Cut)
	if got := Stale(h).Detail; !strings.Contains(got, "; after 1 heal nothing older was read once 20 ms had passed; "+
		"after 1 heal the last older value was read up to 140 ms later, with too few reads after it") {
		t.Error(got)
	}
}

// TestUnseen: writes that the last version does not count were overwritten by who had not seen them.
func TestUnseen(t *testing.T) {
	h := &history.History{}
	for i, v := range []string{"a", "b", "c", "d"} {
		at := time.Duration(i) * time.Second
		h.Ops = append(h.Ops, history.Op{Kind: history.Write, Key: "k", Value: v, Call: at, Return: at + 1, Outcome: history.OK})
	}
	read := history.Op{Stage: history.Final, Client: "n1", Key: "k", Value: "d", Call: time.Minute, Return: time.Minute + 1, Outcome: history.OK, Version: 4}
	h.Ops = append(h.Ops, read)
	unseen, of := Unseen(h)
	assert.Zero(t, unseen)
	assert.Equal(t, 4, of)
	h.Ops[4].Version = 3
	unseen, of = Unseen(h)
	assert.Equal(t, 1, unseen)
	assert.Equal(t, 4, of)
	h.Ops[1].Outcome = history.Unknown
	unseen, of = Unseen(h)
	assert.Zero(t, unseen)
	assert.Zero(t, of)
}
