package proc

import (
	"os"
	"runtime"
	"runtime/debug"
	"runtime/metrics"
	"sync"
	"sync/atomic"
)

// least and most bound how much garbage there may be beside live memory, in percent (GOGC).
const (
	least = 25
	most  = 800
)

// PaceHeap has the collector run whenever there are about so many bytes of garbage, or a quarter of what
// is live where that is more: a small heap is collected rarely, and a large one does not double. It
// does nothing where the user has set GOGC.
func PaceHeap(garbage uint64) {
	if os.Getenv("GOGC") != "" {
		return
	}
	allowed.Store(garbage)
	setPercent()
	pacing.Do(adjustAfterCollections)
}

var (
	allowed atomic.Uint64 // bytes of garbage, from the latest call of Pace
	pacing  sync.Once
)

func setPercent() {
	live := []metrics.Sample{{Name: "/gc/heap/live:bytes"}}
	metrics.Read(live)
	debug.SetGCPercent(percent(live[0].Value.Uint64(), allowed.Load()))
}

func adjustAfterCollections() {
	runtime.SetFinalizer(new([16]byte), func(*[16]byte) {
		setPercent()
		adjustAfterCollections()
	})
}

func percent(live, garbage uint64) int {
	return int(min(max(100*garbage/max(live, 1), least), most))
}
