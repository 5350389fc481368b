package core

import (
	"slices"
	"time"

	"github.com/reckon-bench/reckon/systems/gossip/internal/codec"
	"github.com/reckon-bench/reckon/systems/gossip/internal/recon"
)

// response is an exchange that another member began.
type response struct {
	last   time.Duration
	view   recon.View
	all    *Snapshot
	ids    []uint64 // of all, in order; where the other asks for more than the method's answers
	round  uint64
	broken bool
	moved  map[uint64]string
	equal  bool
	join   bool
	floor  Stamp // this member's horizon when it greeted: see accept
}

type responseKey struct{ peer, id uint64 }

// onHello answers a greeting. News of members goes to disk first: what follows relies on it.
func (n *Node) onHello(from *Member, addr string, r *codec.Reader) error {
	id := r.Uint64()
	join := r.Bool()
	g := readGreeting(r)
	expected := r.Uint()
	if err := r.End(); err != nil {
		return err
	}
	switch {
	case !n.started:
		return nil
	case n.joining.active:
		if n.joining.durable {
			n.refuse(addr, refusedJoining)
		}
		return nil
	}
	if join {
		if n.isNameTaken(g.members, from.ID) {
			n.refuse(addr, refusedName)
			return nil
		}
		n.assignIndex(g.members, from.ID)
	}
	if n.mergeMembers(g.members) || join {
		n.writeMembers(nil, nil)
		n.afterDurable(func() { n.answerHello(from, id, join, g, expected) }, nil)
		return nil
	}
	n.answerHello(from, id, join, g, expected)
	return nil
}

// assignIndex gives a joining member its index.
func (n *Node) assignIndex(list []Member, id uint64) {
	for i := range list {
		if m := &list[i]; m.ID == id {
			if old := n.members[id]; old != nil {
				m.Index = old.Index
				m.Rev = max(m.Rev, old.Rev)
			} else {
				m.Index = n.freeIndex()
				m.Rev++
			}
			n.supersede(m.Name, id)
		}
	}
}

// isNameTaken reports whether a live member at another address has the name of the joining member id. Two processes
// with one name would otherwise displace each other forever.
func (n *Node) isNameTaken(list []Member, id uint64) bool {
	i := slices.IndexFunc(list, func(m Member) bool { return m.ID == id })
	if i < 0 {
		return false
	}
	// With many members, one hears of each only now and then.
	recently := n.now.Mono - n.cfg.Request - time.Duration(len(n.liveIDs()))*n.cfg.Tick
	return slices.ContainsFunc(n.liveIDs(), func(other uint64) bool {
		m := n.members[other]
		alive := other == n.id || (m.Failed == 0 && m.HeardAt > max(recently, 0))
		return alive && other != id && m.Name == list[i].Name && m.Addr != list[i].Addr
	})
}

// supersede forgets all other members with the name, and reports whether there were any. Names are unique, so the
// member with the id has replaced them.
func (n *Node) supersede(name string, id uint64) (superseded bool) {
	for _, m := range n.others() {
		if m.Name == name && m.ID != id {
			n.markForgotten(m)
			m.Renewed = true
			superseded = true
			n.roster = nil
		}
	}
	return superseded
}

// answerHello answers a hello. If the roots differ, it also answers the first query of the search.
func (n *Node) answerHello(from *Member, id uint64, join bool, g greeting, expected uint64) {
	m := n.members[from.ID]
	if m == nil || m.Forgotten || n.left || n.joining.active {
		return
	}
	if n.lostDisk(g.seen[n.id]) {
		n.rejoinAfterDiskLoss()
		return
	}
	n.markAlive(from.ID)
	n.recordDiskPositions(g)
	n.compareClocks(from.ID, g.clock, -1)
	equal := n.data.Root() == g.root && !join
	b := codec.AppendUint64(n.header(msgBack), id)
	b = n.appendGreeting(b, from.ID, join || g.digest != n.currentRoster().digest, join || n.horizon > g.horizon)
	b = n.ownView().Append(b, n.liveIDs())
	b = codec.AppendBool(b, equal)
	n.evictOldestResponse()
	resp := &response{last: n.now.Mono, moved: map[uint64]string{}, equal: equal, join: join, floor: n.horizon}
	var answer []byte
	if !equal {
		resp.view, resp.all = n.reconIndex.View(), n.data.Snapshot()
		var err error
		if answer, err = resp.view.Answer(n.reconIndex.Opening(int(min(expected, 1<<30)))); err != nil {
			return
		}
	}
	if !n.hasUnverifiedWrites() {
		n.responses[responseKey{from.ID, id}] = resp
	} else if join && g.sure { // a joining member answers no greetings, so its time is taken from its hello
		n.recordPeerClock(from.ID, g, n.now.Mono)
	}
	n.send(m.Addr, append(codec.AppendUint(b, uint64(len(answer))), answer...))
}

// evictOldestResponse drops the longest idle response if there are too many.
func (n *Node) evictOldestResponse() {
	if len(n.responses) < maxResponses {
		return
	}
	var oldest responseKey
	for key, r := range n.responses {
		if o := n.responses[oldest]; o == nil || r.last < o.last || (r.last == o.last && key.id < oldest.id) {
			oldest = key
		}
	}
	delete(n.responses, oldest)
}

