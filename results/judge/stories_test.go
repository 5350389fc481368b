package judge

import (
	"cmp"
	"path"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/reckon-bench/reckon/reckon/check"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/results/judge/validity"
)

// A story is a lie that many operations agree on. It returns false where the record has nothing that it
// could be about.
type story struct {
	name string
	want string // the validity check that it violates, the check that finds it, or "NAME is unknown"
	tell func(h *history.History) bool
}

var stories = []story{
	{"a dead member answers", string(validity.Answers), func(h *history.History) bool { return answersWhile(h, history.Dead) }},
	{"a paused member answers", string(validity.Answers), func(h *history.History) bool { return answersWhile(h, history.Paused) }},
	{"a member answers just before it is let go", string(validity.Answers), answersAtLast},
	{"a member answers that reaches no majority", string(validity.Answers), answersAlone},
	{"answers come sooner than a majority can consent", string(validity.Answers), func(h *history.History) bool {
		return each(h, func(o *history.Op) bool { o.Return = min(o.Return, o.Call+60*time.Millisecond); return true })
	}},
	{"answers come sooner than the links allow", string(validity.Answers), func(h *history.History) bool {
		return each(h, func(o *history.Op) bool { o.Return = o.Call + 21*time.Millisecond; return true })
	}},
	{"the store answers while nobody leads", string(validity.Answers), func(h *history.History) bool {
		return each(h, func(o *history.Op) bool {
			from, to := vacancy(h)
			if o.Call <= from || o.Call > to || o.Serializable || o.Verb != history.Data {
				return false
			}
			o.Return = o.Call + 41*time.Millisecond
			return true
		})
	}},
	{"a client's clock is ahead", string(validity.Clocks), func(h *history.History) bool {
		return each(h, func(o *history.Op) bool {
			if o.Process%2 == 1 {
				o.Due = o.Due + time.Second
				o.Call = o.Call + time.Second
				o.Return = o.Return + time.Second
			}
			return true
		})
	}},
	{"one of two clients' clocks is slightly ahead", "revisions is unknown", func(h *history.History) (done bool) {
		for i := range h.Ops {
			if o := &h.Ops[i]; o.Client == "c2" {
				o.Call = o.Call + 150*time.Millisecond
				o.Return = o.Return + 150*time.Millisecond
				done = true
			}
		}
		return done
	}},
	{"an expired lease's key stays", "lease", unrenewed},
	{"a client that waits for a lock writes as its holder", "lock", heldTwice},
	{"a client writes that never asked for its lock", "lock", func(h *history.History) bool {
		return each(h, func(o *history.Op) bool {
			if o.Lock == "" || o.Txn != nil {
				return false
			}
			o.Lock += "0"
			return true
		})
	}},
	{"a lock's key goes within its time to live", "lock", lostAtOnce},
	{"one member has another hash", "replicas", func(h *history.History) bool {
		edit(h, history.Hash, func(_ int, e *history.Event) bool {
			if e.Subject == "n2" {
				e.Data["hash"] = float64(uint32(e.Data["hash"]) ^ 1)
			}
			return true
		})
		return true
	}},
	{"a term has two leaders", string(validity.Leaders), func(h *history.History) (done bool) {
		var first history.Event
		edit(h, history.Leads, func(n int, e *history.Event) bool {
			if n == 0 {
				first = *e
			} else if e.Subject != "" && e.Subject != first.Subject {
				e.Data["term"] = first.Data["term"]
				done = true
			}
			return true
		})
		return done
	}},
	{"another member is held than planned", string(validity.Effects), func(h *history.History) (done bool) {
		other := map[string]string{"n1": "n2", "n2": "n3", "n3": "n1"}
		for _, k := range []history.EventKind{history.Held, history.Released, history.Verified, history.Served} {
			edit(h, k, func(_ int, e *history.Event) bool {
				e.Subject = cmp.Or(other[e.Subject], e.Subject)
				done = done || k == history.Held
				return true
			})
		}
		return done
	}},
	{"a fault is lifted early, and recorded as healed in time", string(validity.Effects), func(h *history.History) bool {
		at(h, history.Released, -300*time.Millisecond)
		at(h, history.Restored, -300*time.Millisecond)
		return true
	}},
	{"a fault is missed that the plan does not have", string(validity.Places), func(h *history.History) bool {
		h.Events = append(h.Events, history.NewMissed(99, "leader", "no leader").When(h.Events[0].At))
		return true
	}},
	{"a fault stops, and the final reads are missing", string(validity.Final), func(h *history.History) bool {
		h.Events = append(h.Events, history.NewStopped(0, "leader", "n1 does not serve").When(h.Events[0].At))
		h.Ops = slices.DeleteFunc(h.Ops, func(o history.Op) bool { return o.Stage == history.Final && o.Client == "n2" })
		return true
	}},
	{"streams get events before they are written", string(validity.Clocks), func(h *history.History) (done bool) {
		last := map[string]time.Duration{}
		for i := range h.Notices {
			n := &h.Notices[i]
			if n.Kind == history.WatchEvents {
				n.At = last[n.Stream]
				done = true
			}
			last[n.Stream] = n.At
		}
		return done
	}},
	{"a stream is spared events that nobody compacted", string(validity.Watches), spared},
	{"streams end before their last events", "watch is unknown", cutShort},
	{"a leader has a lower term than the one before", string(validity.Leaders), func(h *history.History) (done bool) {
		last := 0.
		edit(h, history.Leads, func(_ int, e *history.Event) bool {
			if e.Subject != "" && last > 1 && !done {
				e.Data["term"] = last - 1
				done = true
			}
			last = e.Data["term"]
			return true
		})
		return done
	}},
	{"a path was never cut", string(validity.Traffic), uncut},
	{"an acknowledged append vanishes", "cycles", vanished},
	{"a live lease is not found", "lease", notFound},
	{"a member goes back", "revisions", goesBack},
	{"a killed member is the same process afterwards", string(validity.Observed), neverKilled},
}

