package history

import (
	"math"
	"time"
)

// A Process is one logical process of a client. Its operations do not overlap.
type Process struct {
	Client string
	Number int
}

// Turns maps each process to when its last operation returned. After an unknown outcome, that is never.
type Turns map[Process]*time.Duration

// Take adds the next operation of the record, and reports whether its process was free when it was
// called. The order of a record need not be that of time, but mostly is.
func (t Turns) Take(o *Op) (free bool) {
	return t.take(o.By(), o.Outcome, o.Call, o.Return)
}

func (t Turns) take(p Process, outcome Outcome, call, ret time.Duration) (free bool) {
	last := t[p]
	if last == nil {
		last = new(time.Duration(math.MinInt64))
		t[p] = last
	}
	free = call >= *last
	*last = ret
	if outcome == Unknown {
		*last = math.MaxInt64
	}
	return free
}

// InTurn reports whether, in the order of a packed history, no process has overlapping operations or continues after an
// unknown outcome.
func (h *History) InTurn() bool {
	turns := Turns{}
	for i, r := range h.Rows() {
		p := Process{h.Log.names.lookup(uint32(r.client)), int(r.process)}
		if !r.Plain() {
			o := h.At(i)
			p = o.By()
		}
		if !turns.take(p, r.Outcome, r.Call, r.Return) {
			return false
		}
	}
	return true
}

// By returns the operation's process.
func (o *Op) By() Process { return Process{o.Client, o.Process} }
