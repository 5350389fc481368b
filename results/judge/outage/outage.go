// Package outage defines when a store was down: during a stretch of time in which fewer than half of the
// operations that became due were acknowledged. Text, numbers, limits and figures all use this
// definition.
//
// In the order of time, count +1 for an operation that becomes due and -2 for an acknowledgement. A
// stretch begins as an operation becomes due, and ends with the first acknowledgement after the count's
// last peak. It is over once the count is back at zero, or has reached no new peak within half a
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
// latency. It is an outage only if it meets three conditions:
//
//   - It lasts half a second, and three times as long as any stretch before the first fault. An earlier stretch counts
//     as at most 2 s, so that a slow start cannot hide outages.
//   - Ten operations became due in it, and it lasts ten mean intervals between operations.
//   - Nothing was acknowledged for half a second, or half of its operations failed: slow is not down. Silence that the
//     links' round trips explain does not count (see Config).
//
// Two outages are one if together they lost half of their operations, and no ten in a row were answered between them.
// The operations between them count too. They stay two if most of those were answered, and a fault then began while no
// other was active: at a low rate, fewer than ten operations fit between two faults.
//
// Clients may leave a member that does not answer. So a member is judged in another way: it is down from its last
// answer to its next one, if it failed to answer in between.
//
// A client that spreads its operations over the members loses some while one member is down. These are left out of its
// stretches as long as most members serve it, because only chance decides how many of them come in a row.
// A client that sends most operations to that member does have an outage, and so does a closed loop, whose callers all
// end up waiting for it. Several clients have no outage together while most of their members answer, or while those
// without an outage of their own miss no answer. While at least half of them are down, an answer to one that is served
// ends their common outage. Each keeps its own.
//
// Operations under a lock always count, because each uses several members. Time spent waiting for a lock is not
// downtime. Reads that a member may answer from its own state are no service, and a stray answer does not end an
// outage. Silence shorter than five round trips of the slowest link is latency, unless the leader or the majority was
// lost. The warm-up counts in no outage.
//
// A summary lists the outage of a client, a region, reads or writes only if no wider outage covers it. One that is
// half a second shorter covers none. Without an outage, a measure is the longest gap. That of the reads can then exceed
// "outage", which ignores the gaps of parts. The headline says "No clear outage" if there is no certain outage, and one
// of these holds:
//
//   - Too few operations became due in a gap to be sure.
//   - The longest gap lasted half a second, but not three times as long as an earlier one.
//   - The cluster had no leader or no majority for most of the longest gap.
//   - A gap of a second or more lost a tenth of its operations.
//   - The load ended in an unusually long gap, or nothing was acknowledged at all.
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
// A Load keeps at most 24 bytes per operation and part. Its running time is dominated by sorting them.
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
	// Failed is when a member first failed to answer an operation or a status request.
	Failed time.Duration
	// Idle is the time in an outage of the load, or a possible one, in which no operation became due. A pause counts
	// only if it lasts at least a second, and at least as long as five operations take to become due.
	Idle time.Duration
	// Unasked is the longest span of the stretch in which a member answered status requests, and no operation was due
	// or waiting. It is 0 if that is less than a second. The span began at UnaskedFrom.
	Unasked, UnaskedFrom time.Duration
	// Unseen is the length of a pause of the load just before an outage. The outage may have begun that much earlier.
	Unseen time.Duration
	// Sooner and Later are how long, before and after a member's outage, only its status or an answer of the other
	// kind showed that it was running. Each is 0 below a second.
	Sooner, Later time.Duration
	// Due and Acked count operations that became due, and acknowledgements, until the count's last peak.
	Due, Acked int
	// Open is true if the load ended before service came back, so the stretch's real length is unknown.
	Open bool
	// Outage is true if the stretch is an outage. Possibly is true if no operation was answered in it, but too few
	// became due to be sure.
	Outage, Possibly bool
	// Slow is true if the stretch has the length and the operations for an outage, but answers kept arriving as the
	// links allowed, and most operations were eventually answered. Lost counts those that never were.
	Slow bool
	Lost int
	// LastFailure is when the last operation of an unclear stretch became due that was lost, or answered late.
	LastFailure time.Duration

	unclear bool
}

