// Package outage defines when a store was down: during a stretch of time in which fewer than half of the
// operations that became due were acknowledged. It is the only definition, for words, numbers, limits and
// figures.
//
// In the order of time, count +1 for an operation that becomes due and -2 for an acknowledgement. A
// stretch begins as an operation becomes due, and ends with the first acknowledgement after the count's
// last new height. It is over once the count is back at zero, or has reached no new height within half a
// second of that acknowledgement.
//
// Say that an operation is due every 10 ms and takes 5 ms, and that from 1 s on none is answered until
// 1.35 s, when all that wait are:
//
//	due            1.00  1.01  1.02 ... 1.34  |           1.35  1.36
//	acknowledged                              |  1.35 (35 times)  1.355 1.365
//	count             1     2     3       35  |  33 31 ... -35
//
// The stretch lasts from 1.00 to 1.35 s. Every answered operation is a stretch of its own, as long as its
// latency. One is called an outage only if it is as long as the floor (see Service), if enough operations became due
// in it to be sure, and if it was silent or lost them: slow is not down.
//
// Clients may leave a member that does not answer. So a member is judged in another way: it is down from its last
// answer to its next one, if it failed to answer in between.
//
// A Load takes the operations one at a time:
//
//	load := outage.NewLoad(outage.Config{})
//	for op := range ops {
//		load.Add(op)
//	}
//	parts := load.Parts(outage.Window{Begin: begin, Fault: acted, End: end})
//	fmt.Println(parts.All.Longest.Length(), parts.All.Outages)
//
// It keeps at most 24 bytes of each operation and part, and the time is that of sorting them.
package outage

import (
	"iter"
	"maps"
	"slices"
	"time"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/link"
)

// A Stretch is a time in which fewer than half of the operations that became due were acknowledged.
type Stretch struct {
	From, To time.Duration // since the run's epoch
	// Failed is when a member had first failed to answer, an operation or for its status.
	Failed time.Duration
	// Idle is for how long of an outage of the load, or a possible one, no operation became due. Only pauses count that last
	// a second, and as long as five operations take to become due.
	Idle time.Duration
	// Unasked is the longest time in it in which a member had its status back, and no operation was due or waiting; 0
	// below a second. It began at UnaskedFrom.
	Unasked, UnaskedFrom time.Duration
	// Unseen is such a pause just before an outage of the load, which may have begun that much sooner.
	Unseen time.Duration
	// Sooner and Later are the times of a second or more before and after a member's outage in which only its status, or
	// an answer of the other kind, showed that it ran.
	Sooner, Later time.Duration
	// Due and Acked count operations that became due, and acknowledgements, until the last new height.
	Due, Acked int
	// Open: the load ended before service came back, so how long it would have lasted is not known.
	Open bool
	// Outage: it is one. Possibly: it would be one, had more operations become due in it; none was answered.
	Outage, Possibly bool
	// Slow: it lasts long enough for an outage and has enough operations, but most were answered in the end, and some all
	// the time. Lost of them never were.
	Slow bool
	Lost int
}

// Length returns how long the stretch lasted.
func (s Stretch) Length() time.Duration { return s.To - s.From }

// Service is what some operations say of the store's service.
type Service struct {
	// Asked is how many operations became due before the load ended; without any, nothing is known.
	Asked int
	// OfMember: it is the service through a member, whose stretches are times between two answers.
	OfMember bool
	// Floor is how long a stretch is at least to be called an outage: half a second, three times the
	// longest stretch before the first fault (of which at most two seconds count), or the time in which ten
	// operations become due, whichever is longest. Shorter waits are latency.
	Floor time.Duration
	// Ten is the time in which ten operations become due.
	Ten time.Duration
	// Longest is the longest outage or, where there was none, the longest stretch: numbers, limits and comparisons
	// take it as it is, so that a hand-over of 60 ms can be compared with one of 130 ms.
	Longest  Stretch
	Outages  []Stretch // in order of time
	Possible []Stretch // that were possibly outages, likewise
	// Slow are the stretches that were slow, in the order of time.
	Slow []Stretch
}

// Down returns how long all outages lasted together.
func (s Service) Down() (total time.Duration) {
	for _, o := range s.Outages {
		total += o.Length()
	}
	return total
}

// TooRare reports whether operations were too rare to tell whether there was an outage, though the longest
// stretch was none: most outages could have passed between two of them, or the stretch was as long as an outage
// of a load with more operations.
func (s Service) TooRare(longest time.Duration) bool {
	return s.Asked == 0 || s.Ten >= rare*settled || longest >= settled && s.Ten >= s.Floor
}

// A Window is the time of the load, and when the first fault began to act; End where none did.
type Window struct{ Begin, Fault, End time.Duration }

// Config is what a Load needs to know of the run.
type Config struct {
	Regions map[string]string // by client, where the topology has any
	// LocalReads: members answer every read from their own state. Then reads are judged by themselves,
	// and are no evidence that a part was served, unless nobody wrote to it during the load.
	LocalReads bool
	// Closed: callers wait for each answer before they ask again, so hardly any operation becomes due in an outage.
	Closed bool
	// Fronted: the load asks servers before the store, of whose service a prober of the store knows nothing.
	Fronted bool
}

// A Load gathers what the operations of a run say of service.
type Load struct {
	Config
	clients, members map[string]*kinds
	unnamed          instants // only the failures, of operations that name no member
}

