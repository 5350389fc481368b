package premise

import (
	"time"

	"github.com/reckon-bench/reckon/reckon/check"
	"github.com/reckon-bench/reckon/reckon/history"
)

// clocks: nothing was read before it was to be written. Where it was, the clocks by which operations
// were recorded disagree, and no order of operations can be relied on.
func (r *reading) clocks() {
	for read, write := range check.Early(r.h) {
		r.broken(Clocks, "they disagree: %s had returned %v before %s was called, which wrote that", read, write.Call-read.Return, write)
	}
	if len(r.h.Notices) > 0 && len(r.of(history.Salvaged)) == 0 { // which gives out revisions again
		r.foretold()
	}
}

// foretold: no stream heard of a revision before the write that has it was called. The store may have made that up,
// which is for the checks to find.
func (r *reading) foretold() {
	called := map[int64]time.Duration{}
	for _, o := range r.h.Each() {
		if o.Kind == history.Write && o.Revision != 0 {
			called[o.Revision] = o.Call
		}
	}
	for i := range r.h.Notices {
		n := &r.h.Notices[i]
		compacted := n.Compacted
		if r.p.Front() != nil { // an informer that lists again goes on with the next revision, which need not exist yet
			compacted--
		}
		for _, revision := range []int64{n.Store, compacted, newest(n.Changes)} {
			if at, written := called[revision]; written && n.At < at {
				r.doubt(Clocks, "%v came %v before the write of revision %d was called", n, at-n.At, revision)
				break
			}
		}
	}
}