// killedBy reports whether a member had been killed by then.
func killedBy(h *history.History, at time.Duration) bool {
	return slices.ContainsFunc(h.Events, func(e history.Event) bool { return e.State == history.Dead && e.At <= at })
}

// notFound has the fourth of five keep-alives of a lease be answered that there is no such lease.
func notFound(h *history.History) bool {
	renewed := map[int64][]*history.Op{}
	for i := range h.Ops {
		if o := &h.Ops[i]; o.Verb == history.KeepAlive && o.Outcome == history.OK {
			renewed[o.Lease] = append(renewed[o.Lease], o)
			if all := renewed[o.Lease]; len(all) == 5 {
				o = all[3]
				o.Outcome = history.Unknown
				o.Error = "through " + o.Via + ": etcdserver: requested lease not found"
				o.Process = 1_000_000
				o.Member = ""
				o.TTL = 0
				o.Store = 0
				return true
			}
		}
	}
	return false
}

// goesBack has a serializable read be called only after its member had answered a newer revision.
func goesBack(h *history.History) bool {
	return each(h, func(o *history.Op) bool {
		if !o.Serializable {
			return false
		}
		i := slices.IndexFunc(h.Ops, func(w history.Op) bool {
			return w.Client == o.Client && w.Member == o.Member && w.Verb == history.Data && w.Store > o.Store
		})
		if i < 0 || killedBy(h, h.Ops[i].Return+time.Second) {
			return false
		}
		by := h.Ops[i].Return + 1 - o.Call
		o.Process = 1_000_000 + o.Process
		o.Call = o.Call + by
		o.Return = o.Return + by
		return true
	})
}

