package numbers

import (
	"cmp"
	"iter"
	"time"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/judge/outage"
)

// A record is the history of a run with its plan, and the time base of all numbers.
type record struct {
	H    *history.History // packed
	Info Info

	loadStart time.Duration // since the epoch; 0 if there was no load
	LoadEnd   time.Duration // since the epoch
	Loaded    bool          // the run reached its load phase
	recordEnd time.Duration // the last instant in the record
}

func newRecord(h *history.History, info Info) *record {
	h = h.Packed()
	r := &record{H: h, Info: info}
	r.loadStart, r.Loaded = h.PhaseStart(history.PhaseLoad)
	for i := range h.Events {
		r.recordEnd = max(r.recordEnd, h.Events[i].At)
	}
	for _, o := range h.Rows() {
		r.recordEnd = max(r.recordEnd, o.Return)
	}
	for i := range h.Passes {
		r.recordEnd = max(r.recordEnd, h.Passes[i].Return)
	}
	r.LoadEnd = r.loadStart + info.Duration
	if at, ok := h.PhaseStart(history.PhaseDrain); ok {
		// The runner may record the drain late if a heal is in progress, but no load was sent in that time.
		r.LoadEnd = min(r.LoadEnd, at)
	} else if r.recordEnd < r.LoadEnd {
		r.LoadEnd = max(r.recordEnd, r.loadStart) // cut short in the middle of the load
	}
	return r
}

// Since converts an instant to seconds since the start of the load, to the microsecond.
func (r *record) Since(at time.Duration) float64 { return Seconds(at - r.loadStart) }

// instantAt is the inverse of Since.
func (r *record) instantAt(seconds float64) time.Duration {
	return r.loadStart + time.Duration(seconds*1e6+0.5)*time.Microsecond
}

// span returns when the stretch began and ended, in seconds since the start of the load.
func (r *record) span(s outage.Stretch) [2]float64 {
	return [2]float64{r.Since(s.From), r.Since(s.To)}
}

// spanSeconds returns the spans in seconds since the start of the load. An open span ends with the record.
func (r *record) spanSeconds(spans []Span) (all [][2]float64) {
	for _, s := range spans {
		all = append(all, [2]float64{r.Since(s.From), r.Since(min(s.To, r.recordEnd))})
	}
	return all
}

// measuredFrom returns the end of the warm-up, or the start of the load if there was none.
func (r *record) measuredFrom() time.Duration { return r.loadStart + r.Info.Warmup }

// isMeasured reports whether the operation belongs to the load and was not due in its warm-up.
func (r *record) isMeasured(o *history.Row) bool {
	return o.Stage == history.Load && (r.Info.Warmup == 0 || o.Due >= r.measuredFrom())
}

// cancelledAtEnd reports whether the operation was cancelled within the limit, because the load ended early.
func (r *record) cancelledAtEnd(o *history.Row, limit time.Duration) bool {
	early := r.LoadEnd < r.loadStart+r.Info.Duration-cancelMargin
	cancelled := early && !o.Answered() && (o.Return-r.LoadEnd).Abs() < cancelMargin
	return cancelled && o.Latency() < limit
}

// cancelMargin is how close to an early end of the load an operation must return to count as cancelled.
const cancelMargin = 100 * time.Millisecond

func (r *record) countsForSLO(o *history.Row, limit time.Duration) bool {
	return r.isMeasured(o) && !r.cancelledAtEnd(o, limit)
}

// sloOps yields the operations of the load that count towards the share within SLO.
func (r *record) sloOps(limit time.Duration) iter.Seq2[int, *history.Row] {
	return func(yield func(int, *history.Row) bool) {
		for i, o := range r.H.Rows() {
			if r.countsForSLO(o, limit) && !yield(i, o) {
				return
			}
		}
	}
}

// isKeepAlive reports whether operation i, whose row is o, is a keep-alive.
func (r *record) isKeepAlive(i int, o *history.Row) bool {
	return !o.Plain() && r.H.At(i).Verb == history.KeepAlive
}

// kindOf returns whether operation i, whose row is o, counts among the "reads" or the "writes".
func (r *record) kindOf(i int, o *history.Row) string {
	if o.Kind == history.Read || r.isKeepAlive(i, o) {
		return "reads"
	}
	return "writes"
}

// isLocalRead reports whether a member may have answered the operation from its own state. The record marks only the
// reads for which a workload asked for that, and not those of a store that answers all reads so (see Plan.LocalRead).
func (r *record) isLocalRead(o *history.Row) bool {
	return o.Serializable() || (r.Info.LocalReads && o.Kind == history.Read)
}

// hostsOf returns the client of operation i, and the node that it counts for.
func (r *record) hostsOf(i int) (client, node string) {
	client, node = r.H.Hosts(i)
	if node == "" {
		node = cmp.Or(r.Info.Pinned[client], results.UnknownNode)
	}
	return client, node
}

// Settled returns when the cluster had settled, and reports whether it did.
func (r *record) Settled() (at time.Duration, settled bool) {
	for _, e := range r.H.Events {
		if e.Kind == history.Settled {
			return e.At, true
		}
	}
	return 0, false
}

// Seconds returns d in seconds, to the microsecond.
func Seconds(d time.Duration) float64 { return float64(d.Microseconds()) / 1e6 }

// Micros returns d in microseconds.
func Micros(d time.Duration) float64 { return float64(d.Nanoseconds()) / 1e3 }
