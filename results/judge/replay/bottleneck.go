package replay

import (
	"sort"
	"time"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/link"
	"github.com/reckon-bench/reckon/results"
)

// The code in bottleneck*.go finds what was full in a run: a rate limit, the TCP sockets of a path, or a disk. Times of
// type float64 are in seconds since the start of the load.

// A Bottlenecks is the part of a record and its plan that shows bottlenecks.
type Bottlenecks struct {
	events   []history.Event
	start    time.Duration // of the load
	timeline *Timeline
	hostRate uint64

	Traffic link.Traffic
}

// ReadBottlenecks reads a record. hostRate is the limit of every host in bits a second, or 0.
func ReadBottlenecks(h *history.History, timeline *Timeline, hostRate uint64) Bottlenecks {
	start, _ := h.PhaseStart("load")
	return Bottlenecks{events: h.Events, start: start, timeline: timeline, hostRate: hostRate, Traffic: link.ReadTraffic(h)}
}

// MinPhase is the length from which a phase has bottlenecks, rates and totals. A real fault that is due at the start of
// the load acts a few milliseconds later.
const MinPhase = 40 * time.Millisecond

// A Phase is a part of the load, such as all injections of one fault.
type Phase struct {
	Name  string
	Spans []history.SpanSeconds // in order, and without overlaps
	// Latency returns what an fsync is compared with, in milliseconds. It is called only if a disk may be slow.
	Latency func() float64
}

// Find returns the bottlenecks, each for the worst of the phases.
func (b Bottlenecks) Find(phases []Phase) results.Bottlenecks {
	return results.Bottlenecks{Link: b.busiestLink(phases), Backlog: b.backlog(phases), Disk: b.slowestDisk(phases)}
}

// samplesIn returns the indexes of the samples of traffic whose middle is in the phase.
func (b Bottlenecks) samplesIn(p Phase) (all []int) {
	firstFrom := func(at float64) int {
		return sort.Search(len(b.Traffic.To), func(i int) bool { return b.Traffic.From[i]+b.Traffic.To[i] >= 2*at })
	}
	for _, s := range p.Spans {
		for i, end := firstFrom(s.From), firstFrom(s.To); i < end; i++ {
			all = append(all, i)
		}
	}
	return all
}

// instant returns the time since the run's epoch.
func (b Bottlenecks) instant(seconds float64) time.Duration {
	return b.start + time.Duration(seconds*float64(time.Second))
}

// isWorse reports whether a candidate replaces the worst so far. What is full precedes what is only larger.
func isWorse(full bool, value float64, worstFull bool, worstValue float64) bool {
	if full != worstFull {
		return full
	}
	return value > worstValue
}