// Length returns how long the stretch lasted.
func (s Stretch) Length() time.Duration { return s.To - s.From }

// Service describes the store's availability, as seen by a set of operations.
type Service struct {
	// Asked is how many operations became due before the load ended; without any, nothing is known.
	Asked int
	// OfMember is true for the service through one member. Its stretches are gaps between two answers.
	OfMember bool
	// Floor is the minimum length of an outage. Shorter waits are latency. It is the longest of three times: half a
	// second; three times the longest stretch before the first fault, capped at two seconds; and the time in which
	// ten operations become due.
	Floor time.Duration
	// Ten is the time in which ten operations become due.
	Ten time.Duration
	// Longest is the longest outage or, if there was none, the longest stretch. Statistics, limits and comparisons use
	// it in both cases, so that a handover of 60 ms can be compared with one of 130 ms.
	Longest  Stretch
	Outages  []Stretch // in order of time
	Possible []Stretch // possible outages, in order of time
	Slow     []Stretch // slow stretches, in order of time
	// Unclear has the stretches of the load that may have been outages, in order of time. They include the possible
	// ones.
	Unclear []Stretch
}

// Down returns how long all outages lasted together.
func (s Service) Down() (total time.Duration) {
	for _, o := range s.Outages {
		total += o.Length()
	}
	return total
}

// TooRare reports whether operations were too rare to tell whether there was an outage. longest is the length of the
// longest stretch, which was not one. They were too rare if most outages would fit between two operations, or if a
// stretch that long would be an outage at a higher rate.
func (s Service) TooRare(longest time.Duration) bool {
	outageFitsBetweenOps := s.Ten >= minOutageOps*minOutage
	rateRaisedFloor := s.Ten >= s.Floor
	return s.Asked == 0 || outageFitsBetweenOps || (longest >= minOutage && rateRaisedFloor)
}

// Window holds when the load began and ended, and when the first fault began to act. Without a fault, Fault equals End.
type Window struct{ Begin, Fault, End time.Duration }

// baselineEnd returns the end of the period that shows the store's normal behavior: the first fault, but at most a
// third of the load.
func (w Window) baselineEnd() time.Duration { return min(w.Fault, w.Begin+(w.End-w.Begin)/3) }

// Config is what a Load needs to know of the run.
type Config struct {
	Regions map[string]string // by client, where the topology has any
	// LocalReads is true if members answer every read from their own state. Reads are then judged separately. They
	// are no evidence that a part was served, unless the part had no writes during the load.
	LocalReads bool
	// Closed is true for a closed loop: callers wait for each answer before they send again. Hardly any operation
	// then becomes due in an outage.
	Closed bool
	// Fronted is true if the load goes to servers in front of the store. Probes of the store then say nothing about
	// the service.
	Fronted bool
	// Transit returns the longest silence that the links' round trips explain between two instants, for a member or,
	// with "", for the load. Such a silence is latency. If Transit is nil, the links explain none.
	Transit func(member string, from, to time.Duration) time.Duration
	// FaultStarts has the times at which a fault began while no other was active, in order.
	FaultStarts []time.Duration
}

// explainedSilence returns the longest silence that the links explain in the stretch.
func (c Config) explainedSilence(member string, s Stretch) time.Duration {
	if c.Transit == nil {
		return 0
	}
	return c.Transit(member, s.From, s.To)
}

// Load collects the operations of a run, to find its outages.
type Load struct {
	Config
	clients       map[string][]request
	members       map[string]*opsByKind
	memberNumbers map[string]int32
	unnamed       opTimes // only the failures, of operations that name no member
}

