package fleet

import "sync"

// A watermark is a term, a revision or a count for whose change goroutines can wait. The zero value is 0.
type watermark struct {
	mu      sync.Mutex
	value   int64
	changed chan struct{}
}

// load returns the value, and a channel that is closed when it changes.
func (w *watermark) load() (int64, <-chan struct{}) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.changed == nil {
		w.changed = make(chan struct{})
	}
	return w.value, w.changed
}

func (w *watermark) raise(to int64) { w.update(func(old int64) int64 { return max(old, to) }) }

// set may also lower the value, as a restore of etcd does.
func (w *watermark) set(to int64) { w.update(func(int64) int64 { return to }) }

func (w *watermark) update(f func(old int64) int64) {
	w.mu.Lock()
	defer w.mu.Unlock()
	old := w.value
	if w.value = f(old); w.value != old && w.changed != nil {
		close(w.changed)
		w.changed = nil
	}
}