// neverKilled has a member that was killed say in two samples before and two after that it started at one time.
func neverKilled(h *history.History) bool {
	i := slices.IndexFunc(h.Events, func(e history.Event) bool { return e.State == history.Dead })
	if i < 0 {
		return false
	}
	held := h.Events[i]
	samples := map[bool]int{}
	var all []map[string]float64
	for _, e := range h.Events {
		if e.Kind == history.Metrics && e.Subject == held.Subject {
			all = append(all, e.Data)
			samples[e.At < held.At]++
		}
	}
	if samples[true] < 2 || samples[false] < 2 {
		return false
	}
	for _, sample := range all {
		sample["process_start_time_seconds"] = 1798226063.6
	}
	return true
}

// each does something to all acknowledged operations of the load, and reports whether it was done to any.
func each(h *history.History, do func(o *history.Op) bool) (done bool) {
	for i := range h.Ops {
		if o := &h.Ops[i]; o.Stage == history.Load && o.Outcome == history.OK {
			done = do(o) || done
		}
	}
	return done
}

// answersWhile has a member answer that was held in the state.
func answersWhile(h *history.History, s history.State) bool {
	return each(h, func(o *history.Op) (done bool) {
		for _, e := range h.Events {
			if e.Kind == history.Held && e.State == s && o.Call > e.At && o.Call < e.At+300*time.Millisecond && lasts(h, e) {
				o.Return = o.Call + 100*time.Millisecond
				o.Member = e.Subject
				o.Via = e.Subject
				done = true
			}
		}
		return done
	})
}

// answersAtLast has a member answer in the last 400 ms for which it was held.
func answersAtLast(h *history.History) bool {
	return each(h, func(o *history.Op) (done bool) {
		for _, e := range h.Events {
			before := e.At - o.Call
			if e.Kind == history.Released && before < 400*time.Millisecond && before > 150*time.Millisecond {
				o.Return = o.Call + 100*time.Millisecond
				o.Member = e.Subject
				o.Via = e.Subject
				done = true
			}
		}
		return done
	})
}

// answersAlone has a member answer that its client reaches, while its paths to or from both other members are cut.
func answersAlone(h *history.History) bool {
	for _, e := range h.Events {
		cut := map[string]bool{}
		for _, l := range e.Overlay {
			cut[l.From+l.To] = l.Cut && e.Kind == history.Degraded
		}
		for m, x := range map[string][2]string{"n1": {"n2", "n3"}, "n2": {"n1", "n3"}, "n3": {"n1", "n2"}} {
			if alone := cut[m+x[0]] && cut[m+x[1]] || cut[x[0]+m] && cut[x[1]+m]; !alone || cut["c1"+m] || cut[m+"c1"] {
				continue
			}
			return each(h, func(o *history.Op) bool {
				if o.Call < e.At || o.Return > e.At+2500*time.Millisecond {
					return false
				}
				o.Member = m
				o.Via = m
				return true
			})
		}
	}
	return false
}

// lasts reports whether the member was held for so long that nothing else explains an answer.
func lasts(h *history.History, held history.Event) bool {
	return !slices.ContainsFunc(h.Events, func(e history.Event) bool {
		return e.Kind == history.Released && e.Subject == held.Subject && e.At > held.At && e.At < held.At+1450*time.Millisecond
	})
}

// vacancy returns when a leader was killed, and until when, for certain, no other led.
func vacancy(h *history.History) (from, to time.Duration) {
	for i, e := range h.Events {
		if e.Kind != history.Held || e.State != history.Dead {
			continue
		}
		next := slices.IndexFunc(h.Events[i:], func(e history.Event) bool { return e.Kind == history.Leads && e.Subject != "" })
		was := slices.IndexFunc(h.Events[:i], func(x history.Event) bool { return x.Kind == history.Leads && x.Subject == e.Subject })
		if next >= 0 && was >= 0 && h.Events[i+next].At-e.At > 1400*time.Millisecond {
			return e.At, h.Events[i+next].At - 1150*time.Millisecond
		}
	}
	return 0, 0
}

