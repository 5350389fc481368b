package load

import (
	"sync"
	"sync/atomic"

	"github.com/reckon-bench/reckon/reckon"
)

// A workerPool runs each operation on an idle goroutine, or on a new one if none is idle. A reused goroutine already
// has a stack as large as the client needs. Growing a new stack for every operation took a tenth of a load driver's
// CPU. The most recently idle goroutine is used first, because its stack is the likeliest to be in a cache.
type workerPool struct {
	do func(task)

	mu    sync.Mutex
	idle  []chan task
	ended bool
}

// A task is an operation that is due, and the slot of its logical process.
type task struct {
	op       reckon.Op
	slot     int
	answered *atomic.Bool // see withRetries
}

// start begins the task and does not wait for it.
func (w *workerPool) start(t task) {
	w.mu.Lock()
	last := len(w.idle) - 1
	if last < 0 {
		w.mu.Unlock()
		go w.work(t)
		return
	}
	next := w.idle[last]
	w.idle = w.idle[:last]
	w.mu.Unlock()
	next <- t
}

// work runs t, and then further tasks until the pool is closed.
func (w *workerPool) work(t task) {
	next := make(chan task, 1) // so that start need not wait for the goroutine to be back
	for ok := true; ok; t, ok = <-next {
		w.do(t)
		if !w.markIdle(next) {
			return
		}
	}
}

// markIdle adds a goroutine's channel to the idle list. It returns false if the pool is closed.
func (w *workerPool) markIdle(next chan task) bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	if !w.ended {
		w.idle = append(w.idle, next)
	}
	return !w.ended
}

// close stops every goroutine as soon as it is idle. No task may be started afterwards.
func (w *workerPool) close() {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.ended = true
	for _, next := range w.idle {
		close(next)
	}
}
