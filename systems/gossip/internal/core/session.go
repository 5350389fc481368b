package core

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"github.com/reckon-bench/reckon/systems/gossip/internal/codec"
	"github.com/reckon-bench/reckon/systems/gossip/internal/recon"
)

// session is one exchange of anti-entropy that this member began. It goes in lock step:
//
//	hello -> back        roots, horizons, members; where the roots differ, the first part of the search
//	query -> answer      until the difference is known
//	swap  -> swapped     entries both ways, until neither lacks any
//	done ->              where the roots were equal: this member's row
//
// Whatever is lost ends it, after the time that a request may take; the next round tries again.
type session struct {
	id         uint64
	peer       uint64 // 0: not known yet, in joining
	addr       string
	join       bool
	way        byte // how the difference is searched: byMethod, byFilter or byAll
	last       time.Duration
	awaitsDisk bool // it waits for nothing but the disk
	isFinal    bool // all that this member ever wrote is part of it, and it is leaving
	broken     bool // some entry of the peer is missing here, so its row must not be adopted

	finder   recon.Finder
	root     Root          // of this member when the search began
	mine     stabilityView // likewise
	peerRoot Root
	theirs   stabilityView
	horizon  Stamp // the other's
	floor    Stamp // this member's, when it greeted: see accept

	asked   uint64 // the number of queries sent, by which duplicate answers are recognised
	round   uint64
	missing []uint64
	extra   []*Entry
	inexact bool              // an entry had been replaced since the search began, so the roots cannot be compared
	sum     Root              // the root that the peer should have, computed from the entries exchanged
	moved   map[uint64]string // keys of entries that were replaced since the search began
}

const (
	maxSessions   = 16      // at once
	maxResponses  = 16      // at once
	swapBytes     = 1 << 19 // of entries in one message
	swapIDs       = 4096    // that are asked for in one
	maxMovedKeys  = 100_000
	responseGrace = 5 // request timeouts after which an idle response is dropped
)

// contact begins an exchange with a member.
func (n *Node) contact(peer uint64, addr string) {
	if len(n.sessions) >= maxSessions && n.cfg.Defect != NoTimeout {
		return
	}
	for _, s := range n.sessions {
		// One that was not answered for a whole tick may be lost: another is begun, so that a path
		// that heals is used at once.
		unanswered := s.finder == nil && n.now.Mono-s.last >= n.cfg.Tick && n.cfg.Defect != NoTimeout
		if s.addr == addr && (!unanswered || s.join) {
			return
		}
	}
	s := &session{id: n.rng.Uint64(), peer: peer, addr: addr, last: n.now.Mono, join: n.joining.active, floor: n.horizon}
	s.root, s.mine = n.data.Root(), n.ownView()
	s.isFinal = n.leaving != 0 && len(n.ownPending) == 0
	n.sessions[s.id] = s
	n.Counters.Sessions++
	b := n.header(msgHello)
	b = codec.AppendUint64(b, s.id)
	b = codec.AppendBool(b, s.join)
	b = n.appendGreeting(b, peer, s.join, s.join)
	b = codec.AppendUint(b, uint64(n.expectedDiff))
	n.send(addr, b)
}

// appendGreeting appends what both sides send first: the known positions of the sender's and the receiver's disks, and
// the sender's clock, horizon, root, identity and digest of members. Its size does not grow with the cluster, unless
// members adds the whole table or disks adds the positions of all disks. The receiver adopts the horizon only with the
// latter. The initiator cannot know what the responder lacks, so each member learns from those that it greets.
func (n *Node) appendGreeting(b []byte, to uint64, members, disks bool) []byte {
	ids := []uint64{n.id}
	all := []*Member{n.members[n.id]}
	if to != 0 {
		ids = append(ids, to)
	}
	if disks {
		ids = n.liveIDs()
	}
	if members {
		all = n.currentRoster().all
	}
	b = appendStarts(codec.AppendBool(b, disks), ids, n.diskPositions)
	clock := max(n.clock.Last(), stampOf(n.now.Wall))
	wall := n.now.Wall
	switch {
	case n.clockCheck.verified:
	case clock > stampOf(n.wall+uint64(n.cfg.MaxOffset.Milliseconds())):
		wall = 0 // it is known to be wrong
	default:
		wall = min(n.wall, clock.Milliseconds()) // this machine's own: others are not to hear theirs again
	}
	b = codec.AppendUint(codec.AppendUint64(b, uint64(clock)), clock.Milliseconds()-wall)
	b = codec.AppendBool(b, n.clockCheck.verified)
	b = codec.AppendUint64(b, uint64(n.horizon))
	b = codec.AppendUint64(b, n.currentRoster().digest)
	b = appendMembers(b, all)
	return n.data.Root().Append(b)
}

