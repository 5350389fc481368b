package observe

import (
	"testing"
	"time"
)

// Only a load that keeps the cluster busy, makes most of what it commits, and meets slow answers while
// nobody breaks anything, is what slows it down.
func TestStrain(t *testing.T) {
	const ms = time.Millisecond
	heavy := window{length: 5 * time.Second, median: 200 * ms, asked: 10_000, others: 1_000}
	with := func(change func(*window)) window {
		w := heavy
		change(&w)
		return w
	}
	for name, c := range map[string]struct {
		seen []window
		want bool
	}{
		"too much":          {[]window{heavy, heavy}, true},
		"no answer at all":  {[]window{with(func(w *window) { w.median = 0 }), with(func(w *window) { w.median = 0 })}, true},
		"for a moment":      {[]window{heavy, with(func(w *window) { w.median = 5 * ms }), heavy}, false},
		"a marked fault":    {[]window{heavy, with(func(w *window) { w.marked = true }), heavy}, false},
		"others write more": {[]window{with(func(w *window) { w.others = 30_000 }), with(func(w *window) { w.others = 30_000 })}, false},
		"twenty a second": {[]window{with(func(w *window) {
			w.asked = 50
			w.others = 0
		}), with(func(w *window) {
			w.asked = 50
			w.others = 0
		})}, false},
		"as quick as before": {[]window{with(func(w *window) { w.median = 6 * ms }), with(func(w *window) { w.median = 6 * ms })}, false},
	} {
		s := strain{usual: 4 * ms}
		why := ""
		for _, w := range c.seen {
			why = s.look(w)
		}
		if (why != "") != c.want {
			t.Errorf("%s: %q", name, why)
		}
	}
}
