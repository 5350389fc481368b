package premise

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/history"
)

// overdue is how long after its time-out an operation may return: as long as its driver waits for
// it, and as a busy machine is late.
func (r *reading) overdue() time.Duration { return r.p.Options.OpTimeout + r.late() }

// external is by how much the clock of a client program may seem to run ahead of the schedule; it
// counts by the wall clock. reckon's own clients and the schedule share one clock.
func (r *reading) external() time.Duration {
	if r.p.Options.ClientCmd != "" {
		return time.Second
	}
	return 0
}

// reports: the store reports its revisions, and reckon's own clients hand them on.
func (r *reading) reports() bool {
	return r.p.Setting.Revisions == reckon.GlobalRevisions && r.p.Options.ClientCmd == ""
}

// times: an operation is called when it is due, not before, and returns after that, within its
// time-out; all of it happens in the phase that it belongs to.
func (r *reading) times() {
	end := func(name string) time.Duration {
		if at, ok := r.at[name]; ok {
			return at
		}
		return r.done
	}
	within := map[history.Stage][2]time.Duration{
		history.Preload: {r.at["preload"], r.load0},
		history.Load:    {r.load0, r.loadEnd + r.overdue()},
		history.Final:   {end("final"), end("collect")},
		history.Probing: {r.load0, r.asked() + r.overdue()},
	}
	stores := false
	for _, o := range r.h.Each() {
		if stores = o.Store != 0; stores {
			break
		}
	}
	for _, o := range r.h.Each() {
		if why := extended(o, stores, r.reports()); why != "" {
			r.broken(Times, "%s %s", o, why)
			continue
		}
		in := within[o.Stage]
		switch {
		case o.Return < o.Call:
			r.broken(Times, "%s returned before it was called: %s", o.Client, o)
		case o.Call < o.Due-r.external():
			r.broken(Times, "%s called an operation before it was due, at %s: %s", o.Client, r.since(o.Due), o)
		case o.Return-o.Call > r.overdue() || o.Stage != history.Load && o.Call-o.Due > r.overdue():
			r.broken(Times, "an operation whose time-out is %v took %v: %s", r.p.Options.OpTimeout, o.Return-o.Due, o)
		case o.Due < in[0] || o.Return > in[1]:
			r.broken(Times, "%s is an operation of the %s, from %s to %s, and was under way outside it", o, o.Stage, r.since(in[0]), r.since(in[1]))
		case o.Outcome == history.OK && o.Error != "" || o.Outcome != history.OK && o.Error == "":
			r.broken(Times, "%s is %s, with the error %q", o, o.Outcome, o.Error)
		case o.Delete && (o.Kind != history.Write || o.Value != ""):
			r.broken(Times, "%s deletes its key, and has a value, or is no write", o)
		case o.Kind == history.Read && o.Outcome == history.Unknown:
			r.broken(Times, "%s: a read that was not answered has failed", o)
		case o.Unobserved && (o.Kind != history.Read || o.Outcome != history.OK || r.p.Options.ClientCmd == ""):
			r.broken(Times, "%s is marked as a read whose answer the client program does not report", o)
		case o.Member != "" && !r.used(o, o.Member):
			r.broken(Places, "%s was answered by %s, which is no member that %s uses", o, o.Member, o.Client)
		case o.Via != "" && !r.used(o, o.Via):
			r.broken(Places, "%s was sent through %s, which is no member that %s uses", o, o.Via, o.Client)
		case o.Outcome == history.OK && o.Member != "" && o.Via != o.Member:
			r.broken(Places, "%s was sent through %q and answered by %q", o, o.Via, o.Member)
		case o.Outcome == history.OK && r.reports() && single(o) && (o.Revision < reckon.FirstRevision || o.Kind == history.Read && o.Version == 0) && (o.Kind == history.Write || o.Value != ""):
			r.broken(Times, "%s was answered without a revision or version, which the store reports", o)
		case o.Revision < 0 || o.Version < 0 || o.Kind == history.Write && o.Version != 0:
			r.broken(Times, "%s has revision %d and version %d", o, o.Revision, o.Version)
		case o.Outcome != history.OK && (o.Kind == history.Read && o.Value != "" || o.Revision != 0 || o.Version != 0):
			r.broken(Times, "%s was not answered, and has an answer", o)
		}
	}
}

// single reports whether the operation reads or puts one key.
func single(o *history.Op) bool { return o.Txn == nil && o.Verb == history.Data && !o.Delete }