// kinds has the instants of reads and of writes and, of a member, when it did not answer when asked for its status.
type kinds struct {
	of   [2]instants
	down [][2]time.Duration
}

// NewLoad returns an empty load.
func NewLoad(c Config) *Load {
	return &Load{Config: c, clients: map[string]*kinds{}, members: map[string]*kinds{}}
}

// Add adds an operation. Operations of the load count for their client and member, those of a prober only for the
// member, and all others are ignored. So are reads that a member may answer from its own state, because service
// needs a majority. Operations may come in any order; those in the order in which they returned take less time.
func (l *Load) Add(o *history.Op) {
	if o.Stage != history.Load && (o.Stage != history.Probing || l.Fronted) || o.Serializable || outOfTime(o) {
		return
	}
	kind := o.Kind
	if o.Verb == history.KeepAlive { // which a leader answers without its log, so it does not show that writes are served
		kind = history.Read
	}
	if o.Stage == history.Load {
		of(l.clients, o.Client).of[kind].add(waitLast(o), false)
	}
	if o.Via != "" {
		// An operation under a lock takes several requests, and only the last need have gone to this member.
		of(l.members, o.Via).of[kind].add(o, o.Lock != "")
	} else if !answered(o) {
		unsent := o.Kind == history.Write && o.Outcome == history.Failed
		l.unnamed.failures = append(l.unnamed.failures, failure{o.Due + o.Waited, o.Return, true, unsent})
	}
}

// answered reports whether the store served the operation: that a lease is gone takes a leader to say, too.
func answered(o *history.Op) bool { return o.Outcome == history.OK || o.NoLease() }

// outOfTime reports whether the operation failed after it had spent four fifths of its time waiting for another's lock.
// That says nothing of the store.
func outOfTime(o *history.Op) bool { return !answered(o) && 5*o.Waited > 4*(o.Return-o.Due) }

// waitLast returns the operation without its wait for a lock, if it had stalled before that, and for longer
// than after: it belongs to the time of that trouble, not to the end of the queue.
func waitLast(o *history.Op) *history.Op {
	if before := o.Call + o.Queued - o.Due; o.Queued == 0 || before < settled || 2*before <= o.Return-o.Due-o.Waited {
		return o
	}
	sooner := *o
	sooner.Return, sooner.Waited = o.Return-o.Waited, 0
	return &sooner
}

// Down adds that from then on, until the other instant, the member did not answer when it was asked for its status. It
// may follow its operations only.
func (l *Load) Down(member string, from, to time.Duration) {
	if k := l.members[member]; k != nil {
		k.down = append(k.down, [2]time.Duration{from, to})
	}
}

// A Part is the service for one client, in one region, through one member, or for all.
type Part struct {
	Name string // "" is all
	Service
	Reads, Writes Service

	all iter.Seq[Stretch]
}

// Stretches yields all stretches, in the order of time.
func (p Part) Stretches() iter.Seq[Stretch] { return p.all }

// Parts is the service for all clients together, for each of them, in each region, and through each
// member that operations were sent through.
type Parts struct {
	All                       Part
	Clients, Regions, Members []Part // in order of name
}

// Parts judges what was added so far.
func (l *Load) Parts(w Window) Parts {
	byDue(l.unnamed.failures)
	clients, regions, all := ordered(l.clients), map[string]*kinds{}, &kinds{}
	for _, name := range slices.SortedFunc(maps.Keys(clients), link.CompareHosts) {
		if region := l.Regions[name]; region != "" {
			of(regions, region).merge(clients[name])
		}
		all.merge(clients[name])
	}
	part := func(name string, k *kinds) Part { return l.part(name, k, w) }
	return Parts{
		All: part("", all), Clients: parts(clients, part), Regions: parts(regions, part),
		Members: parts(ordered(l.members), func(name string, k *kinds) Part { return l.member(name, k, w) }),
	}
}

// ordered returns the instants of each part in the order of time.
func ordered(parts map[string]*kinds) map[string]*kinds {
	all := map[string]*kinds{}
	for name, k := range parts {
		all[name] = &kinds{[2]instants{k.of[history.Read].ordered(), k.of[history.Write].ordered()}, k.down}
	}
	return all
}

func of(all map[string]*kinds, name string) *kinds {
	k := all[name]
	if k == nil {
		k = &kinds{}
		all[name] = k
	}
	return k
}

func (k *kinds) merge(with *kinds) {
	for i := range k.of {
		k.of[i] = k.of[i].with(with.of[i])
	}
}

func parts(all map[string]*kinds, judge func(string, *kinds) Part) (parts []Part) {
	for _, name := range slices.SortedFunc(maps.Keys(all), link.CompareHosts) {
		parts = append(parts, judge(name, all[name]))
	}
	return parts
}

// part returns the service of a part as a whole, and of its reads and writes.
func (l *Load) part(name string, k *kinds, w Window) Part {
	judge := func(i instants) (Service, iter.Seq[Stretch]) { return i.service(w, l.Closed) }
	p := Part{Name: name}
	p.Reads, _ = judge(k.of[history.Read])
	p.Writes, _ = judge(k.of[history.Write])
	served := k.of[history.Write]
	if !l.LocalReads || p.Writes.Asked == 0 {
		served = served.with(k.of[history.Read])
	}
	p.Service, p.all = judge(served)
	return p
}
