// Package core is a member of the gossip store as a pure state machine: messages, timers and disk
// completions in; messages, disk writes, timers and answers to clients out. It knows no clock, no
// disk and no network, so that it runs the same on real hosts and in a simulator.
//
// A member holds a last-writer-wins map (state_map.go). What is in the map is on disk: every
// change is written first and applied when it is durable. So a crash loses nothing that was
// reported to others or to clients.
//
// Three things spread entries. A new entry is pushed to some random members, who push it on once.
// Every tick a member reconciles with a random other, dead or alive (package recon): that finds
// whatever pushes missed. And a member that joins, or lost part of its disk, reconciles before it
// serves. One that lost part of its disk also takes a new identity.
//
// A member whose clock is off by more than --max-clock-offset uses the median of all clocks. A process
// cannot join under the name of a live member at another address.
//
// Tombstones are collected by a durable stability cut (stability.go; Golding, TSAE, 1992).
package core

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/dchest/siphash"

	"github.com/reckon-bench/reckon/systems/gossip/internal/recon"
)

// Time is what a member's clocks show. Wall may jump; Mono only advances, and counts from any
// instant.
type Time struct {
	Wall uint64 // milliseconds since the Unix epoch
	Mono time.Duration
}

// Effects are what the member wants done, in this order. Messages may be lost, repeated and
// reordered. Writes must reach the disk in order; each is confirmed by Written, or all that are
// under way fail by Failed.
type Effects struct {
	Writes  []Write
	Sends   []Send
	Timers  []Timer
	Changes []Change // of the state, in order of revision: for watches
	Answers []Answer // to clients
	Notes   []string // for the log
}

// Write is a record to append to the disk.
type Write struct {
	ID     uint64
	Record []byte
}

// Send is a message to a member's peer address.
type Send struct {
	To    string
	Bytes []byte
}

// Timer asks for a call of Timer after a while.
type Timer struct {
	ID    int
	After time.Duration
}

// Change is one update of this member's state.
type Change struct {
	Entry *Entry // Mod is its sequence number
	Prev  *Entry // what was there before, nil where nothing was
}

// Answer is the result of a client's request.
type Answer struct {
	Ticket uint64
	Err    error
	Seq    int64   // of the state once the request had been applied
	Prev   []Entry // of a write: what it replaced, where there was something; of a deletion, what was deleted
}

// The reasons for refusing a request. All except ErrUnknown guarantee that it had no effect.
var (
	ErrNotReady  = errors.New("member is joining and does not serve yet")
	ErrCatching  = errors.New("member was just started and reconciles before it serves")
	ErrForgotten = errors.New("member was forgotten by its cluster: it must join again")
	ErrLeaving   = errors.New("member is leaving its cluster")
	ErrBusy      = errors.New("too many writes wait for the disk")
	ErrFull      = errors.New("store is full")
	ErrDisk      = errors.New("write to disk failed")
	ErrNoMember  = errors.New("no such other member")
	ErrNobody    = errors.New("no member that is alone in a cluster of this name answers at that address")
	errNoPeer    = errors.New("no member of a cluster of this name answers; want its peer address, not its client address")
	// ErrUnknown: the write is on this member's disk and spreads, but too few others confirmed it
	// in time.
	ErrUnknown = errors.New("written here, but not confirmed by enough members in time")
)

// Node is a member. It is not safe for concurrent use.
type Node struct {
	cfg     Config
	rng     *rand.Rand
	cluster uint64 // id of the cluster
	now     Time
	wall    uint64 // what this machine's own clock shows
	out     Effects

	clock    *clock
	clocks   clocks // the other members'
	clockOff bool   // this machine's clock is too far from theirs
	data     *Map
	seq      int64 // newest sequence number that was given out
	applied  int64 // newest sequence number in data

	id      uint64
	index   uint8
	joined  bool
	leaving uint64 // the ticket of the present Leave; 0: the member is not leaving
	left    bool
	byes    int // how often it has announced its departure
	joining joining
	invited []invitation
	probes  []probe // the oldest first
	start   start   // this one
	starts  []start // all, this one last
	members map[uint64]*Member
	roster  *roster // derived from members; nil: they have changed

	clockCheck clockCheck
	claims
	writer
	pusher
	sessions     map[uint64]*session       // those that this member began, by their id
	responses    map[responseKey]*response // those that others began
	expectedDiff float64                   // usual size of a difference
	forceFull    bool                      // an exchange found a wrong difference: the next compares all ids
	seen         seenStarts                // how far each member's disk is known to reach; see recordDiskPosition
	Counters     Counters
	nextRound    time.Duration

	reconIndex      recon.Index
	assumedSent     map[uint64]map[uint64]bool // by peer, the ids that count as sent; only with the defect FailedIsDone
	booted          Stamp                      // own entries with this stamp or a later one were written since the start
	catchingUp      bool                       // it was started, and has not reconciled with another member yet
	catchUpDeadline time.Duration              // when it serves even without that
	started         bool                       // the record of this start is durable: until then it is not announced
	membersDirty    bool                       // the table of members has changes that are not on disk
	forgottenOnDisk uint64                     // a digest of the members that it has forgotten, as on its disk
}