// extended returns what is wrong with the fields that reads and writes of single keys do not need.
// stores says that answers have the store's revision, which recordings of earlier releases lack;
// global, that it counts all changes.
func extended(o *history.Op, stores, global bool) string {
	answered := o.Outcome == history.OK
	switch {
	case o.Stage != history.Load && (!single(o) || o.Serializable || o.Lease != 0 || o.Lock != ""):
		return "is no plain read or write, which is all that there is besides the load"
	case o.Verb != history.Data && (o.Txn != nil || o.Key != "" && o.Verb != history.Grant || o.Kind != history.Write || o.Revision != 0 || o.Lease == 0):
		return "is about a lease, and has more or less than one"
	case o.Txn != nil && (o.Key != "" || o.Value != "" || o.Version != 0 || !answered && (o.Txn.Held || len(o.Txn.Answers) > 0) || (o.Kind == history.Write) != o.Txn.Writes()):
		return "is a transaction, and has fields that belong to another operation"
	case o.Txn != nil && strayInTxn(o.Txn):
		return "is a transaction with a part that has fields of another kind of part"
	case o.Kind == history.Read && (o.Txn != nil || o.Version == 0 && o.Value == "") && o.Revision != 0:
		return "has the revision of a value, and read none"
	case o.Paused != 0 && o.Lock == "":
		return "stood still with a lock, and has none"
	case o.Waited != 0 && o.Lock == "" || min(o.Waited, o.Queued) < 0 || o.Queued+o.Waited > o.Return-o.Call:
		return "waited for a lock that it did not ask for, or for longer than it took"
	case o.Lapsed < 0 || o.Lapsed != 0 && o.Verb != history.Revoke:
		return "says that a session had lapsed, and revokes none"
	case o.TTL < 0 || (o.TTL != 0) != (o.Verb == history.Grant || o.Verb == history.KeepAlive && answered):
		return "has a time to live without a lease, or the other way round"
	case !global:
	case (o.Store != 0) != (stores && answered) || o.Store < o.Revision && stores && answered:
		return "has no answer with the store's revision, or one that is too low"
	case (o.Created != 0) != (stores && answered && o.Kind == history.Read && o.Version != 0) || o.Created < 0 || o.Created > o.Revision:
		return "has a revision of creation that cannot be"
	}
	return ""
}

// strayInTxn reports whether a comparison or an action has what means nothing in one of its kind.
func strayInTxn(t *history.Txn) bool {
	return slices.ContainsFunc(t.If, func(c history.Compare) bool {
		return c.What == history.ValueOf && c.Number != 0 || c.What != history.ValueOf && c.Value != ""
	}) || slices.ContainsFunc(slices.Concat(t.Then, t.Else), func(a history.Action) bool {
		puts := a.Do == history.Put || a.Do == history.Append
		return !puts && (a.Value != "" || a.Lease != 0) || a.Do != history.Get && (a.Limit != 0 || a.At != 0 || a.Start != "")
	})
}

// used reports whether the operation's client may send it through the member: a final read through
// the member of its own host, a probe through any, others through those that the client uses.
func (r *reading) used(o *history.Op, member string) bool {
	switch o.Stage {
	case history.Final:
		return member == o.Client && r.member(member)
	case history.Probing:
		return r.member(member)
	}
	return slices.Contains(r.p.Setting.Used(o.Client), member)
}

// processes: the operations of one process do not overlap, and it ends with its first unknown. The
// clients of a run do not share process ids, so that a process belongs to one of them; those of a simulated run
// get theirs in the order in which they need them.
func (r *reading) processes() {
	turns, doubtful := history.Turns{}, map[history.Process][]history.Op{}
	clients := len(r.p.Setting.Clients)
	for _, o := range r.h.Each() {
		if free := turns.Take(o); !free || o.Return < o.Call {
			doubtful[o.By()] = nil
		}
		of := slices.Index(r.p.Setting.Clients, o.Client)
		if r.p.Simulated || o.Stage != history.Load && o.Stage != history.Preload {
			of = -1
		}
		if o.Process < 0 || of >= 0 && o.Process%clients != of ||
			(o.Process >= history.ProbeProcess) != (o.Stage == history.Probing) {
			r.broken(Process, "process %d is none of %s", o.Process, o.Client)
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
				r.broken(Process, "%s/%d goes on after an operation of unknown outcome: %s", p.Client, p.Number, o)
			case o.Call < last.Return:
				r.broken(Process, "%s/%d does two things at once: %s and %s", p.Client, p.Number, last, o)
			}
		}
	}
}

// lapses: no client gave a session up before it had asked for it.
func (r *reading) lapses() {
	asked := map[int64]time.Duration{}
	for _, o := range r.h.Each() {
		if at, known := asked[o.Lease]; o.Verb == history.Grant && (!known || o.Call < at) {
			asked[o.Lease] = o.Call
		}
	}
	for _, o := range r.h.Each() {
		if at, known := asked[o.Lease]; known && o.Lapsed > 0 && o.Call-o.Lapsed < at-time.Second {
			r.broken(Times, "%s gave lease %x up %v before it asked for it", o.Client, o.Lease, at-o.Call+o.Lapsed)
		}
	}
}
