package judge

import (
	"runtime/debug"
	"time"

	"github.com/reckon-bench/reckon/reckon/heap"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/recording"
)

// fits reports whether memory will hold the record: what is held of a line, and what is found out about it, takes
// about its length.
func fits(dir *results.Dir) bool { return uint64(recording.Size(dir)) <= room() }

// room returns how many bytes a process may hold that judges a run: 4 GiB, or half of the memory that is free where
// that is more, and never more than there are.
func room() uint64 {
	free := min(heap.Free(), uint64(debug.SetMemoryLimit(-1))) // which changes nothing
	return min(free, max(4<<30, free/2))
}

// patience returns how long the checks of the record may take: a long one takes some 30 s for each GB on a machine
// with nothing else to do.
func patience(dir *results.Dir) time.Duration {
	return CheckTime + 100*time.Duration(recording.Size(dir))
}
