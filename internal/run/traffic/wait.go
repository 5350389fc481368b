package traffic

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/link"
)

// waitSamples is how often TCP's state is sampled while a run waits in vain for its cluster to settle.
const waitSamples = 20

// WaitInterval returns how often to sample TCP's state during a wait for the cluster that may take that long.
func WaitInterval(timeout time.Duration) time.Duration { return timeout / waitSamples }

// CatchingUp reports whether one of the selected paths had unsent bytes and kept sending, in most samples of the wait
// that ended with the event unsettled. The path may differ between samples, as the leader may; the last one is
// returned. A missing sample counts as one without a backlog, so this never holds for releases that took none.
func CatchingUp(h *history.History, unsettled history.Event, selects func(link.Path) bool) (last link.Path, ok bool) {
	start, _ := h.PhaseStart("settle")
	samples := 0
	for _, e := range h.Events {
		if e.Kind != BacklogKind || e.At <= start || e.At > unsettled.At {
			continue
		}
		paths := readBacklog(e)
		maps.DeleteFunc(paths, func(path link.Path, s Sockets) bool {
			return !selects(path) || s.Segments <= s.Retransmitted
		})
		if len(paths) > 0 {
			samples++
			last = slices.MaxFunc(slices.SortedFunc(maps.Keys(paths), comparePaths), func(a, b link.Path) int {
				return cmp.Compare(paths[a].Unsent, paths[b].Unsent)
			})
		}
	}
	return last, 2*samples > waitSamples
}
