package numbers

import (
	"cmp"
	"slices"
	"sort"
	"time"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/lib/stats"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/judge/replay"
)

// rateWindows decides in which phase an operation adds to the throughput. Some operations are in flight at each edge
// of a phase. Those of a store that keeps up count in the phase in which they were due, so that it shows its offered
// rate however slow the links are. A backlog counts when it is answered, and not at all after the load.
type rateWindows struct {
	rec      *record
	cluster  *clusterState
	delays   *linkDelays
	outcomes *opOutcomes

	edges  [4]time.Duration // the start of each phase, and the end of the load
	keptUp [4]bool          // by edge: most operations in flight were prompt
	limit  time.Duration    // the latency up to which an operation is prompt
	pause  time.Duration    // the longest pause of a lock holder

	shortest time.Duration // the length from which a phase has a rate
}

// promptMargin is the noise that a prompt operation may have, beyond twice the usual latency.
const promptMargin = 50 * time.Millisecond

func newRateWindows(
	r *record, window faultWindow, cluster *clusterState, delays *linkDelays, outcomes *opOutcomes,
) *rateWindows {
	from := min(r.measuredFrom(), r.LoadEnd)
	w := &rateWindows{
		rec: r, cluster: cluster, delays: delays, outcomes: outcomes,
		edges: [4]time.Duration{from, r.LoadEnd, r.LoadEnd, r.LoadEnd},
	}
	if window.FaultFrom >= 0 {
		w.edges[During] = min(max(from, window.FaultFrom), r.LoadEnd)
		w.edges[After] = min(max(from, window.faultTo), r.LoadEnd)
	}
	latency := unloadedLatency(r.H, window)
	w.limit = 2*latency + promptMargin
	w.shortest = replay.MinPhase
	if r.Info.InFlight > 0 { // all callers begin at once, however short the phase is
		w.shortest = max(replay.MinPhase, latency)
	}
	for i, o := range r.H.Rows() {
		if !o.Plain() {
			w.pause = max(w.pause, r.H.At(i).Paused)
		}
	}
	instants := w.edges
	for k, at := range instants {
		if at <= w.edges[During] && at < r.LoadEnd { // look before the fault can have delayed an answer
			instants[k] -= w.limit
		}
	}
	var promptLead [4]int
	for i, o := range r.H.Rows() {
		for k, at := range instants {
			switch {
			case o.Stage != history.Load || o.Due >= at || o.Return <= at:
			case w.isPrompt(i, o):
				promptLead[k]++
			default:
				promptLead[k]--
			}
		}
	}
	for k, lead := range promptLead {
		w.keptUp[k] = lead >= 0
	}
	return w
}

// unloadedLatency returns the median latency of the first operations, which met no backlog yet. If a fault came before
// their answers, it returns that of the preload.
func unloadedLatency(h *history.History, window faultWindow) time.Duration {
	n := min(max(5, loadOps(h).Offered/10), 20)
	var first []*history.Row
	var preload []time.Duration
	for _, o := range h.Rows() {
		switch {
		case o.Outcome != history.OK:
		case o.Stage == history.Preload:
			preload = append(preload, o.Latency())
		case o.Stage == history.Load && window.phaseOf(o.Due, o.Return) == Before:
			if k := sort.Search(len(first), func(k int) bool { return first[k].Due > o.Due }); k < n {
				first = slices.Insert(first[:min(len(first), n-1)], k, o)
			}
		}
	}
	var latencies []time.Duration
	for _, o := range first {
		latencies = append(latencies, o.Latency())
	}
	if latencies == nil {
		latencies = preload
	}
	if latencies == nil {
		return 0
	}
	return stats.Quantile(stats.Ordered(latencies), 0.5)
}

// isPrompt reports whether the operation was answered as soon as a store without a backlog can. It allows for the delay
// that faults add to the links, and for one pause of a lock holder.
func (w *rateWindows) isPrompt(i int, o *history.Row) bool {
	trips := w.delays.trips
	took := o.Latency()
	now := trips[max(0, sort.Search(len(trips), func(k int) bool { return trips[k].from > o.Due })-1)]
	if !o.Plain() && w.rec.H.At(i).Lock != "" {
		took -= w.pause
	}
	return took <= w.limit+roundTripsPerAnswer*(now.length-trips[0].length) && o.Answered()
}