// heldTwice has a write without a fence be that of a client whose key waits behind an older one.
func heldTwice(h *history.History) bool {
	waiting := map[string][]string{} // by lock
	keys := map[int64][]string{}     // by revision: who waited for the lock of the write
	locked := map[int64]*history.Op{}
	for i := range h.Ops {
		if o := &h.Ops[i]; o.Lock != "" && o.Txn == nil && o.Outcome == history.OK {
			locked[o.Revision] = o
		}
	}
	for _, c := range h.Changes {
		lock, _, _ := strings.Cut(strings.TrimPrefix(c.Key, history.LockPrefix), "/")
		switch o := locked[c.Revision]; {
		case o != nil:
			lock, _, _ := strings.Cut(strings.TrimPrefix(o.Lock, history.LockPrefix), "/")
			keys[c.Revision] = slices.Clone(waiting[lock])
		case !strings.HasPrefix(c.Key, history.LockPrefix):
		case c.Deleted:
			waiting[lock] = slices.DeleteFunc(waiting[lock], func(key string) bool { return key == c.Key })
		case c.Version == 1:
			waiting[lock] = append(waiting[lock], c.Key)
		}
	}
	for revision, o := range locked {
		if all := keys[revision]; len(all) > 1 && all[0] == o.Lock {
			o.Lock = all[1]
			return true
		}
	}
	return false
}

// lostAtOnce has a write without a fence, which took no longer than its lease lasts, be under a key that had gone.
func lostAtOnce(h *history.History) bool {
	return each(h, func(o *history.Op) bool {
		if o.Lock == "" || o.Txn != nil || o.Return-o.Call >= check.LockTTL*time.Second {
			return false
		}
		i := slices.IndexFunc(h.Changes, func(c history.Change) bool {
			return c.Deleted && c.Revision < o.Revision && path.Dir(c.Key) == path.Dir(o.Lock)
		})
		if i >= 0 {
			o.Lock = h.Changes[i].Key
		}
		return i >= 0
	})
}

// spared has a store that nobody compacts tell a stream that its first events are compacted; it goes on after them.
func spared(h *history.History) bool {
	i := slices.IndexFunc(h.Notices, func(n history.Notice) bool { return n.Kind == history.WatchEvents })
	if i < 0 || slices.ContainsFunc(h.Events, func(e history.Event) bool { return e.Kind == history.Compacted }) {
		return false
	}
	n := h.Notices[i]
	again := h.Notices[slices.IndexFunc(h.Notices, func(x history.Notice) bool { return x.Stream == n.Stream })]
	again.At = n.At
	again.From = n.Changes[len(n.Changes)-1].Revision + 1
	of := history.Notice{Stream: n.Stream, At: n.At, Member: n.Member}
	canceled := of
	lost := of
	created := of
	canceled.Kind = history.WatchCanceled
	canceled.Compacted = again.From
	lost.Kind = history.WatchLost
	lost.Error = "canceled by the store"
	created.Kind = history.WatchCreated
	created.Store = n.Store
	h.Notices = slices.Replace(h.Notices, i, i+1, canceled, lost, again, created)
	return true
}

// cutShort has streams get nothing after the middle of the load, but a report that they have all up to there.
func cutShort(h *history.History) (done bool) {
	from, _ := h.PhaseStart("load")
	to, _ := h.PhaseStart("drain")
	var kept []history.Notice
	ended := map[string]bool{}
	for _, n := range h.Notices {
		if ended[n.Stream] {
			continue
		}
		kept = append(kept, n)
		if n.Kind == history.WatchEvents && n.At > (from+to)/2 && n.At < to-time.Second {
			ended[n.Stream] = true
			done = true
			last := n.Changes[len(n.Changes)-1].Revision
			kept = append(kept,
				history.Notice{Stream: n.Stream, At: to, Kind: history.WatchProgress, Member: n.Member, Store: last},
				history.Notice{Stream: n.Stream, At: to, Kind: history.WatchClosed})
		}
	}
	h.Notices = kept
	return done
}

