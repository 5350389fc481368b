package numbers

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/results"
)

// A Delay is how late a watch stream received an event.
type Delay struct {
	Stream, Member string        // Member is "" where the event never came
	Acked          time.Duration // when the write was acknowledged to its client, since the epoch
	Late           time.Duration // from then until the stream had the event, or ended
}

// Delays returns the delay of each watch event whose write or lease revocation was acknowledged after the stream was
// first opened. Events are in the order received, followed by those that never arrived. It returns nil if the cluster
// was rebuilt, because reused revisions do not identify writes.
func (r *Reading) Delays() (all []Delay) {
	if len(r.H.Notices) == 0 || r.wasRebuilt() {
		return nil
	}
	acked := map[int64]time.Duration{}                                   // by revision
	leaseOf, revoked := map[string]int64{}, map[[2]int64]time.Duration{} // by key; by lease and the store's revision
	for _, o := range r.H.In(history.Load) {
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
	revoke := func(changes []history.Change) { // a revocation has no revision of its own unless it deleted keys
		for _, c := range changes {
			if at, so := revoked[[2]int64{leaseOf[c.Key], c.Revision}]; so && c.Deleted {
				acked[c.Revision] = at
			}
		}
	}
	revoke(r.H.Changes)
	for _, n := range r.H.Notices {
		revoke(n.Changes)
	}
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
				all = append(all, Delay{n.Stream, n.Member, at, max(0, n.At-at)})
			}
		}
		s.advance(n)
	}
	account := slices.DeleteFunc(slices.Clone(r.H.Changes), func(c history.Change) bool { return acked[c.Revision] == 0 })
	slices.SortFunc(account, byRevision)
	account = slices.CompactFunc(account, func(a, b history.Change) bool { return byRevision(a, b) == 0 }) // several members may have given theirs
	for _, name := range names {
		s := streams[name]
		from, _ := slices.BinarySearchFunc(account, s.next, func(c history.Change, next int64) int { return cmp.Compare(c.Revision, next) })
		for _, c := range account[from:] {
			if at := acked[c.Revision]; at >= s.opened && (c.Key == s.key || (s.prefix && strings.HasPrefix(c.Key, s.key))) {
				all = append(all, Delay{Stream: name, Acked: at, Late: max(0, s.end-at)})
			}
		}
	}
	return all
}

func byRevision(a, b history.Change) int {
	return cmp.Or(cmp.Compare(a.Revision, b.Revision), strings.Compare(a.Key, b.Key))
}

// streamProgress tracks how far a watch stream has got.
type streamProgress struct {
	key         string
	prefix      bool
	opened, end time.Duration
	next        int64 // the first revision that it lacks; 0 where none was named yet
}

func (s *streamProgress) advance(n *history.Notice) {
	s.end = n.At
	switch n.Kind {
	case history.WatchOpened:
		s.key, s.prefix, s.next = n.Key, n.Prefix, max(s.next, n.From)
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
func (r *Reading) waitedOn(d Delay) string {
	member, until, waited := d.Member, d.Acked+d.Late, map[string]time.Duration{}
	for _, n := range slices.Backward(r.H.Notices) {
		if n.Stream != d.Stream || n.Kind != history.WatchOpened || n.Member == "" || n.At >= until {
			continue
		}
		if waited[n.Member] += max(0, until-max(n.At, d.Acked)); waited[n.Member] > waited[member] {
			member = n.Member
		}
		until = n.At
	}
	return member
}

// watchDelays returns the statistics of watch delays, or nil if no stream expected an event.
func (r *Reading) watchDelays() *results.Watching {
	all := r.Delays()
	if len(all) == 0 {
		return nil
	}
	w := &results.Watching{}
	var by [3][]time.Duration
	streams := map[string]bool{}
	worst := all[0]
	latest := time.Duration(0) // of those that came
	for _, d := range all {
		if d.Member != "" {
			latest = max(latest, d.Late)
		}
	}
	for _, d := range all {
		p := r.phaseOf(d.Acked, d.Acked+d.Late)
		streams[d.Stream] = true
		if d.Late > worst.Late {
			worst = d
		}
		if d.Member == "" { // a missing event must not improve any quantile
			w.Missing++
			d.Late = max(d.Late, latest)
		}
		by[p] = append(by[p], d.Late)
	}
	w.Streams = len(streams)
	if worst.Member != "" {
		worst.Member = r.waitedOn(worst)
	}
	w.Worst = results.LateStream{Stream: worst.Stream, Member: worst.Member, Late: Millis(worst.Late), At: r.Since(worst.Acked)}
	w.Late = results.ByPhase[*results.Quantiles]{
		All: quantiles(slices.Concat(by[:]...), Millis), Before: quantiles(by[Before], Millis), During: quantiles(by[During], Millis), After: quantiles(by[After], Millis),
	}
	return w
}