// opsByKind holds the times of reads and of writes. For a member, it also holds when the member did not answer status
// requests.
type opsByKind struct {
	byKind [2]opTimes
	down   []history.Span
}

// NewLoad returns an empty load.
func NewLoad(c Config) *Load {
	return &Load{
		Config: c, clients: map[string][]request{}, members: map[string]*opsByKind{}, memberNumbers: map[string]int32{},
	}
}

// Add adds an operation. Operations of the load count for their client and member, those of a prober only for the
// member, and all others are ignored. So are reads that a member may answer from its own state, because service
// needs a majority. Operations may come in any order, but adding them in the order of their returns is faster.
func (l *Load) Add(o *history.Op) {
	counts := o.Stage == history.Load || (o.Stage == history.Probing && !l.Fronted)
	if !counts || o.Serializable || timedOutOnLock(o) {
		return
	}
	if o.Stage == history.Load {
		q := requestOf(withoutLockWait(o))
		q.member = l.memberNumber(o)
		l.clients[o.Client] = append(l.clients[o.Client], q)
	}
	if o.Via != "" {
		// An operation under a lock takes several requests, and only the last need have gone to this member.
		opsFor(l.members, o.Via).byKind[classOf(o).kind()].add(requestOf(o), o.Lock != "")
	} else if !o.Answered() {
		unsent := o.Kind == history.Write && o.Outcome == history.Failed
		f := failure{due: o.Due + o.Waited, end: o.Return, lost: true, unsent: unsent}
		l.unnamed.failures = append(l.unnamed.failures, f)
	}
}

// requestOf returns the operation without its member. Waiting for other clients is not the store's time.
func requestOf(o *history.Op) request {
	return request{due: o.Due + o.Waited, end: o.Return, member: unknownMember, class: classOf(o), lost: !o.Answered()}
}

// memberNumber returns the number of the operation's member. Members are numbered from 0 as they first occur.
func (l *Load) memberNumber(o *history.Op) int32 {
	if o.Via == "" || o.Lock != "" {
		return unknownMember
	}
	number, known := l.memberNumbers[o.Via]
	if !known {
		number = int32(len(l.memberNumbers))
		l.memberNumbers[o.Via] = number
	}
	return number
}

// timedOutOnLock reports whether the operation failed after it spent four fifths of its time waiting for another
// client's lock. Such a failure says nothing about the store.
func timedOutOnLock(o *history.Op) bool { return !o.Answered() && 5*o.Waited > 4*(o.Return-o.Due) }

// withoutLockWait removes the wait for a lock from an operation that stalled before that wait, for longer than after
// it. The stall then counts when it happened, not when the operation left the lock's queue. Other operations are
// returned unchanged.
func withoutLockWait(o *history.Op) *history.Op {
	beforeWait := o.Call + o.Queued - o.Due
	outsideWait := o.Return - o.Due - o.Waited
	if o.Queued == 0 || beforeWait < minOutage || 2*beforeWait <= outsideWait {
		return o
	}
	shortened := *o
	shortened.Return = o.Return - o.Waited
	shortened.Waited = 0
	return &shortened
}

// Down records that the member did not answer status requests between from and to. Call it after adding the member's
// operations.
func (l *Load) Down(member string, from, to time.Duration) {
	if k := l.members[member]; k != nil {
		k.down = append(k.down, history.Span{From: from, To: to})
	}
}

// A Part is the service for one client, in one region, through one member, or for all.
type Part struct {
	Name string // "" is all
	Service
	Reads, Writes Service

	stretches iter.Seq[Stretch]
}

// Stretches yields all stretches, in the order of time.
func (p Part) Stretches() iter.Seq[Stretch] { return p.stretches }

// Parts is the service for all clients together, for each of them, in each region, and through each
// member that operations were sent through.
type Parts struct {
	All                       Part
	Clients, Regions, Members []Part // in order of name
}