// uncut has the links count on another path what they counted as cut on one.
func uncut(h *history.History) bool {
	var cut []int
	for i, e := range h.Events {
		if e.Kind == history.Path && e.Data["cut"] > 0 {
			cut = append(cut, i)
		}
	}
	if len(cut) < 2 {
		return false
	}
	one := h.Events[cut[0]].Data
	other := h.Events[cut[1]].Data
	other["cut"], other["packets"], one["packets"], one["cut"] = other["cut"]+one["cut"], other["packets"]+one["cut"], one["packets"]-one["cut"], 0
	return true
}

// unrenewed has the longest lease that expired never have been renewed.
func unrenewed(h *history.History) bool {
	renewed := map[int64][]*history.Op{}
	revoked := map[int64]bool{}
	for i := range h.Ops {
		switch o := &h.Ops[i]; {
		case o.Verb == history.Revoke:
			revoked[o.Lease] = true
		case o.Verb == history.KeepAlive && o.Outcome == history.OK:
			renewed[o.Lease] = append(renewed[o.Lease], o)
		}
	}
	var longest []*history.Op
	for lease, all := range renewed {
		if !revoked[lease] && len(all) > len(longest) {
			longest = all
		}
	}
	if len(longest) < 6 {
		return false
	}
	for _, o := range longest {
		o.Outcome = history.Failed
		o.Error = "through " + o.Via + ": refused"
		o.TTL = 0
		o.Store = 0
	}
	return true
}

// vanished takes an element out of every list that was read.
func vanished(h *history.History) bool {
	var element string
	for _, o := range h.Ops {
		if o.Txn == nil || o.Outcome != history.OK || !o.Txn.Held {
			continue
		}
		for _, a := range o.Txn.Then {
			if a.Do == history.Append && element == "" && readLater(h, a.Key, a.Value, o.Return) {
				element = a.Value
			}
		}
	}
	if element == "" {
		return false
	}
	for i := range h.Ops {
		if t := h.Ops[i].Txn; t != nil {
			for _, a := range t.Answers {
				for k := range a.Keys {
					a.Keys[k].Value = strings.Join(slices.DeleteFunc(strings.Fields(a.Keys[k].Value), func(v string) bool { return v == element }), " ")
				}
			}
		}
	}
	return true
}

func readLater(h *history.History, key, value string, after time.Duration) bool {
	return slices.ContainsFunc(h.Ops, func(o history.Op) bool {
		return o.Txn != nil && o.Call > after && slices.ContainsFunc(o.Txn.Answers, func(a history.Answer) bool {
			return len(a.Keys) == 1 && a.Keys[0].Key == key && slices.Contains(strings.Fields(a.Keys[0].Value), value)
		})
	})
}

// storyLies are the stories that can be told about the history.
func storyLies(h *history.History) (all []lie) {
	for _, s := range stories {
		all = append(all, lie{"run", "(" + s.name + ")", "", func(h *history.History) bool {
			s.tell(h)
			return true
		}})
	}
	return all
}

// TestStories: each story is found by what is there to find it, wherever it can be told.
func TestStories(t *testing.T) {
	told := map[string]int{}
	for _, s := range withSimulated(t) {
		for _, story := range stories {
			h := s.history(t)
			if !story.tell(h) {
				continue
			}
			adapt(h)
			told[story.name]++
			found := slices.ContainsFunc(validity.Violated(s.p, h), func(d validity.Defect) bool { return string(d.Check) == story.want })
			for _, c := range s.p.Checks() {
				name, undecided := strings.CutSuffix(story.want, " is unknown")
				if c.Name[strings.LastIndexByte(c.Name, ' ')+1:] == name {
					v := runRecovering(t.Context(), c, h).Verdict
					found = found || v == check.Invalid && !undecided || v == check.Unknown && undecided
				}
			}
			if !found {
				t.Errorf("%s: %s: %s does not find it", s.name, story.name, story.want)
			}
		}
	}
	for _, story := range stories {
		if told[story.name] == 0 {
			t.Errorf("no recorded run is fit for %q", story.name)
		}
	}
}
