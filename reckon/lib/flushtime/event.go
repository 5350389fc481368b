package flushtime

import (
	"time"

	"github.com/reckon-bench/reckon/reckon/history"
)

// Kind is the event in which a simulated node reports its fsyncs. A real node has them in its metrics.
const Kind history.EventKind = "fsyncs"

// NewEvent records how many fsyncs the node has completed so far, and how long they took together.
func NewEvent(node string, count uint64, total time.Duration) history.Event {
	data := map[string]float64{"count": float64(count), "total_s": total.Seconds()}
	return history.Event{Kind: Kind, Subject: node, Data: data}
}

// Counters returns the node's count of fsyncs and their seconds, from an event of Kind or from its metrics.
func Counters(e history.Event) (count, seconds float64) {
	if e.Kind == Kind {
		return e.Data["count"], e.Data["total_s"]
	}
	return e.Sample()[metric+"_count"], e.Sample()[metric+"_sum"]
}