// recordDiskPosition records how far a member's disk reached.
//
// The horizon depends on each member's disk as it was when that member sent its row. So a horizon is adopted only from
// a greeting that carries the known positions of all disks. Any member that knows a horizon can then tell another that
// its disk has been rolled back, before that one adopts the horizon.
func (n *Node) recordDiskPosition(id uint64, at start) {
	if id != n.id {
		n.seen.See(id, at)
	}
}

func (n *Node) recordDiskPositions(g greeting) {
	for id, all := range g.seen {
		for _, at := range all {
			n.recordDiskPosition(id, at)
		}
	}
}

// diskPositions returns the known positions of a member's disk. The member may be this one.
func (n *Node) diskPositions(id uint64) []start {
	if id == n.id {
		return []start{n.ownDiskPosition()}
	}
	return n.seen.Of(id)
}

// lostDisk reports whether another member has seen more of this one than its disk holds.
func (n *Node) lostDisk(seen []start) bool {
	return n.cfg.Defect != TrustOldDisk && n.cfg.Defect != ForgetLog && hasLostData(n.starts, n.durableSeq(), seen)
}

// onQuery answers a question of the search.
func (n *Node) onQuery(from *Member, r *codec.Reader) error {
	id := r.Uint64()
	number := r.Uint()
	way := r.Byte()
	query := r.Rest()
	resp := n.responses[responseKey{from.ID, id}]
	if err := r.Err(); err != nil || resp == nil || resp.view == nil {
		return err
	}
	resp.last = n.now.Mono
	view := resp.view
	if way != byMethod && resp.ids == nil {
		resp.ids = resp.all.IDs()
	}
	switch way {
	case byAll:
		view = recon.Sorted(resp.ids)
	case byFilter:
		view = recon.Filters(resp.ids)
	}
	answer, err := view.Answer(query)
	if err != nil {
		return err
	}
	n.send(from.Addr, append(codec.AppendUint(codec.AppendUint64(n.header(msgAnswer), id), number), answer...))
	return nil
}

func (n *Node) onAnswer(from *Member, r *codec.Reader) error {
	s := n.sessions[r.Uint64()]
	number := r.Uint()
	answer := r.Rest()
	if err := r.Err(); err != nil {
		return err
	}
	if s == nil || s.peer != from.ID {
		return nil
	}
	if searching := s.finder != nil && s.round == 0; !searching || number != s.asked {
		return nil
	}
	return n.search(s, answer)
}

// onSwap takes in the other member's entries, and sends those that it wants. It answers once all of
// them are durable.
func (n *Node) onSwap(from *Member, r *codec.Reader) error {
	id := r.Uint64()
	round := r.Uint()
	want := r.IDs()
	entries := readEntries(r)
	last := r.Bool()
	var theirs stabilityView
	if last {
		theirs = readStability(r)
	}
	if err := r.End(); err != nil {
		return err
	}
	resp := n.responses[responseKey{from.ID, id}]
	if resp == nil || resp.view == nil || round != resp.round+1 {
		return nil
	}
	if resp.join && resp.floor != n.horizon {
		return nil // it may lack deletions that were collected since: it has to ask again
	}
	resp.last = n.now.Mono
	resp.round = round
	for _, e := range entries {
		if n.accept(e, resp.floor) == entryDropped {
			resp.broken = true
		}
	}
	served, found := n.lookUpEntries(from.ID, resp, want)
	b := codec.AppendUint64(n.header(msgSwapped), id)
	b = codec.AppendUint(codec.AppendUint(b, round), uint64(served))
	b = appendEntries(b, found)
	finish := func() {
		if resp.broken {
			return // without an answer the other gives up, too
		}
		n.send(from.Addr, b)
		if last {
			n.recordExchange(from.ID, theirs)
		}
	}
	if n.cfg.Defect == VolatileAcks {
		finish()
		return nil
	}
	n.afterDurable(finish, nil)
	return nil
}

// lookUpEntries returns the entries with the wanted ids, as many as fit into a message. served is how many of the ids
// it has handled.
func (n *Node) lookUpEntries(peer uint64, resp *response, want []uint64) (served int, found []*Entry) {
	size := 0
	for _, id := range want {
		e := n.data.ByID(id)
		if e == nil {
			if key, ok := resp.moved[id]; ok {
				e = n.data.Get(key)
			}
		}
		if e != nil && !n.assumedSent[peer][id] {
			if size += e.Size(); size > swapBytes && len(found) > 0 {
				return served, found
			}
			found = append(found, e)
		}
		served++
	}
	return served, found
}

// onDone notes that the roots were equal, and the other member's row.
func (n *Node) onDone(from *Member, r *codec.Reader) error {
	id := r.Uint64()
	theirs := readStability(r)
	if err := r.End(); err != nil {
		return err
	}
	key := responseKey{from.ID, id}
	if resp := n.responses[key]; resp != nil && resp.equal {
		delete(n.responses, key)
		n.recordExchange(from.ID, theirs)
	}
	return nil
}