// ownDiskPosition returns how far this member's own disk reaches.
func (n *Node) ownDiskPosition() start {
	return start{ID: n.start.ID, N: n.start.N, Seq: n.durableSeq()}
}

// durableSeq returns a sequence number that the member will not fall below again.
func (n *Node) durableSeq() int64 { return max(n.applied, n.start.Seq) }

type greeting struct {
	disks   bool               // seen has all live members
	seen    map[uint64][]start // by member
	clock   Stamp
	ahead   uint64 // by how many milliseconds the clock is ahead of the time that the sender goes by
	sure    bool   // the sender has verified that time
	horizon Stamp
	digest  uint64 // of the table of members
	members []Member
	root    Root
}

func readGreeting(r *codec.Reader) greeting {
	return greeting{
		disks: r.Bool(), seen: readStarts(r),
		clock: Stamp(r.Uint64()), ahead: r.Uint(), sure: r.Bool(), horizon: Stamp(r.Uint64()),
		digest: r.Uint64(), members: readMembers(r), root: readRoot(r),
	}
}

// onBack handles the response to a hello. It ends the session if the roots are equal, and otherwise begins the search.
func (n *Node) onBack(from *Member, r *codec.Reader) error {
	s := n.sessions[r.Uint64()]
	g := readGreeting(r)
	theirs := readStability(r)
	equal := r.Bool()
	answer := r.Bytes()
	if err := r.End(); err != nil {
		return err
	}
	if s == nil || s.finder != nil || (s.peer != 0 && s.peer != from.ID) {
		return nil
	}
	for _, other := range n.sessions {
		if other.peer == from.ID && other.finder != nil { // it was only slow to answer
			delete(n.sessions, s.id)
			return nil
		}
	}
	if !s.join && n.lostDisk(g.seen[n.id]) {
		n.rejoinAfterDiskLoss()
		return nil
	}
	n.recordPeerClock(from.ID, g, s.last)
	if n.hasUnverifiedWrites() {
		delete(n.sessions, s.id)
		return nil // the next exchange has its writes with the right stamps
	}
	asked := s.last
	s.peer = from.ID
	s.last = n.now.Mono
	s.theirs = theirs
	s.peerRoot = g.root
	s.horizon = g.horizon
	n.compareClocks(from.ID, g.clock, asked)
	if n.mergeMembers(g.members) {
		n.writeMembers(nil, nil)
	}
	if me := n.members[n.id]; me.Forgotten {
		delete(n.sessions, s.id)
		if me.Renewed {
			n.rejoin(false)
		}
		return nil
	}
	n.recordDiskPositions(g)
	if s.join {
		n.joining.namesakeAddr = ""
		n.joining.foreign = n.joining.foreign && !n.hasFormerIdentity(g.members)
	} else if g.disks {
		n.adoptHorizon(g.horizon)
	}
	if equal {
		n.Counters.Equal++
		n.send(s.addr, s.mine.Append(codec.AppendUint64(n.header(msgDone), s.id), n.liveIDs()))
		n.finishSession(s)
		return nil
	}
	s.root, s.mine, s.moved = n.data.Root(), n.ownView(), map[uint64]string{}
	s.finder = n.reconIndex.Find(int(n.expectedDiff))
	s.finder.Query() // the first query depends only on n.expectedDiff, which the hello carried
	if n.forceFull {
		n.forceFull = false
		n.compareAll(s)
		return n.sendNextQuery(s)
	}
	return n.search(s, answer)
}

// selectEntriesToSend decides which of the entries with these ids the peer gets.
func (n *Node) selectEntriesToSend(s *session, ids []uint64) {
	s.sum = s.root
	for _, id := range ids {
		e := n.data.ByID(id)
		if e != nil {
			s.sum.Subtract(e.Sum())
		} else {
			s.inexact = true
			if key, ok := s.moved[id]; ok {
				e = n.data.Get(key)
			}
		}
		switch {
		case n.assumedSent[s.peer][id]:
		case e == nil: // it was collected meanwhile: the other has collected it, too
		case s.join && e.Time <= s.horizon:
			n.dropOrRestamp(e)
		default:
			s.extra = append(s.extra, e)
		}
	}
	slices.SortFunc(s.extra, func(a, b *Entry) int { return cmp.Compare(a.Key, b.Key) })
}

// dropOrRestamp handles an entry that the cluster being joined lacks, although its horizon covers the entry. Normally
// it was deleted there, and is dropped. But if this process wrote it since its start, its clock was behind. Such an
// entry, like one from a foreign history, stays on disk until it is restamped.
func (n *Node) dropOrRestamp(e *Entry) {
	own := (e.Origin == n.joining.old || e.Origin == n.id) && e.Time >= n.joining.since
	if (own || n.joining.foreign) && !e.Deleted {
		n.joining.restamp = append(n.joining.restamp, e)
		return
	}
	n.write(recordDrop(e), func() { n.data.Drop(e) })
}

