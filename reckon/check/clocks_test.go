package check

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"github.com/reckon-bench/reckon/reckon/history"
)

// ahead gives every other process of a valid history to a client whose clock is ahead.
func ahead(h *history.History, by time.Duration) {
	for i := range h.Ops {
		if o := &h.Ops[i]; o.Process%2 == 1 {
			o.Client = "c2"
			o.Due = o.Due + by
			o.Call = o.Call + by
			o.Return = o.Return + by
		}
	}
}

// A client whose clock is wrong is no fault of the store's. What no clock excuses remains one.
func TestClientWhoseClockIsOff(t *testing.T) {
	checks := map[string]func(h *history.History) Result{
		"revisions":    Revisions,
		"linearizable": func(h *history.History) Result { return Linearizable(t.Context(), h, Bounds{}) },
		"durable":      DurableInOrder,
		"no-thin-air":  NoThinAir,
		"lost-update":  LostUpdate,
		"sessions":     func(h *history.History) Result { return Sessions(h, true) },
	}
	for seed := range uint64(20) {
		load := mixed{ops: 2000, groups: 2, keys: 5, latency: 5 * time.Millisecond, gap: time.Millisecond, unknown: 5, account: seed%2 == 0}
		for name, judge := range checks {
			h := load.history(seed)
			if name != "revisions" {
				var registers []history.Op
				for _, at := range h.RegisterPlaces() {
					if o := h.At(int(at)); o.Kind != history.Read || o.Outcome == history.OK {
						registers = append(registers, o)
					}
				}
				h.Log = nil
				h.Ops = registers
			}
			ahead(h, time.Second)
			if r := judge(h); r.Verdict == Invalid {
				t.Errorf("seed %d: %v", seed, r)
			} else if name == "revisions" && !strings.Contains(r.Detail, "clocks of the record disagree") {
				t.Errorf("seed %d: no word of the clocks: %v", seed, r)
			}
		}
		h := load.history(seed)
		ahead(h, time.Second)
		i := slices.IndexFunc(h.Ops, func(o history.Op) bool { return o.Kind == history.Read && o.Txn == nil && o.Version > 1 })
		h.Ops[i].Value = "nobody's"
		if r := Revisions(h); r.Verdict != Invalid {
			t.Errorf("seed %d: a value that nobody wrote is %v", seed, r)
		}
	}
}

// A clock that is 0.1 s off shows in nothing but the revisions of writes, and is no evidence either.
func TestClockThatIsSlightlyOff(t *testing.T) {
	h := mixed{ops: 1000, groups: 2, keys: 5, latency: 5 * time.Millisecond, gap: time.Millisecond}.history(1)
	h.Ops = slices.DeleteFunc(h.Ops, func(o history.Op) bool {
		return o.Kind == history.Read || o.Txn != nil || o.Delete
	})
	ahead(h, 100*time.Millisecond)
	found := DurableInOrder(h)
	r := AllowForClockSkew(h, found, DurableInOrder)
	assert.Equal(t, Invalid, found.Verdict, "as recorded %v\nexcused %v", found, r)
	assert.Equal(t, Unknown, r.Verdict, "as recorded %v\nexcused %v", found, r)
	early := &h.Ops[0]
	late := &h.Ops[len(h.Ops)-1]
	early.Revision, early.Store, late.Revision, late.Store = late.Revision, late.Store, early.Revision, early.Store
	if r := AllowForClockSkew(h, DurableInOrder(h), DurableInOrder); r.Verdict != Invalid {
		t.Errorf("no clock explains that the last write has the first revision: %v", r)
	}
}
