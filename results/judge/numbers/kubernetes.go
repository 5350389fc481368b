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

// controlPlaneNumbers returns what happened to the control plane since the load began, or nil if the run had no control
// plane or no load.
func controlPlaneNumbers(r *record, window faultWindow, avail *availability) *results.Kubernetes {
	k := &results.Kubernetes{
		Restarts: []results.Restart{}, Leases: []results.Tenure{}, NotReady: []results.Unready{}, Evicted: []string{},
	}
	var took [3][]time.Duration
	hasControlPlane := false
	last := map[string]history.Event{} // by component: when its lease was last taken
	for _, e := range byTime(r.H.Events) {
		if e.Kind != history.KubernetesKind {
			continue
		}
		hasControlPlane = true
		beforeLoad := e.At < r.loadStart
		switch {
		case e.Step == history.Taken:
			t := results.Tenure{
				Component: e.Subject, Node: e.Detail, At: r.Since(e.At),
				Vacant: human.Millis(e.Vacant()), Overlap: human.Millis(leaseOverlap(r, last[e.Subject], e)),
			}
			last[e.Subject] = e
			if !beforeLoad {
				k.Leases = append(k.Leases, t)
			}
		case beforeLoad:
		case e.Step == history.Rolled:
			p := window.phaseOf(e.At-e.Took(), e.At)
			took[p] = append(took[p], e.Took())
		case e.Step == history.GaveUp && e.Took() > 0:
			k.Unfinished = human.Millis(e.Took())
		case e.Step == history.GaveUp:
			k.Unwell = e.Detail
		case e.Step == history.Evicted:
			k.Evicted = append(k.Evicted, e.Subject)
		default:
			addComponentEvent(r, k, e)
		}
	}
	if !hasControlPlane || !r.Loaded {
		return nil
	}
	k.Accepted = acceptedShare(r.H, func(due time.Duration) bool { return window.phaseOf(due, due) == During })
	k.Scarce = scarceWrites(r, avail)
	k.Rollouts = passTimesByPhase(took)
	return k
}

// acceptedShare returns the acknowledged share of the writes whose due time is selected, or nil if there are none.
func acceptedShare(h *history.History, selected func(due time.Duration) bool) *float64 {
	due := 0
	acked := 0
	for _, o := range h.Rows() {
		if o.Stage == history.Load && o.Kind == history.Write && selected(o.Due) {
			due++
			if o.Outcome == history.OK {
				acked++
			}
		}
	}
	if due == 0 {
		return nil
	}
	return new(stats.Round(float64(acked)/float64(due), 6))
}

// negligibleAckRatio sets when an outage counts as total: fewer than one in this many writes were acknowledged. A few
// may be acknowledged at its edges.
const negligibleAckRatio = 10

// scarceWrites returns the period of the write outages in which some writes were still acknowledged, and the share that
// was acknowledged in that period. It returns nil if there is no such outage.
func scarceWrites(r *record, avail *availability) *results.Scarce {
	partial := slices.DeleteFunc(slices.Clone(avail.service().All.Writes.Outages), func(o outage.Stretch) bool {
		return negligibleAckRatio*o.Acked < o.Due
	})
	if len(partial) == 0 {
		return nil
	}
	from := partial[0].From
	to := partial[len(partial)-1].To
	// The share is not nil, because an outage of writes begins when one is due.
	share := acceptedShare(r.H, func(due time.Duration) bool { return from <= due && due < to })
	return &results.Scarce{At: [2]float64{r.Since(from), r.Since(to)}, Accepted: *share}
}

// byTime returns the events in the order of time: some are recorded later than they happened.
func byTime(events []history.Event) []history.Event {
	all := slices.Clone(events)
	slices.SortStableFunc(all, func(a, b history.Event) int { return cmp.Compare(a.At, b.At) })
	return all
}

// addComponentEvent records that a component stopped or started, or that a node's readiness changed.
func addComponentEvent(r *record, k *results.Kubernetes, e history.Event) {
	at := r.Since(e.At)
	instance := history.ParseInstance(e.Subject)
	switch e.Step {
	case history.Finished:
		if e.EndedByFault() {
			return
		}
		restart := results.Restart{Component: instance.Program, Node: instance.Host, At: at, How: e.Detail}
		k.Restarts = append(k.Restarts, restart)
	case history.Started:
		for i := range k.Restarts {
			if x := &k.Restarts[i]; x.Component == instance.Program && x.Node == instance.Host && x.Back == nil {
				x.Back = &at
			}
		}
	case history.NotReady:
		k.NotReady = append(k.NotReady, results.Unready{Node: e.Subject, At: at})
	case history.Ready:
		for i := range k.NotReady {
			if x := &k.NotReady[i]; x.Node == e.Subject && x.Back == nil {
				x.Back = &at
			}
		}
	}
}

// leaseOverlap returns how long the previous holder's process kept running after the lease was taken. A process that
// was started on that node later does not count, because it holds no lease.
func leaseOverlap(r *record, previous, taken history.Event) time.Duration {
	if previous.Detail == "" {
		return 0
	}
	holder := history.Instance{Program: previous.Subject, Host: previous.Detail}.String()
	ended := r.LoadEnd
	for _, e := range r.H.Events {
		holderExited := e.Kind == history.KubernetesKind && e.Step == history.Finished && e.Subject == holder
		if holderExited && e.At > previous.At {
			ended = min(ended, e.At)
		}
	}
	return max(0, ended-taken.At)
}
