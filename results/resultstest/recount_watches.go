package resultstest

import (
	"slices"
	"strings"
	"time"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/results"
)

// lateness returns how late events of the phase came, sorted, in milliseconds: the write of an event is found by
// its value, which is unique, and that of a deletion, which has none, by its revision.
func (rc *recount) lateness(phase string) (ms []float64) {
	for _, e := range rc.h.Events {
		if e.Kind == history.Salvaged {
			return nil // revisions were given out twice
		}
	}
	written := map[string]time.Duration{}
	deleted := map[int64]time.Duration{}
	for i := range rc.h.Ops {
		o := &rc.h.Ops[i]
		if o.Stage != history.Load || o.Kind != history.Write || o.Outcome != history.OK || o.Revision == 0 {
			continue
		}
		deleted[o.Revision] = o.Return
		if o.Txn == nil {
			written[o.Key+"="+o.Value] = o.Return
			continue
		}
		for _, a := range o.Txn.Taken() {
			if a.Do == history.Put {
				written[a.Key+"="+a.Value] = o.Return
			}
		}
	}
	opened := map[string]time.Duration{}
	for _, n := range rc.h.Notices {
		if _, seen := opened[n.Stream]; !seen {
			opened[n.Stream] = n.At
		}
		for _, x := range n.Changes {
			at, ok := written[x.Key+"="+x.Value]
			if x.Deleted {
				if at, ok = deleted[x.Revision]; !ok {
					at, ok = rc.revocation(x)
				}
			}
			got := max(at, n.At)
			if ok && at >= opened[n.Stream] && rc.part(phase)(&history.Op{Due: at, Return: got}) {
				ms = append(ms, millis(got-at))
			}
		}
	}
	slices.Sort(ms)
	return ms
}

// revocation returns when the revocation was acknowledged that made the deletion.
func (rc *recount) revocation(x history.Change) (at time.Duration, found bool) {
	for _, o := range rc.load {
		its := func(put *history.Op) bool { return put.Key == x.Key && put.Lease == o.Lease }
		if o.Verb == history.Revoke && o.Outcome == history.OK && o.Store == x.Revision && slices.ContainsFunc(rc.load, its) {
			return o.Return, true
		}
	}
	return 0, false
}

// watchers recounts how late watch streams had their events.
func (rc *recount) watchers() {
	w := rc.s.Watch
	all := rc.lateness("all")
	if w == nil {
		rc.same("events that came late", 0, len(all))
		return
	}
	rc.same("events that came", w.Late.All.N-w.Missing, len(all))
	if w.Missing > 0 || len(all) == 0 {
		return // they are as late as their streams lasted
	}
	rc.is("the latest event", w.Worst.Late, all[len(all)-1])
	for name, q := range map[string]*results.Quantiles{"all": w.Late.All, "before": w.Late.Before, "during": w.Late.During, "after": w.Late.After} {
		ms := rc.lateness(name)
		rc.same("late "+name+" is there", q != nil, len(ms) > 0)
		if q == nil || len(ms) == 0 {
			continue
		}
		rc.same("late "+name+" n", q.N, len(ms))
		for p, got := range map[float64]float64{0.5: q.P50, 0.9: q.P90, 0.99: q.P99, 0.999: q.P999, 1: q.Max} {
			rc.is("late "+name, got, smallest(ms, p))
		}
	}
}

// noticed recounts what watch streams noticed of the only time that the cluster was made again, by the values of events
// and not by positions: a stream is unaware if it got a value that the store's account lacks and was never canceled,
// and has missed those of the account that are not above its last lost one and that it did not get.
func (rc *recount) noticed() {
	w := rc.s.Findings.Watchers
	var anew []int64
	for _, e := range rc.h.Events {
		if e.Kind == history.Salvaged {
			anew = append(anew, e.Salvaged())
		}
	}
	if w == nil || len(slices.Compact(anew)) != 1 {
		return
	}
	type event struct {
		key, value string
		revision   int64
	}
	kept := map[event]bool{}
	for _, x := range rc.h.Changes {
		kept[event{x.Key, x.Value, x.Revision}] = true
	}
	told := map[string]bool{}
	lost := map[string]int64{}
	keys := map[string]string{}
	for _, n := range rc.h.Notices {
		if n.Compacted > 0 {
			told[n.Stream] = true
		}
		if n.Kind == history.WatchOpened {
			keys[n.Stream] = n.Key
		}
		for _, x := range n.Changes {
			if !kept[event{x.Key, x.Value, x.Revision}] {
				lost[n.Stream] = x.Revision
			}
		}
	}
	unaware := 0
	missed := 0
	for stream, last := range lost {
		if told[stream] {
			continue
		}
		unaware++
		for e := range kept {
			if e.revision > anew[0] && e.revision <= last && strings.HasPrefix(e.key, keys[stream]) {
				missed++
			}
		}
	}
	// Streams that began between the snapshot and the loss may be unaware without any event, and those that begin
	// after it may ask for a revision of before.
	rc.same("no more streams were told than canceled", w.Told <= len(told), true)
	rc.same("streams that got lost events are unaware", w.Unaware >= unaware, true)
	if w.Unaware == unaware {
		rc.same("events that streams missed", w.Missed, missed)
	}
}

// sessions recounts those that ended although their client lived: at least all that the client gave up, and none
// that it revoked in time.
func (rc *recount) sessions() {
	l := rc.s.Findings.Leases
	granted := map[int64]bool{}
	lapsed := 0
	lasted := 0
	for _, o := range rc.h.Ops {
		granted[o.Lease] = granted[o.Lease] || o.Verb == history.Grant && o.Key != "" && o.Outcome == history.OK
	}
	for _, o := range rc.h.Ops {
		switch {
		case o.Verb != history.Revoke || !granted[o.Lease]:
		case o.Lapsed > 0:
			lapsed++
		case o.Outcome == history.OK:
			lasted++
		}
	}
	restored := slices.ContainsFunc(rc.h.Events, func(e history.Event) bool { return e.Kind == history.Salvaged })
	if l != nil && lapsed+lasted > 0 && !restored {
		rc.same("sessions that ended are between those that lapsed and all", lapsed <= l.N && l.N <= l.Of-lasted, true)
	}
}