// Parts returns the service of every part, judged by the operations added so far.
func (l *Load) Parts(w Window) Parts {
	sortByDue(l.unnamed.failures)
	members := judgeParts(sortParts(l.members), func(name string, k *opsByKind) Part { return l.judgeMember(name, k, w) })
	times := map[string]*opsByKind{}
	outages := l.outagesByNumber(members)
	for name, requests := range l.clients {
		times[name] = l.clientTimes(requests, outages)
	}
	clients := sortParts(times)
	regions := map[string]*opsByKind{}
	all := &opsByKind{}
	clientParts := judgeParts(clients, func(name string, k *opsByKind) Part {
		return l.judgePart(name, k, w, clientGroup{})
	})
	indexes := map[string][]clientIndex{} // by region; "" has all
	for _, c := range clientParts {
		index := newClientIndex(l.clients[c.Name])
		index.times, index.parts = clients[c.Name], []Part{c}
		if region := l.Regions[c.Name]; region != "" {
			opsFor(regions, region).merge(clients[c.Name])
			indexes[region] = append(indexes[region], index)
		}
		all.merge(clients[c.Name])
		indexes[""] = append(indexes[""], index)
	}
	group := func(name string, k *opsByKind) Part {
		return l.judgePart(name, k, w, clientGroup{l.Config, indexes[name], outages})
	}
	regionParts := judgeParts(regions, group)
	for i, c := range clientParts { // a client may send too little for an outage that its region has
		j := slices.IndexFunc(regionParts, func(r Part) bool { return r.Name == l.Regions[c.Name] })
		if j >= 0 && len(indexes[l.Regions[c.Name]]) < len(clientParts) {
			indexes[""][i].parts = []Part{c, regionParts[j]}
		}
	}
	return Parts{All: group("", all), Clients: clientParts, Regions: regionParts, Members: members}
}

// sortParts returns the times of each part in order.
func sortParts(parts map[string]*opsByKind) map[string]*opsByKind {
	all := map[string]*opsByKind{}
	for name, k := range parts {
		all[name] = &opsByKind{[2]opTimes{k.byKind[history.Read].sorted(), k.byKind[history.Write].sorted()}, k.down}
	}
	return all
}

// opsFor returns the entry for the name, and creates it if there is none.
func opsFor(all map[string]*opsByKind, name string) *opsByKind {
	k := all[name]
	if k == nil {
		k = &opsByKind{}
		all[name] = k
	}
	return k
}

func (k *opsByKind) merge(with *opsByKind) {
	for i := range k.byKind {
		k.byKind[i] = k.byKind[i].mergedWith(with.byKind[i])
	}
}

// judgeParts judges each part, in order of name.
func judgeParts(all map[string]*opsByKind, judge func(string, *opsByKind) Part) (parts []Part) {
	for _, name := range slices.SortedFunc(maps.Keys(all), link.CompareHosts) {
		parts = append(parts, judge(name, all[name]))
	}
	return parts
}

// judgePart returns the service of a part as a whole, and of its reads and writes.
func (l *Load) judgePart(name string, k *opsByKind, w Window, group clientGroup) Part {
	judge := func(i opTimes, kinds ...history.Kind) (Service, iter.Seq[Stretch]) {
		return i.service(w, l.Config, group.servedAnswers(kinds), func(s Stretch) bool {
			return group.mostMembersAnswer(s, kinds...) || group.sparesClients(s, kinds)
		})
	}
	reads := k.byKind[history.Read]
	writes := k.byKind[history.Write]
	p := Part{Name: name}
	p.Reads, _ = judge(reads, history.Read)
	p.Writes, p.stretches = judge(writes, history.Write)
	p.Service = p.Writes
	if !l.LocalReads || p.Writes.Asked == 0 {
		p.Service, p.stretches = judge(writes.mergedWith(reads), history.Read, history.Write)
	}
	return p
}
