package numbers

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/outage"
	"github.com/reckon-bench/reckon/reckon/stats"
	"github.com/reckon-bench/reckon/results"
)

// kubernetes returns what a control plane felt since the load began; nil where there was none, or no load.
func (r *Reading) kubernetes() *results.Kubernetes {
	k := &results.Kubernetes{
		Restarts: []results.Restart{}, Leases: []results.Tenure{}, NotReady: []results.Unready{}, Evicted: []string{},
	}
	var took [3][]time.Duration
	there := false
	last := map[string]history.Event{} // by component: when its lease was last taken
	for _, e := range byTime(r.H.Events) {
		if e.Kind != history.Felt {
			continue
		}
		there = true
		before := e.At < r.load0
		switch {
		case e.Step == history.Taken:
			t := results.Tenure{
				Component: e.Subject, Node: e.Detail, At: r.Since(e.At),
				Vacant: Millis(e.Vacant()), Overlap: Millis(r.overlap(last[e.Subject], e)),
			}
			if last[e.Subject] = e; !before {
				k.Leases = append(k.Leases, t)
			}
		case before:
		case e.Step == history.Rolled:
			in := r.phaseOf(e.At-e.Took(), e.At)
			took[in] = append(took[in], e.Took())
		case e.Step == history.GaveUp && e.Took() > 0:
			k.Unfinished = Millis(e.Took())
		case e.Step == history.GaveUp:
			k.Unwell = e.Detail
		case e.Step == history.Evicted:
			k.Evicted = append(k.Evicted, e.Subject)
		default:
			r.feels(k, e)
		}
	}
	if !there || !r.Loaded {
		return nil
	}
	k.Accepted = r.accepted(func(due time.Duration) bool { return r.phaseOf(due, due) == During })
	k.Scarce = r.scarce()
	k.Rollouts = results.PassTimes{
		All:    passTime(slices.Concat(took[:]...)),
		Before: passTime(took[Before]), During: passTime(took[During]), After: passTime(took[After]),
	}
	return k
}

// accepted returns the share that was acknowledged of the writes that were due then; nil where none was due.
func (r *Reading) accepted(then func(due time.Duration) bool) *float64 {
	due, acked := 0, 0
	for _, o := range r.H.Rows() {
		if o.Stage == history.Load && o.Kind == history.Write && then(o.Due) {
			if due++; o.Outcome == history.OK {
				acked++
			}
		}
	}
	if due == 0 {
		return nil
	}
	return new(stats.Round(float64(acked)/float64(due), 6))
}

// hardlyAny is one in how many writes may be acknowledged in an outage, at its edges, of which one says "none".
const hardlyAny = 10

// scarce returns when some writes were acknowledged, but too few.
func (r *Reading) scarce() *results.Scarce {
	some := slices.DeleteFunc(slices.Clone(r.service().All.Writes.Outages), func(o outage.Stretch) bool {
		return hardlyAny*o.Acked < o.Due
	})
	if len(some) == 0 {
		return nil
	}
	from, to := some[0].From, some[len(some)-1].To
	share := r.accepted(func(due time.Duration) bool { return from <= due && due < to }) // an outage begins with one
	return &results.Scarce{At: [2]float64{r.Since(from), r.Since(to)}, Accepted: *share}
}

// byTime returns the events in the order of time: some are recorded later than they happened.
func byTime(events []history.Event) []history.Event {
	all := slices.Clone(events)
	slices.SortStableFunc(all, func(a, b history.Event) int { return cmp.Compare(a.At, b.At) })
	return all
}

// feels takes in that a component or a node went, or came back.
func (r *Reading) feels(k *results.Kubernetes, e history.Event) {
	at := r.Since(e.At)
	component, node, _ := strings.Cut(e.Subject, " on ")
	switch e.Step {
	case history.Finished:
		if e.Felled() {
			return
		}
		k.Restarts = append(k.Restarts, results.Restart{Component: component, Node: node, At: at, How: e.Detail})
	case history.Started:
		for i := range k.Restarts {
			if x := &k.Restarts[i]; x.Component == component && x.Node == node && x.Back == nil {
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

// overlap returns for how long, after a lease was taken, the process was still there that had taken it before. One that
// was started on that node since is another, and holds nothing.
func (r *Reading) overlap(before, taken history.Event) time.Duration {
	if before.Detail == "" {
		return 0
	}
	holder, ended := before.Subject+" on "+before.Detail, r.LoadEnd
	for _, e := range r.H.Events {
		if e.Kind == history.Felt && e.Step == history.Finished && e.At > before.At && e.Subject == holder {
			ended = min(ended, e.At)
		}
	}
	return max(0, ended-taken.At)
}