// Counters count what happened since the start.
type Counters struct {
	Sessions, Equal, Whole, Broken, TimedOut, TooLarge, Misled uint64 // of anti-entropy

	// Entries that were at or below the horizon, too far ahead, or without room.
	Refused, Ahead, Dropped uint64
	// Entries at or below the horizon that others still held.
	Repaired                                       uint64
	Foreign, Malformed                             uint64 // messages of other clusters, or none
	Pushed, Pulled, Collected, Rollbacks, Messages uint64
}

// New returns a member with an empty state. Load gives it what is on disk; then Start starts it.
func New(cfg Config, rng *rand.Rand) (*Node, error) {
	cfg.setDefaults()
	n := &Node{
		cfg: cfg, rng: rng,
		cluster:   siphash.Hash(0x676f73736970, 1, []byte(cfg.Cluster)),
		members:   map[uint64]*Member{},
		sessions:  map[uint64]*session{},
		responses: map[responseKey]*response{},
		seen:      newStart(),
		clock:     newClock(0, cfg.MaxOffset),
		clocks:    clocks{Most: cfg.MaxOffset},
	}
	index, err := recon.New(cfg.Method, n.cluster, cfg.Symbols)
	if err != nil {
		return nil, err
	}
	n.data = NewMap(n.cluster, index)
	n.reconIndex = index
	n.writer.init()
	n.pusher.init()
	n.claims.init()
	return n, nil
}

// Start begins with what was loaded. On an empty disk it is a member of the initial list, or joins,
// or is a cluster of its own.
func (n *Node) Start(t Time) Effects {
	n.setTime(t)
	n.data.Collect(n.horizon)
	n.clock.Restore(n.ceiling)
	n.column = n.ceiling
	if n.id == 0 {
		n.createIdentity()
	}
	if n.joining.active {
		n.retire(n.members[n.joining.old]) // the crash may have come between the two records of rejoin
	}
	n.start = start{ID: n.rng.Uint64() | 1, N: 1, Seq: n.seq}
	if len(n.starts) > 0 {
		n.start.N = n.starts[len(n.starts)-1].N + 1
	}
	n.starts = append(n.starts, n.start)
	n.booted = n.clock.Last() + 1
	n.clockCheck.started = t
	if n.joining.since == 0 {
		n.joining.since = n.booted // the disk does not say, so nothing on it counts as written since
	}
	n.writeBoot()
	if len(n.forgottenIDs()) > 0 {
		// This machine's clock may be wrong, so it stamps nothing until others have been asked.
		n.barrier = n.clock.Next(0)
	}
	n.forgottenOnDisk = n.forgottenDigest()
	n.catchingUp = n.joined && len(n.others()) > 0
	n.catchUpDeadline = t.Mono + catchUpTimeouts*n.cfg.Request
	n.updateOwnEntry()
	n.scheduleTimer()
	return n.takeEffects()
}

// catchUpTimeouts is how many request timeouts a started member tries to reconcile before it serves anyway. The
// deadline is extended while it receives entries that it missed.
const catchUpTimeouts = 2

// writeBoot writes a record of this start. Until it is durable, the start is not announced.
func (n *Node) writeBoot() { n.write(recordBoot(n.start), func() { n.started = true }) }

// createIdentity gives the member its first identity.
func (n *Node) createIdentity() {
	for i, m := range n.cfg.Initial {
		m.ID = initialID(n.cfg.Cluster, m.Name)
		m.Index = uint8(i + 1)
		m.Rev = 1
		n.members[m.ID] = &m
		n.roster = nil
		if m.Name == n.cfg.Self.Name {
			n.id = m.ID
			n.index = m.Index
			n.joined = true
		}
	}
	if n.id != 0 {
		n.writeMembers(nil, nil) // first: with an identity alone it would take itself for a cluster of one
		n.writeIdentity()
		return
	}
	clear(n.members)
	n.roster = nil
	n.id = n.rng.Uint64() | 1
	n.index = 1
	n.joined = len(n.cfg.Join) == 0
	n.joining = joining{active: !n.joined, via: n.cfg.Join, foreign: true, busy: map[uint64]bool{}}
	if !n.joined && !slices.ContainsFunc(n.cfg.Join, func(addr string) bool { return addr != n.cfg.Self.Addr }) {
		n.note("this member is to join itself: it does not serve until it is told to join another")
	}
	n.writeIdentity()
}

