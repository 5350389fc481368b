package premise

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/history"
)

// maxOpDuration returns how long an operation may take: its timeout plus the lateness of a busy machine.
func (r *validator) maxOpDuration() time.Duration { return r.p.Options.OpTimeout + r.maxLateness() }

// allowedClockSkew returns how far a client program, which uses the wall clock, may seem to run ahead of the schedule.
// reckon's own clients share the schedule's clock.
func (r *validator) allowedClockSkew() time.Duration {
	if r.p.Options.ClientCmd != "" {
		return time.Second
	}
	return 0
}

// reportsRevisions reports whether the store has global revisions and the clients are reckon's own, which record them.
func (r *validator) reportsRevisions() bool {
	return r.p.Setting.Revisions == reckon.GlobalRevisions && r.p.Options.ClientCmd == ""
}

// checkTimes checks that each operation is called no earlier than it is due, returns within its timeout and stays
// within its phase. It also checks that the operation's fields are consistent.
func (r *validator) checkTimes() {
	end := func(name string) time.Duration {
		if at, ok := r.at[name]; ok {
			return at
		}
		return r.done
	}
	within := map[history.Stage][2]time.Duration{
		history.Preload: {r.at["preload"], r.loadStart},
		history.Load:    {r.loadStart, r.loadEnd + r.maxOpDuration()},
		history.Final:   {end("final"), end("collect")},
		history.Probing: {r.loadStart, r.probingEnd() + r.maxOpDuration()},
	}
	stores := false
	for _, o := range r.h.Each() {
		if stores = o.Store != 0; stores {
			break
		}
	}
	for _, o := range r.h.Each() {
		if why := extendedFieldError(o, stores, r.reportsRevisions()); why != "" {
			r.recordDefect(Times, "%s %s", o, why)
			continue
		}
		in := within[o.Stage]
		switch {
		case o.Return < o.Call:
			r.recordDefect(Times, "%s returned before it was called: %s", o.Client, o)
		case o.Call < o.Due-r.allowedClockSkew():
			r.recordDefect(Times, "%s called an operation before it was due, at %s: %s", o.Client, r.loadTime(o.Due), o)
		case o.Return-o.Call > r.maxOpDuration() || (o.Stage != history.Load && o.Call-o.Due > r.maxOpDuration()):
			r.recordDefect(Times, "an operation whose time-out is %v took %v: %s", r.p.Options.OpTimeout, o.Return-o.Due, o)
		case o.Due < in[0] || o.Return > in[1]:
			r.recordDefect(Times, "%s is an operation of the %s, from %s to %s, and was under way outside it", o, o.Stage, r.loadTime(in[0]), r.loadTime(in[1]))
		case (o.Outcome == history.OK && o.Error != "") || (o.Outcome != history.OK && o.Error == ""):
			r.recordDefect(Times, "%s is %s, with the error %q", o, o.Outcome, o.Error)
		case o.Delete && (o.Kind != history.Write || o.Value != ""):
			r.recordDefect(Times, "%s deletes its key, and has a value, or is no write", o)
		case o.Kind == history.Read && o.Outcome == history.Unknown:
			r.recordDefect(Times, "%s: a read that was not answered has failed", o)
		case o.Unobserved && (o.Kind != history.Read || o.Outcome != history.OK || r.p.Options.ClientCmd == ""):
			r.recordDefect(Times, "%s is marked as a read whose answer the client program does not report", o)
		case o.Member != "" && !r.mayUseMember(o, o.Member):
			r.recordDefect(Places, "%s was answered by %s, which is no member that %s uses", o, o.Member, o.Client)
		case o.Via != "" && !r.mayUseMember(o, o.Via):
			r.recordDefect(Places, "%s was sent through %s, which is no member that %s uses", o, o.Via, o.Client)
		case o.Outcome == history.OK && o.Member != "" && o.Via != o.Member:
			r.recordDefect(Places, "%s was sent through %q and answered by %q", o, o.Via, o.Member)
		case o.Outcome == history.OK && r.reportsRevisions() && isSingleKeyOp(o) && (o.Revision < reckon.FirstRevision || (o.Kind == history.Read && o.Version == 0)) && (o.Kind == history.Write || o.Value != ""):
			r.recordDefect(Times, "%s was answered without a revision or version, which the store reports", o)
		case o.Revision < 0 || o.Version < 0 || (o.Kind == history.Write && o.Version != 0):
			r.recordDefect(Times, "%s has revision %d and version %d", o, o.Revision, o.Version)
		case o.Outcome != history.OK && ((o.Kind == history.Read && o.Value != "") || o.Revision != 0 || o.Version != 0):
			r.recordDefect(Times, "%s was not answered, and has an answer", o)
		}
	}
}

// isSingleKeyOp reports whether the operation reads or puts one key.
func isSingleKeyOp(o *history.Op) bool { return o.Txn == nil && o.Verb == history.Data && !o.Delete }

