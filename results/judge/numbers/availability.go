package numbers

import (
	"cmp"
	"slices"
	"time"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/lib/human"
	"github.com/reckon-bench/reckon/reckon/lib/stats"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/judge/outage"
)

// availability says when clients were served, and through which nodes. It judges the load when it is first asked,
// because that sorts all operations.
type availability struct {
	rec      *record
	window   faultWindow
	cluster  *clusterState
	delays   *linkDelays
	requests *requestIndex

	faultStarts []time.Duration // as in outage.Config

	cachedService *outage.Parts // the result of service
	cachedNodes   []outage.Part // the result of serviceOfNodes
}

// service returns the service of all clients and members. It caches the result.
func (av *availability) service() outage.Parts {
	if av.cachedService == nil {
		av.cachedService = new(av.judgeService(func(*history.Op) bool { return true }))
	}
	return *av.cachedService
}

// serviceOfNodes returns the service through each node, by the requests that show it. It caches the result.
func (av *availability) serviceOfNodes() []outage.Part {
	switch {
	case av.cachedNodes != nil:
	case av.cluster.hadClientCut() || len(av.requests.stalls()) > 0:
		av.cachedNodes = av.judgeService(func(o *history.Op) bool {
			isRenewal := o.Verb == history.KeepAlive && o.Answered()
			return av.requests.showsService(o.Client, o.Via, history.Span{From: o.Due, To: o.Return}, isRenewal)
		}).Members
	default:
		av.cachedNodes = av.service().Members
	}
	return av.cachedNodes
}

// judgeService returns the service of all parts. admit gets a copy of each operation, which it may change, and reports
// whether it counts.
func (av *availability) judgeService(admit func(*history.Op) bool) outage.Parts {
	info := av.rec.Info
	load := outage.NewLoad(outage.Config{
		Regions: info.Regions, LocalReads: info.LocalReads, Closed: info.InFlight > 0, Fronted: info.Fronted,
		Transit: av.delays.transit, FaultStarts: av.faultStarts,
	})
	w := outage.Window{Begin: min(av.rec.measuredFrom(), av.rec.LoadEnd), Fault: av.rec.LoadEnd, End: av.rec.LoadEnd}
	if av.window.FaultFrom >= 0 {
		w.Fault = av.window.FaultFrom
	}
	for _, stage := range []history.Stage{history.Load, history.Probing} {
		for _, o := range av.rec.H.In(stage) {
			if admit(o) {
				load.Add(o)
			}
		}
	}
	if !av.rec.Info.Fronted { // the server beside a dead member may use the others
		for member, spans := range statusSilences(av.rec) {
			for _, s := range spans {
				load.Down(member, s.From, s.To)
			}
		}
	}
	return load.Parts(w)
}

// WithLockWaits returns the outages of all clients together if waits for locks count as downtime, the longest first.
func (av *availability) WithLockWaits(s results.Summary) []results.Downtime {
	service := av.judgeService(func(o *history.Op) bool {
		o.Waited = 0
		return true
	})
	all := downtimesOf(s, results.OfAll, results.PartGap{Gap: gapOf(av.rec, service.All.Service)})
	all = slices.DeleteFunc(all, func(d results.Downtime) bool { return d.Possibly })
	slices.SortStableFunc(all, func(a, b results.Downtime) int { return cmp.Compare(b.Length, a.Length) })
	return all
}

// LockTime returns the median latency of operations under a lock before any fault, in milliseconds, or 0 if there were
// none. Such an operation takes four or more requests, so a gap of that length is normal.
func (av *availability) LockTime() float64 {
	var took []time.Duration
	for i, o := range av.rec.H.Rows() {
		inBaseline := o.Stage == history.Load && (av.window.FaultFrom < 0 || o.Return < av.window.FaultFrom)
		if inBaseline && o.Outcome == history.OK && !o.Plain() {
			if op := av.rec.H.At(i); op.Lock != "" {
				took = append(took, o.Latency()-op.Waited)
			}
		}
	}
	if took == nil {
		return 0
	}
	return human.Millis(stats.Quantile(stats.Ordered(took), 0.5))
}

// TooRare reports whether operations were too rare to tell whether service was down. gap is the longest gap, in
// milliseconds, of a run that had no outage.
func (av *availability) TooRare(gap float64) bool {
	return av.service().All.TooRare(duration(gap / 1e3))
}

// Rare returns "writes" or "reads" if that kind had no outage but was too rare to tell: its minimum outage length is
// more than twice that of all operations. Otherwise it returns "".
func (av *availability) Rare() string {
	all := av.service().All
	tooRare := func(kind outage.Service) bool {
		noOutage := kind.Asked > 0 && len(kind.Outages)+len(kind.Possible) == 0
		return noOutage && kind.Floor > 2*all.Floor && kind.TooRare(kind.Longest.Length())
	}
	switch {
	case tooRare(all.Writes):
		return "writes"
	case tooRare(all.Reads):
		return "reads"
	}
	return ""
}

// outagesBeforeFault returns the outages that began more than half a floor before the first fault, or all outages if
// there was no fault.
func (av *availability) outagesBeforeFault() (all []outage.Stretch) {
	service := av.service().All
	for _, o := range service.Outages {
		if av.window.FaultFrom < 0 || o.From < av.window.FaultFrom-service.Floor/2 {
			all = append(all, o)
		}
	}
	return all
}