// updateOwnEntry updates the member's addresses in its table, and its name while it has not joined.
func (n *Node) updateOwnEntry() {
	me, ok := n.members[n.id]
	if !ok {
		me = &Member{ID: n.id, Name: n.cfg.Self.Name, Index: n.index}
		n.members[n.id] = me
		n.roster = nil
	}
	renamed := !n.joined && me.Name != n.cfg.Self.Name
	if renamed || me.Addr != n.cfg.Self.Addr || me.Client != n.cfg.Self.Client {
		me.Addr = n.cfg.Self.Addr
		me.Client = n.cfg.Self.Client
		if renamed {
			me.Name = n.cfg.Self.Name
		}
		me.Rev++
		n.roster = nil
		n.writeMembers(nil, nil)
	}
}

// takeEffects returns the effects gathered so far.
func (n *Node) takeEffects() Effects {
	out := n.out
	n.out = Effects{}
	return out
}

// Timer handles an expired timer.
func (n *Node) Timer(t Time, _ int) Effects {
	n.setTime(t)
	n.scheduleTimer()
	n.catchingUp = n.catchingUp && t.Mono < n.catchUpDeadline
	n.verifyClock()
	n.expireSessions()
	n.retryPushes()
	n.sendProbes()
	if t.Mono >= n.nextRound {
		n.nextRound = t.Mono + n.cfg.Tick
		n.tick()
	}
	return n.takeEffects()
}

// tick does the periodic work: it repairs the identity, retries failed disk writes, and begins a round.
func (n *Node) tick() {
	me := n.members[n.id]
	if me.Forgotten && me.Renewed && !n.left {
		// Either its disk predates its return under a new identity, or a late greeting of an earlier attempt
		// superseded it.
		n.rejoin(n.joining.active && n.joining.foreign)
		me = n.members[n.id]
	}
	if !n.started && len(n.queue) == 0 { // the disk was full
		n.writeMembers(nil, nil)
		n.writeIdentity()
		n.writeBoot()
	}
	if n.joined && !me.Forgotten && n.supersede(me.Name, n.id) {
		n.membersDirty = true // an earlier process had this name, under an identity that is no longer on disk
	}
	if n.membersDirty && len(n.queue) == 0 {
		n.writeMembers(nil, nil)
	}
	n.advanceColumn()
	n.sendInvitations()
	n.round()
}

// scheduleTimer asks for the next call of Timer. There are four per tick, so deadlines are kept to a quarter of a tick.
func (n *Node) scheduleTimer() {
	n.out.Timers = append(n.out.Timers, Timer{ID: 1, After: n.cfg.Tick / 4})
}

// round is one round of anti-entropy.
func (n *Node) round() {
	me := n.members[n.id]
	switch {
	case n.left:
		n.announceLeave()
		return
	case !n.started || me.Forgotten || n.cfg.Defect == NoTimer:
		return
	}
	if n.joining.active {
		n.tryJoin()
		return
	}
	for _, m := range n.chooseContacts(n.cfg.Contacts) {
		n.contact(m.ID, m.Addr)
	}
}

func (n *Node) send(to string, b []byte) {
	if to != "" && to != n.cfg.Self.Addr {
		n.Counters.Messages++
		n.out.Sends = append(n.out.Sends, Send{To: to, Bytes: b})
	}
}

// Ready is nil while the member serves.
func (n *Node) Ready() error {
	me := n.members[n.id]
	switch {
	case n.leaving != 0 || n.left:
		return ErrLeaving
	case me != nil && me.Forgotten:
		return ErrForgotten
	case n.clockCheck.draining:
		return ErrCatching
	}
	return n.Readable()
}

// Readable returns nil while the member serves reads. A forgotten or leaving member still does; it refuses only writes.
func (n *Node) Readable() error {
	switch {
	case !n.joined && n.joining.namesakeAddr != "":
		return fmt.Errorf("%w: %s", ErrNotReady, n.nameConflict())
	case !n.joined:
		return ErrNotReady
	case n.catchingUp:
		return ErrCatching
	}
	return nil
}

// Data returns the state. The caller must not change it, nor keep it beyond the next call.
func (n *Node) Data() *Map { return n.data }

// Seq returns the sequence number of the state, and the member's index, which tells its revisions
// from those of others.
func (n *Node) Seq() (seq int64, index uint8) { return n.applied, n.index }

// ID returns the member's id.
func (n *Node) ID() uint64 { return n.id }

// ClusterID returns the id of the member's cluster.
func (n *Node) ClusterID() uint64 { return n.cluster }

// Horizon returns the stability cut: whatever is stamped at or before it is held by every member.
func (n *Node) Horizon() Stamp { return n.horizon }

// Clock returns the member's newest stamp.
func (n *Node) Clock() Stamp { return n.clock.Last() }