// extendedFieldError returns what is wrong with the fields that single-key reads and writes do not need, or "". stores
// says that responses have the store's revision, which recordings of earlier releases lack. global says that this
// revision counts all changes.
func extendedFieldError(o *history.Op, stores, global bool) string {
	answered := o.Outcome == history.OK
	switch {
	case o.Stage != history.Load && (!isSingleKeyOp(o) || o.Serializable || o.Lease != 0 || o.Lock != ""):
		return "is no plain read or write, which is all that there is besides the load"
	case o.Verb != history.Data && (o.Txn != nil || (o.Key != "" && o.Verb != history.Grant) || o.Kind != history.Write || o.Revision != 0 || o.Lease == 0):
		return "is about a lease, and has more or less than one"
	case o.Txn != nil && (o.Key != "" || o.Value != "" || o.Version != 0 || (!answered && (o.Txn.Held || len(o.Txn.Answers) > 0)) || (o.Kind == history.Write) != o.Txn.Writes()):
		return "is a transaction, and has fields that belong to another operation"
	case o.Txn != nil && strayInTxn(o.Txn):
		return "is a transaction with a part that has fields of another kind of part"
	case o.Kind == history.Read && (o.Txn != nil || (o.Version == 0 && o.Value == "")) && o.Revision != 0:
		return "has the revision of a value, and read none"
	case o.Paused != 0 && o.Lock == "":
		return "stood still with a lock, and has none"
	case (o.Waited != 0 && o.Lock == "") || min(o.Waited, o.Queued) < 0 || o.Queued+o.Waited > o.Return-o.Call:
		return "waited for a lock that it did not ask for, or for longer than it took"
	case o.Lapsed < 0 || (o.Lapsed != 0 && o.Verb != history.Revoke):
		return "says that a session had lapsed, and revokes none"
	case o.TTL < 0 || (o.TTL != 0) != (o.Verb == history.Grant || (o.Verb == history.KeepAlive && answered)):
		return "has a time to live without a lease, or the other way round"
	case !global:
	case (o.Store != 0) != (stores && answered) || (o.Store < o.Revision && stores && answered):
		return "has no answer with the store's revision, or one that is too low"
	case (o.Created != 0) != (stores && answered && o.Kind == history.Read && o.Version != 0) || o.Created < 0 || o.Created > o.Revision:
		return "has a revision of creation that cannot be"
	}
	return ""
}

// strayInTxn reports whether a comparison or an action sets a field that does not apply to its kind.
func strayInTxn(t *history.Txn) bool {
	return slices.ContainsFunc(t.If, func(c history.Compare) bool {
		return (c.What == history.ValueOf && c.Number != 0) || (c.What != history.ValueOf && c.Value != "")
	}) || slices.ContainsFunc(slices.Concat(t.Then, t.Else), func(a history.Action) bool {
		puts := a.Do == history.Put || a.Do == history.Append
		return (!puts && (a.Value != "" || a.Lease != 0)) || (a.Do != history.Get && (a.Limit != 0 || a.At != 0 || a.Start != ""))
	})
}

// mayUseMember reports whether the operation's client may send it through the member. A final read uses the member on
// its own host, a probe uses any member, and other operations use the client's members.
func (r *validator) mayUseMember(o *history.Op, member string) bool {
	switch o.Stage {
	case history.Final:
		return member == o.Client && r.isMember(member)
	case history.Probing:
		return r.isMember(member)
	}
	return slices.Contains(r.p.Setting.Used(o.Client), member)
}

// checkProcesses checks that the operations of a process do not overlap and that the process ends at its first unknown
// outcome. Clients do not share process ids, so each id belongs to one client. In a simulated run, clients get ids in
// the order in which they need them.
func (r *validator) checkProcesses() {
	turns, doubtful := history.Turns{}, map[history.Process][]history.Op{}
	clients := len(r.p.Setting.Clients)
	for _, o := range r.h.Each() {
		if free := turns.Take(o); !free || o.Return < o.Call {
			doubtful[o.By()] = nil
		}
		of := slices.Index(r.p.Setting.Clients, o.Client)
		if r.p.Simulated || (o.Stage != history.Load && o.Stage != history.Preload) {
			of = -1
		}
		if o.Process < 0 || (of >= 0 && o.Process%clients != of) ||
			(o.Process >= history.ProbeProcess) != (o.Stage == history.Probing) {
			r.recordDefect(Process, "process %d is none of %s", o.Process, o.Client)
		}
	}
	if len(doubtful) == 0 {
		return
	}
	for _, o := range r.h.Each() {
		if ops, is := doubtful[o.By()]; is {
			doubtful[o.By()] = append(ops, *o)
		}
	}
	for _, p := range slices.SortedFunc(maps.Keys(doubtful), func(a, b history.Process) int {
		return cmp.Or(cmp.Compare(a.Client, b.Client), cmp.Compare(a.Number, b.Number))
	}) {
		ops := doubtful[p]
		slices.SortFunc(ops, func(a, b history.Op) int {
			return cmp.Or(cmp.Compare(a.Call, b.Call), cmp.Compare(a.Return, b.Return))
		})
		for i := 1; i < len(ops); i++ {
			switch last, o := &ops[i-1], &ops[i]; {
			case last.Outcome == history.Unknown:
				r.recordDefect(Process, "%s/%d goes on after an operation of unknown outcome: %s", p.Client, p.Number, o)
			case o.Call < last.Return:
				r.recordDefect(Process, "%s/%d does two things at once: %s and %s", p.Client, p.Number, last, o)
			}
		}
	}
}

// checkLapses checks that no client gave up a session before it had requested it.
func (r *validator) checkLapses() {
	asked := map[int64]time.Duration{}
	for _, o := range r.h.Each() {
		if at, known := asked[o.Lease]; o.Verb == history.Grant && (!known || o.Call < at) {
			asked[o.Lease] = o.Call
		}
	}
	for _, o := range r.h.Each() {
		if at, known := asked[o.Lease]; known && o.Lapsed > 0 && o.Call-o.Lapsed < at-time.Second {
			r.recordDefect(Times, "%s gave lease %x up %v before it asked for it", o.Client, o.Lease, at-o.Call+o.Lapsed)
		}
	}
}
