package sim

import (
	"context"
	"fmt"
	"maps"
	"os"
	"runtime/debug"
	"slices"
	"sync"
	"sync/atomic"
)

// CollectRarely sets the garbage collector as suits a process that simulates, unless the user has set it: a run's
// live memory is small, and most of what it allocates is garbage at once, so rare collections cost little memory and
// save a third of the time.
func CollectRarely() {
	if os.Getenv("GOGC") == "" {
		debug.SetGCPercent(800)
	}
}

// A Campaign runs many seeds, as many at a time as there are workers. Each run has a result of type R.
type Campaign[R any] struct {
	From, Runs uint64
	Workers    int
	// Run runs one seed. Several goroutines call it at the same time.
	Run func(ctx context.Context, seed uint64) (R, error)
	// Done gets the results one at a time, and reports whether to go on. It gets them in the order of their seeds, so
	// that the end of a campaign does not depend on the workers' speed. A panic of Run becomes its error.
	Done func(seed uint64, result R, err error) bool
}

// A crash is a panic of the simulator itself, which ends the run of one seed and no other.
type crash struct {
	Value any
	Stack string
}

// Go runs the campaign until its seeds are used up, Done ends it, or ctx does. It returns how many results Done got.
// If ctx ends it, Done gets the runs that had ended before, and none that was cut short.
func (c Campaign[R]) Go(ctx context.Context) (runs uint64) {
	type ending struct {
		result R
		err    error
	}
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	var mu sync.Mutex
	waiting := map[uint64]ending{} // for an earlier run, by the run's number
	deliver := func(n uint64) {
		e := waiting[n]
		delete(waiting, n)
		runs++
		if !c.Done(c.From+n, e.result, e.err) {
			cancel()
			clear(waiting)
		}
	}
	var begun atomic.Uint64
	var wg sync.WaitGroup
	for range max(1, c.Workers) {
		wg.Go(func() {
			for n := begun.Add(1) - 1; n < c.Runs && ctx.Err() == nil; n = begun.Add(1) - 1 {
				result, err := c.one(ctx, c.From+n)
				mu.Lock()
				if ctx.Err() == nil {
					waiting[n] = ending{result, err}
				}
				for _, ok := waiting[runs]; ok; _, ok = waiting[runs] {
					deliver(runs)
				}
				mu.Unlock()
			}
		})
	}
	wg.Wait()
	for _, n := range slices.Sorted(maps.Keys(waiting)) {
		if _, ok := waiting[n]; ok {
			deliver(n)
		}
	}
	return runs
}

func (c Campaign[R]) one(ctx context.Context, seed uint64) (result R, err error) {
	defer func() {
		if r := recover(); r != nil {
			err = &crash{r, string(debug.Stack())}
		}
	}()
	return c.Run(ctx, seed)
}

func (c *crash) Error() string { return fmt.Sprintf("the simulator panicked: %v", c.Value) }