// countsIn returns the phase in which an acknowledged operation counts. ok is false in the warm-up and after the load.
func (w *rateWindows) countsIn(i int, o *history.Row) (p phase, ok bool) {
	p = Before - 1
	for k, edge := range w.edges {
		if o.Due < edge && (o.Return <= edge || ((w.keptUp[k] || w.isPrompt(i, o)) && !w.waitedForHeal(i, o, edge))) {
			break
		}
		p++
	}
	return p, p >= Before && p <= After
}

// waitedForHeal reports whether the operation's node was unable to serve it at some time before the edge.
func (w *rateWindows) waitedForHeal(i int, o *history.Row, edge time.Duration) bool {
	_, via := w.rec.H.Hosts(i)
	waited := [2]float64{w.rec.Since(max(o.Due, w.edges[During])), w.rec.Since(edge)}
	return edge > w.edges[During] && overlapSorted(waited, w.cluster.unable[via]) > 0
}

// caughtByFault reports whether the operation was on its way through a store that kept up when the first fault acted.
// If it is lost, it still counts for the phase before, which must not depend on the fault.
func (w *rateWindows) caughtByFault(o *history.Row) bool {
	at := w.edges[During]
	inFlight := max(w.edges[Before], at-w.limit) <= o.Due && o.Due < at && o.Return >= at
	return inFlight && w.keptUp[During] && at < w.rec.LoadEnd
}

// A rateCount counts the operations of one phase for a rate.
type rateCount struct {
	n      int
	caught int // the operations that were due in the phase, and that n lacks because the fault caught them
}

func (c rateCount) plus(d rateCount) rateCount { return rateCount{c.n + d.n, c.caught + d.caught} }

// count adds operation i of the load to the throughput and the goodput of each of the tallies.
func (w *rateWindows) count(i int, o *history.Row, slo time.Duration, all ...*tallies) {
	p, counts := w.countsIn(i, o)
	counts = counts && w.outcomes.Acknowledged(i, o)
	withinSLO := counts && w.outcomes.withinSLO(i, o, slo)
	caught := w.caughtByFault(o)
	for _, to := range all {
		phases := &to[o.Kind]
		if counts {
			phases[p].throughput.n++
		} else if caught {
			phases[Before].throughput.caught++
		}
		if withinSLO {
			phases[p].goodput.n++
		} else if caught && slo >= w.limit { // it might have missed a lower SLO without the fault
			phases[Before].goodput.caught++
		}
	}
}

// rates returns the operations per second of the whole load and of each phase. A very short phase has no rate.
func (w *rateWindows) rates(before, during, after rateCount) (rates results.ByPhase[*float64]) {
	credit := min(before.caught, before.n) // a part that served nothing gets no credit
	rates.All = w.rate(before.n+during.n+after.n, Before, After)
	rates.Before = w.rate(before.n+credit, Before, Before)
	rates.During = w.rate(during.n, During, During)
	rates.After = w.rate(after.n, After, After)
	return rates
}

// rate returns n per second of the phases from first to last.
func (w *rateWindows) rate(n int, first, last phase) *float64 {
	length := w.edges[last+1] - w.edges[first]
	if isWholeLoad := length == w.edges[After+1]-w.edges[Before]; length <= 0 || (length < w.shortest && !isWholeLoad) {
		return nil
	}
	return new(stats.Round(float64(n)/length.Seconds(), 3))
}

// throughput returns the rates of the tallied operations.
func (w *rateWindows) throughput(before, during, after tally) results.Throughput {
	sent := before.sent + during.sent + after.sent
	ok := w.rates(before.throughput, during.throughput, after.throughput)
	t := results.Throughput{
		Offered: *cmp.Or(w.rate(sent, Before, After), new(0.0)), OK: *cmp.Or(ok.All, new(0.0)),
		Before: ok.Before, During: ok.During, After: ok.After,
	}
	if sent > 0 {
		good := w.rates(before.goodput, during.goodput, after.goodput)
		t.Goodput = good.All
		t.GoodputBefore = good.Before
		t.GoodputDuring = good.During
		t.GoodputAfter = good.After
	}
	return t
}