// swap sends the next batch of entries that the peer lacks, and asks for the next batch that this member lacks.
func (n *Node) swap(s *session) {
	k := countFitting(s.extra, swapBytes)
	give := s.extra[:k]
	want := s.missing[:min(len(s.missing), swapIDs)]
	s.extra = s.extra[k:]
	s.round++
	b := codec.AppendUint64(n.header(msgSwap), s.id)
	b = codec.AppendUint(b, s.round)
	b = codec.AppendIDs(b, want)
	b = appendEntries(b, give)
	last := len(s.extra) == 0 && s.round > 0
	b = codec.AppendBool(b, last)
	if last {
		b = s.mine.Append(b, n.liveIDs())
	}
	n.send(s.addr, b)
}

// onSwapped takes entries in, and goes on until there are no more.
func (n *Node) onSwapped(from *Member, r *codec.Reader) error {
	s := n.sessions[r.Uint64()]
	round := r.Uint()
	served := r.Uint()
	entries := readEntries(r)
	if err := r.End(); err != nil {
		return err
	}
	if s == nil || s.peer != from.ID || round != s.round || served > uint64(len(s.missing)) {
		return nil
	}
	s.last = n.now.Mono
	if uint64(len(entries)) != served {
		s.inexact = true
	}
	asked := map[uint64]bool{}
	for _, id := range s.missing[:served] {
		asked[id] = true
	}
	for _, e := range entries {
		n.Counters.Pulled++
		sum := n.data.SumOf(e)
		s.inexact = s.inexact || !asked[sum.Lo]
		s.sum.Add(sum)
		if n.accept(e, s.floor) == entryDropped {
			s.broken = true
		}
	}
	if !s.broken {
		n.catchUpDeadline = max(n.catchUpDeadline, n.now.Mono+n.cfg.Request) // it is catching up
	}
	s.missing = s.missing[served:]
	if served == 0 && len(s.missing) > 0 {
		s.broken = true
		s.missing = nil // it cannot serve them: no progress would be made
	}
	if len(s.missing) > 0 || len(s.extra) > 0 {
		n.swap(s)
		return nil
	}
	if n.cfg.Defect == VolatileAcks {
		n.finishSession(s)
		return nil
	}
	s.awaitsDisk = true
	n.afterDurable(func() { n.finishSession(s) }, nil)
	return nil
}

// finishSession ends an exchange once everything is sent, received and durable. It checks that this member's root,
// minus what it gave and plus what it got, equals the peer's. The check is skipped if an entry was replaced meanwhile,
// since a newer one was sent instead.
func (n *Node) finishSession(s *session) {
	if n.sessions[s.id] != s {
		return
	}
	delete(n.sessions, s.id)
	if s.finder != nil && !s.inexact && s.sum != s.peerRoot {
		s.broken = true
		n.forceFull = true // it cannot happen but by a collision of checksums
		n.Counters.Misled++
	}
	if s.broken {
		n.countAsDone(s)
		n.Counters.Broken++
		return
	}
	n.Counters.Whole++
	n.catchingUp = false
	if s.join {
		n.completeJoin(s)
		return
	}
	n.recordExchange(s.peer, s.theirs)
	if s.isFinal && n.leaving != 0 && !n.left {
		n.markLeft()
	}
}

// noteReplaced tells running exchanges the key of an entry that is about to be replaced.
func (n *Node) noteReplaced(e *Entry) {
	for _, s := range n.sessions {
		if s.moved != nil && len(s.moved) < maxMovedKeys {
			s.moved[e.ID()] = e.Key
		} else if s.moved != nil {
			s.broken = true
		}
	}
	for _, r := range n.responses {
		if r.view == nil {
			continue
		}
		if len(r.moved) < maxMovedKeys {
			r.moved[e.ID()] = e.Key
		} else {
			r.broken = true
		}
	}
}

// expireSessions drops sessions and responses that have been idle for too long.
func (n *Node) expireSessions() {
	if n.cfg.Defect == NoTimeout {
		return
	}
	for _, id := range slices.Sorted(maps.Keys(n.sessions)) {
		if s := n.sessions[id]; !s.awaitsDisk && n.now.Mono-s.last > n.cfg.Request {
			delete(n.sessions, id)
			n.Counters.TimedOut++
			n.markSuspect(s.peer)
			n.countAsDone(s)
		}
	}
	maps.DeleteFunc(n.responses, func(_ responseKey, r *response) bool {
		return n.now.Mono-r.last > responseGrace*n.cfg.Request
	})
}
