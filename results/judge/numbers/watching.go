package numbers

import (
	"cmp"
	"slices"
	"sort"
	"strings"
	"time"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/lib/human"
	"github.com/reckon-bench/reckon/results"
)

// A Delay is how late a watch stream received an event.
type Delay struct {
	Stream, Member string        // Member is "" if the event never arrived
	Acked          time.Duration // when the write was acknowledged to its client, since the epoch
	Late           time.Duration // from then until the stream had the event, or ended
}

// Delays returns the delay of each watch event whose write or lease revocation was acknowledged after the stream was
// first opened. Events are in the order received, followed by those that never arrived. It returns nil if the cluster
// was rebuilt, because reused revisions do not identify writes.
func (r *record) Delays() (all []Delay) {
	if len(r.H.Notices) == 0 || wasRebuilt(r.H) {
		return nil
	}
	acked := ackTimes(r.H)
	streams := map[string]*streamProgress{}
	var names []string
	for i := range r.H.Notices {
		n := &r.H.Notices[i]
		s := streams[n.Stream]
		if s == nil {
			s = &streamProgress{opened: n.At}
			streams[n.Stream] = s
			names = append(names, n.Stream)
		}
		for _, c := range n.Changes {
			if at, ok := acked[c.Revision]; ok && at >= s.opened {
				all = append(all, Delay{Stream: n.Stream, Member: n.Member, Acked: at, Late: max(0, n.At-at)})
			}
		}
		s.advance(n)
	}
	log := slices.DeleteFunc(slices.Clone(r.H.Changes), func(c history.Change) bool { return acked[c.Revision] == 0 })
	slices.SortFunc(log, byRevision)
	// Several members may have reported the same change.
	log = slices.CompactFunc(log, func(a, b history.Change) bool { return byRevision(a, b) == 0 })
	for _, name := range names {
		s := streams[name]
		firstMissed := sort.Search(len(log), func(i int) bool { return log[i].Revision >= s.next })
		for _, c := range log[firstMissed:] {
			if at := acked[c.Revision]; at >= s.opened && s.watches(c.Key) {
				all = append(all, Delay{Stream: name, Acked: at, Late: max(0, s.end-at)})
			}
		}
	}
	return all
}

// ackTimes returns, by revision, when the write or lease revocation of the load that made it was acknowledged.
func ackTimes(h *history.History) map[int64]time.Duration {
	acked := map[int64]time.Duration{}
	leaseOf := map[string]int64{}           // by key
	revoked := map[[2]int64]time.Duration{} // by lease and the store's revision
	for _, o := range h.In(history.Load) {
		switch {
		case o.Kind != history.Write:
		case o.Outcome == history.OK && o.Revision > 0:
			acked[o.Revision] = o.Return
		case o.Outcome == history.OK && o.Verb == history.Revoke:
			revoked[[2]int64{o.Lease, o.Store}] = o.Return
		}
		if o.Verb == history.Data && o.Lease != 0 {
			leaseOf[o.Key] = o.Lease
		}
	}
	addRevocations := func(changes []history.Change) { // a revocation has its own revision only if it deleted keys
		for _, c := range changes {
			if at, ok := revoked[[2]int64{leaseOf[c.Key], c.Revision}]; ok && c.Deleted {
				acked[c.Revision] = at
			}
		}
	}
	addRevocations(h.Changes)
	for _, n := range h.Notices {
		addRevocations(n.Changes)
	}
	return acked
}

func byRevision(a, b history.Change) int {
	return cmp.Or(cmp.Compare(a.Revision, b.Revision), strings.Compare(a.Key, b.Key))
}

// streamProgress tracks how far a watch stream has got.
type streamProgress struct {
	key         string
	prefix      bool
	opened, end time.Duration
	next        int64 // the first revision that it lacks; 0 if not yet known
}

func (s *streamProgress) watches(key string) bool {
	return key == s.key || (s.prefix && strings.HasPrefix(key, s.key))
}

func (s *streamProgress) advance(n *history.Notice) {
	s.end = n.At
	switch n.Kind {
	case history.WatchOpened:
		s.key = n.Key
		s.prefix = n.Prefix
		s.next = max(s.next, n.From)
	case history.WatchCreated:
		if s.next == 0 {
			s.next = n.Store + 1
		}
	case history.WatchCanceled:
		s.next = max(s.next, n.Compacted)
	case history.WatchProgress:
		s.next = max(s.next, n.Store+1)
	}
	for _, c := range n.Changes {
		s.next = max(s.next, c.Revision+1)
	}
}

// waitedOn returns the member on which the stream waited longest for the event. A stream that hangs is moved, so the
// member that delivers is often not the one that was late.
func waitedOn(h *history.History, d Delay) string {
	member := d.Member
	until := d.Acked + d.Late
	waited := map[string]time.Duration{}
	for _, n := range slices.Backward(h.Notices) {
		opens := n.Stream == d.Stream && n.Kind == history.WatchOpened && n.Member != ""
		if !opens || n.At >= until {
			continue
		}
		waited[n.Member] += max(0, until-max(n.At, d.Acked))
		if waited[n.Member] > waited[member] {
			member = n.Member
		}
		until = n.At
	}
	return member
}

// watchDelays returns the statistics of watch delays, or nil if no stream expected an event.
func watchDelays(r *record, window faultWindow) *results.Watching {
	all := r.Delays()
	if len(all) == 0 {
		return nil
	}
	w := &results.Watching{}
	var byPhase [3][]time.Duration
	streams := map[string]bool{}
	worst := all[0]
	maxDelivered := time.Duration(0) // the longest delay of an event that arrived
	for _, d := range all {
		if d.Member != "" {
			maxDelivered = max(maxDelivered, d.Late)
		}
	}
	for _, d := range all {
		p := window.phaseOf(d.Acked, d.Acked+d.Late)
		streams[d.Stream] = true
		if d.Late > worst.Late {
			worst = d
		}
		if d.Member == "" { // a missing event must not improve any quantile
			w.Missing++
			d.Late = max(d.Late, maxDelivered)
		}
		byPhase[p] = append(byPhase[p], d.Late)
	}
	w.Streams = len(streams)
	if worst.Member != "" {
		worst.Member = waitedOn(r.H, worst)
	}
	w.Worst = results.LateStream{
		Stream: worst.Stream, Member: worst.Member, Late: human.Millis(worst.Late), At: r.Since(worst.Acked),
	}
	w.Late = results.ByPhase[*results.Quantiles]{
		All:    quantiles(slices.Concat(byPhase[:]...), human.Millis),
		Before: quantiles(byPhase[Before], human.Millis),
		During: quantiles(byPhase[During], human.Millis),
		After:  quantiles(byPhase[After], human.Millis),
	}
	return w
}
