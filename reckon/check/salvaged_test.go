package check

import (
	"context"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"github.com/reckon-bench/reckon/reckon/history"
)

// salvage is a history in which a cluster is made again at 10 ms from a member that had everything up to
// revision 3: the write of c, at revision 4, is lost, and revision 4 is given out again.
func salvage() *history.History {
	const ms = time.Millisecond
	op := func(at time.Duration, kind history.Kind, key, value string, revision, store int64) history.Op {
		return history.Op{Kind: kind, Outcome: history.OK, Client: "c1", Key: key, Value: value, Call: at * ms, Return: (at + 1) * ms, Revision: revision, Version: 1, Store: store}
	}
	h := &history.History{Ops: []history.Op{
		op(1, history.Write, "1", "a", 2, 2), op(2, history.Write, "2", "b", 3, 3), op(3, history.Write, "3", "c", 4, 4),
		op(5, history.Read, "3", "c", 4, 4), op(7, history.Read, "1", "a", 2, 4),
		op(12, history.Write, "4", "d", 4, 4), op(14, history.Read, "2", "b", 3, 4), op(16, history.Write, "3", "e", 5, 5),
	}}
	for i := range h.Ops {
		h.Ops[i].Process = i
		if h.Ops[i].Kind == history.Write {
			h.Ops[i].Version = 0
		}
	}
	for i, c := range []history.Change{{Key: "1", Value: "a"}, {Key: "2", Value: "b"}, {Key: "4", Value: "d"}, {Key: "3", Value: "e"}} {
		c.Revision = int64(i + 2)
		c.Version = 1
		c.Member = "n1"
		h.Changes = append(h.Changes, c)
	}
	h.Events = []history.Event{
		history.NewPhase("load").When(0), history.NewSalvaged("n1", 3).When(10 * ms), history.NewPhase("collect").When(20 * ms),
		history.NewCollected("n1", len(h.Changes), 5).When(21 * ms), history.NewPhase("done").When(22 * ms),
	}
	return h
}

// A read that answers what was there before a lost write is no violation, and is counted as stale. So is each read
// of what was lost counted as answered.
func TestReadsAfterSalvageAreCounted(t *testing.T) {
	linear := func(ctx context.Context, h *history.History) Result { return Linearizable(ctx, h, Bounds{}) }
	h := salvage()
	back := h.Ops[6]
	back.Process = 9
	back.Key = "3"
	back.Value = ""
	back.Revision = 0
	back.Version = 0 // the key was written before, and is gone
	h.Ops = append(h.Ops, back)
	for i := range h.Ops {
		h.Ops[i].Stage = history.Load
	}
	r := AfterSalvage(t.Context(), h, linear)
	assert.Equal(t, Valid, r.Verdict, "%s; want valid, and 1 stale of 4", r)
	if assert.NotNil(t, r.Reads, "%s; want valid, and 1 stale of 4", r) {
		assert.Equal(t, Reads{Answered: 4, Stale: 1, Oldest: 10}, *r.Reads, "%s; want valid, and 1 stale of 4", r)
	}
}

// What the survivor had never received is lost by the fault, and nothing else is: neither what it had, nor what
// was acknowledged later, nor the order of what came before.
func TestAfterSalvage(t *testing.T) {
	durable := func(_ context.Context, h *history.History) Result { return DurableInOrder(h) }
	linear := func(ctx context.Context, h *history.History) Result { return Linearizable(ctx, h, Bounds{}) }
	without := func(value string) func(*history.History) {
		return func(h *history.History) {
			for i, c := range h.Changes {
				if c.Value == value {
					h.Changes[i].Key = "foreign"
					h.Changes[i].Value = "x"
				}
			}
		}
	}
	replicas := func(_ context.Context, h *history.History) Result { return Replicas(h, []string{"n1", "n2"}) }
	const ms = time.Millisecond
	saved := func(at time.Duration) func(*history.History) {
		return func(h *history.History) { h.Events[1] = h.Events[1].WithSaved(at) }
	}
	hashes := func(at time.Duration, n1, n2 uint32) func(*history.History) { // of revision 4
		return func(h *history.History) {
			h.Events = slices.Insert(h.Events, 1, history.NewHash("n1", 4, n1).When(at), history.NewHash("n2", 4, n2).When(at))
			h.Events = append(h.Events, history.NewHash("n1", 4, 7).When(21*ms), history.NewHash("n2", 4, 7).When(21*ms))
		}
	}
	for _, c := range []struct {
		name   string
		lie    func(*history.History)
		run    func(context.Context, *history.History) Result
		want   Verdict
		detail string
	}{
		{"durable", func(*history.History) {}, durable, Valid, "1 acknowledged write was lost with the disks"},
		{"linearizable", func(*history.History) {}, linear, Valid, ""},
		{"the snapshot is older than the write", saved(3*ms + ms/2), durable, Valid, "1 acknowledged write was lost"},
		{"the snapshot lacks an older write", saved(4*ms + ms/2), durable, Invalid, "write"},
		{"it had another", without("b"), durable, Invalid, "write"},
		{"one of the new cluster is lost", without("d"), durable, Invalid, "write"},
		{"no cluster was made again", func(h *history.History) { h.Events = append(h.Events[:1:1], h.Events[2:]...) }, durable, Invalid, ""},
		{"a stale read before", func(h *history.History) {
			h.Ops[3].Value = ""
			h.Ops[3].Version = 0
			h.Ops[3].Revision = 0
		}, linear, Invalid, "before the cluster was rebuilt"},
		{"what it had was read, and is lost", func(h *history.History) { // nobody knows of the write but the reader
			h.Ops[1].Outcome = history.Unknown
			h.Ops[4].Key = "2"
			h.Ops[4].Value = "b"
			h.Ops[4].Revision = 3
			h.Ops = slices.Delete(h.Ops, 6, 7)
			without("b")(h)
		}, durable, Invalid, "b"},
		{"a read goes back, later", func(h *history.History) {
			stale := h.Ops[6]
			stale.Process = 9
			stale.Call = 18 * ms
			stale.Return = 19 * ms
			stale.Key = "3"
			stale.Value = ""
			stale.Revision = 0
			stale.Version = 0
			stale.Store = 5
			h.Ops = append(h.Ops, stale)
		}, linear, Invalid, ""},
		{"revisions are not known", func(h *history.History) {
			for i := range h.Ops {
				h.Ops[i].Revision = 0
				h.Ops[i].Store = 0
			}
		}, durable, Unknown, "2 answers"},
		{"a revision had another hash before", hashes(6*ms, 5, 5), replicas, Valid, ""},
		{"replicas differed before", hashes(6*ms, 5, 6), replicas, Invalid, "before the cluster was rebuilt"},
		{"a read of what was lost, later", func(h *history.History) {
			h.Ops[6].Key = "3"
			h.Ops[6].Value = "c"
			h.Ops[6].Revision = 4
		}, linear, Invalid, ""},
	} {
		h := salvage()
		c.lie(h)
		r := AfterSalvage(t.Context(), h, c.run)
		assert.Equal(t, c.want, r.Verdict, c.name)
		assert.Contains(t, r.Detail, c.detail, c.name)
		if c.name == "durable" {
			if assert.NotNil(t, r.Kept) {
				assert.Equal(t, 4, r.Kept.Writes)
				assert.Equal(t, 1, r.Kept.WithQuorum)
			}
		}
	}
}
