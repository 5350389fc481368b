package link

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"github.com/reckon-bench/reckon/reckon/history"
)

// waitSamples is how often TCP's state is sampled while a run waits in vain for its cluster to settle.
const waitSamples = 20

// WaitSampleInterval returns how often to sample TCP's state during a wait for the cluster that may take that long.
func WaitSampleInterval(timeout time.Duration) time.Duration { return timeout / waitSamples }

// A WaitSamples has the samples of TCP's state from a wait for the cluster to settle.
type WaitSamples []history.Event

// ReadWaitSamples returns the samples of the wait that ended with the event unsettled.
func ReadWaitSamples(h *history.History, unsettled history.Event) (w WaitSamples) {
	start, _ := h.PhaseStart("settle")
	for _, e := range h.Events {
		if e.Kind == BacklogKind && start < e.At && e.At <= unsettled.At {
			w = append(w, e)
		}
	}
	return w
}

// IsMostOfWait reports whether that many samples are most of a whole wait's. Releases that took only one never have enough.
func IsMostOfWait(samples int) bool { return 2*samples > waitSamples }

// CatchingUp counts the samples in which one of the selected paths had unsent bytes and kept sending. The path may
// differ between samples, as the leader may. last is the fullest path of the last such sample.
func (w WaitSamples) CatchingUp(selects func(Path) bool) (samples int, last Path) {
	for _, e := range w {
		paths := readBacklog(e)
		maps.DeleteFunc(paths, func(path Path, s Sockets) bool {
			return !selects(path) || s.Segments <= s.Retransmitted
		})
		if len(paths) > 0 {
			samples++
			last = slices.MaxFunc(slices.SortedFunc(maps.Keys(paths), comparePaths), func(a, b Path) int {
				return cmp.Compare(paths[a].Unsent, paths[b].Unsent)
			})
		}
	}
	return samples, last
}

// Unread counts the samples in which the host's programs had not read all that had arrived.
func (w WaitSamples) Unread(host string) (samples int) {
	for _, e := range w {
		if e.Data[host+unreadSuffix] > 0 {
			samples++
		}
	}
	return samples
}
