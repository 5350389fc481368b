package load

import (
	"bytes"
	"runtime"
	"testing"
	"testing/synctest"
	"time"
)

// Tasks that do not overlap run on one goroutine, those that do on as many as it takes, and none is
// left in the end.
func TestWorkersAreUsedAgain(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		goroutines := map[string]int{}
		w := workerPool{do: func(t task) {
			var stack [64]byte
			id, _, _ := bytes.Cut(stack[:runtime.Stack(stack[:], false)], []byte(" ["))
			goroutines[string(id)]++ // by one at a time, as synctest.Wait orders them
			time.Sleep(time.Duration(t.slot) * time.Second)
		}}
		run := func(slot int) {
			w.start(task{slot: slot})
			synctest.Wait()
		}
		for range 10 {
			run(0)
		}
		if len(goroutines) != 1 {
			t.Errorf("10 tasks in turn ran on %d goroutines, want 1", len(goroutines))
		}
		run(1)
		run(1)
		run(3600) // still at it when all others end
		time.Sleep(2 * time.Second)
		run(0)
		if len(goroutines) != 3 {
			t.Errorf("3 tasks at once ran on %d goroutines, want 3", len(goroutines))
		}
		w.close()
		time.Sleep(2 * time.Hour) // synctest fails if any goroutine remains
	})
}
