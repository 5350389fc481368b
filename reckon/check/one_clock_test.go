package check

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/reckon-bench/reckon/reckon/history"
)

// The read of c2 missed a write by 10 ms, which an offset of its clock would explain.
func TestOneClockExcusesNoStaleRead(t *testing.T) {
	for oneClock, want := range map[bool]Verdict{false: Unknown, true: Invalid} {
		h := historyOf(t, `c1/0 write k=a [0,10] ok @2; c1/0 write k=b [100,140] ok @3
			c2/0 read k -> a [150,190] ok @2 v1`)
		for i := range h.Ops {
			h.Ops[i].Store = h.Ops[i].Revision
			h.Ops[i].Member = "n2"
		}
		h.OneClock = oneClock
		for name, r := range map[string]Result{"unpacked": Revisions(h), "packed": Revisions(h.Packed())} {
			assert.Equal(t, want, r.Verdict, "one clock: %s, %v", name, r)
			assert.Equal(t, oneClock, r.StaleRead, "one clock: %s, %v", name, r)
			if brief := "n2 answered at revision 2, 10 ms after 3 was acknowledged"; oneClock && r.Brief != brief {
				t.Errorf("%s: got %q, want %q", name, r.Brief, brief)
			}
		}
		r := AllowForClockSkew(h, Linearizable(t.Context(), h, Bounds{}),
			func(*history.History) Result { return Result{Verdict: Valid} })
		assert.Equal(t, want, r.Verdict, "one clock: %v", r)
		assert.False(t, oneClock && !strings.HasPrefix(r.Brief, "n2 returned an old value of key k, 10 ms"),
			"one clock: %t, linearizable: got %v (%s), want %s", oneClock, r, r.Brief, want)
	}
}
