package check

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"github.com/reckon-bench/reckon/reckon/history"
)

// n2 gets a write and a keep-alive every half second for a minute. By default, it acknowledges the writes in 10 ms, and
// the keep-alives time out after 5 s from 20 s on. Their retries succeed through n3.
func TestANodeThatFailsEveryKeepAlive(t *testing.T) {
	const s = time.Second
	type edit func(o *history.Op)
	between := func(from, to time.Duration, verb history.Verb, change edit) edit {
		return func(o *history.Op) {
			if o.Via == "n2" && o.Verb == verb && from <= o.Call && o.Call < to {
				change(o)
			}
		}
	}
	writes := func(change edit) edit { return between(0, time.Minute, history.Data, change) }
	keepAlives := func(change edit) edit { return between(20*s, time.Minute, history.KeepAlive, change) }
	answer := func(o *history.Op) {
		o.Outcome = history.OK
		o.Return = o.Call + time.Millisecond
	}
	answered := func(from, to time.Duration) edit { return between(from, to, history.KeepAlive, answer) }
	lose := func(o *history.Op) {
		o.Outcome = history.Unknown
		o.Return = o.Call + 5*s
	}
	fault := func(from, to time.Duration, effects ...history.Event) (all []history.Event) {
		for _, e := range append(effects, history.NewInjected(history.Injection{})) {
			all = append(all, e.When(from))
		}
		if to > 0 {
			all = append(all, history.NewHealed(0, "").When(to))
		}
		return all
	}
	kill := history.NewHeld(0, "n1", history.Dead)
	loss := history.NewDegraded(0, []history.Layer{{From: "n2", To: "n1", Lossy: true}}, "")
	for _, tc := range []struct {
		name   string
		edit   edit
		events []history.Event
		want   Verdict
	}{
		{"after a kill", nil, fault(20*s, 24*s, kill), Unknown},
		{"under a kill that is never healed", nil, fault(20*s, 0, kill), Unknown},
		{"after a loss", nil, fault(20*s, 30*s, loss), Unknown},
		{"without a fault", nil, nil, Unknown},
		{"for ten seconds", answered(0, 50*s), nil, Unknown},
		{"until the next election", answered(42*s, 60*s), fault(40*s, 44*s, kill), Unknown},
		{"some writes are lost", between(52*s, 55*s, history.Data, lose), nil, Unknown},
		{"they fail at once", func(o *history.Op) {
			keepAlives(func(o *history.Op) { o.Return = o.Call + time.Millisecond })(o)
			between(20*s, 21*s, history.Data, lose)(o)
		}, nil, Unknown},

		{"all are answered", answered(0, 60*s), nil, Valid},
		{"for nine seconds", answered(0, 51*s), nil, Valid},
		{"a stall that ends by itself", answered(42*s, 60*s), fault(10*s, 14*s, kill), Valid},
		{"their leases are gone", keepAlives(func(o *history.Op) {
			o.Outcome = history.Failed
			o.Error = "requested lease not found"
		}), nil, Valid},
		{"it answers a retry", func(o *history.Op) {
			if o.Stage == history.Retry && o.Call == 55*s {
				o.Via = "n2"
			}
		}, nil, Valid},
		{"they are never sent", keepAlives(func(o *history.Op) { o.Via = "" }), nil, Valid},
		{"it fails writes too", writes(lose), nil, Valid},
		{"it fails every other write", writes(func(o *history.Op) {
			if o.Call%s == 0 {
				lose(o)
			}
		}), nil, Valid},
		{"it gets no writes", writes(func(o *history.Op) { o.Via = "n3" }), nil, Valid},
		{"slow links", writes(func(o *history.Op) { o.Return = o.Call + 2*s }), nil, Valid},
		{"impatient clients", keepAlives(func(o *history.Op) { o.Return = o.Call + 15*time.Millisecond }), nil, Valid},
		{"a loss that is never healed", nil, fault(20*s, 0, loss), Valid},
		{"a kill together with a loss", nil, fault(20*s, 0, kill, loss), Valid},
		{"a fault that a user marked", nil, []history.Event{history.NewMarked(0, "").When(20 * s)}, Valid},
		{"retransmissions after a long loss", nil, fault(20*s, 40*s, loss), Valid},
	} {
		h := leasing{leases: 1, went: 4500 * time.Millisecond}.history()
		for at := time.Duration(0); at < time.Minute; at += s / 2 {
			write := history.Op{Kind: history.Write, Key: "other", Via: "n2", Outcome: history.OK, Call: at}
			write.Return = at + 10*time.Millisecond
			renewal := history.Op{Kind: history.Write, Verb: history.KeepAlive, Lease: 7, TTL: 4, Via: "n2", Call: at}
			answer(&renewal)
			if at >= 20*s {
				retry := renewal
				retry.Stage = history.Retry
				retry.Via = "n3"
				h.Ops = append(h.Ops, retry)
				lose(&renewal)
			}
			h.Ops = append(h.Ops, write, renewal)
		}
		for i := range h.Ops {
			if tc.edit != nil {
				tc.edit(&h.Ops[i])
			}
		}
		h.Events = append(h.Events, tc.events...)
		slices.SortStableFunc(h.Events, func(a, b history.Event) int { return int(a.At - b.At) })
		r := Lease(h, time.Second)
		namesNode := strings.HasPrefix(r.Brief, "n2 ") && strings.HasPrefix(r.Detail, "n2 answered none of ")
		assert.Equal(t, tc.want, r.Verdict, "%s: %v, %q", tc.name, r, r.Brief)
		assert.Equal(t, tc.want == Unknown, namesNode, "%s: %v, %q", tc.name, r, r.Brief)
	}
}
