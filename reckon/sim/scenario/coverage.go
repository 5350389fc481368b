package scenario

import (
	"go.etcd.io/raft/v3"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/sim/etcdmodel"
	"github.com/reckon-bench/reckon/reckon/sim/loop"
	"github.com/reckon-bench/reckon/reckon/sim/network"
	"github.com/reckon-bench/reckon/reckon/sim/node"
	"github.com/reckon-bench/reckon/reckon/sim/world"
)

// The code in coverage*.go counts what scenarios of simulated etcd exercise: raft's messages and states, injections,
// calls of fault hooks, and which injections were in effect at the same time. What random scenarios never reach is not
// tested by them, however many there are.

// A CoverageGroup is a kind of thing that is counted.
type CoverageGroup string

// The groups.
const (
	CoverageSent      CoverageGroup = "sent"   // messages between members' rafts, by kind
	CoverageLost      CoverageGroup = "lost"   // on their way
	CoverageTwice     CoverageGroup = "twice"  // arrivals of a message that had arrived before
	CoverageStep      CoverageGroup = "step"   // from one of raft's states to another
	CoverageInjection CoverageGroup = "strike" // by kind
	CoveragePair      CoverageGroup = "pair"   // of kinds of injections that overlapped
	CoverageCall      CoverageGroup = "call"   // of a fault hook, by its name
)

// An CoverageItem is one thing that a scenario may reach.
type CoverageItem struct {
	Group CoverageGroup
	Name  string
}

// Coverage is how often a run reached each item.
type Coverage map[CoverageItem]int

// Raft's steps. A leader that steps down without a new term has done so by CheckQuorum.
const (
	toPreCandidate  = "follower to pre-candidate"
	toCandidate     = "follower to candidate"
	preElected      = "pre-candidate to candidate"
	preRefused      = "pre-candidate to follower"
	elected         = "candidate to leader"
	refused         = "candidate to follower"
	again           = "candidate to candidate of the next term"
	againWithAsking = "candidate to pre-candidate"
	deposed         = "leader to follower, by a later term"
	quorumLost      = "leader to follower, by CheckQuorum"
	installed       = "snapshot of the leader installed"
)

func steps() []string {
	return []string{toPreCandidate, toCandidate, preElected, preRefused, elected, refused, again, againWithAsking, deposed, quorumLost, installed}
}

// stepOf returns the step between two states of one program, "" where there is none.
func stepOf(a, b etcdmodel.RaftState) string {
	type change struct{ from, to raft.StateType }
	switch (change{a.State, b.State}) {
	case change{raft.StateFollower, raft.StatePreCandidate}:
		return toPreCandidate
	case change{raft.StateFollower, raft.StateCandidate}:
		return toCandidate
	case change{raft.StatePreCandidate, raft.StateCandidate}:
		return preElected
	case change{raft.StatePreCandidate, raft.StateFollower}:
		return preRefused
	case change{raft.StateCandidate, raft.StateLeader}:
		return elected
	case change{raft.StateCandidate, raft.StateFollower}:
		return refused
	case change{raft.StateCandidate, raft.StatePreCandidate}:
		return againWithAsking
	case change{raft.StateCandidate, raft.StateCandidate}:
		if a.Term != b.Term {
			return again
		}
		return ""
	case change{raft.StateLeader, raft.StateFollower}:
		if a.Term == b.Term {
			return quorumLost
		}
		return deposed
	}
	if a.State != b.State {
		return a.State.String() + " to " + b.State.String() // which raft excludes
	}
	return ""
}

// A counter counts what its world does.
type counter struct {
	Coverage
	arrived map[any]bool // messages
	members []*member
}

// A member is what is known of a host's raft.
type member struct {
	*node.Node
	server *etcdmodel.Server // the latest, which may have been killed
	last   etcdmodel.RaftState
}

// RunWithCoverage is like Run, and also returns what the run reached.
func (s Scenario) RunWithCoverage() (*world.World, Coverage, error) {
	w, err := s.World()
	if err != nil {
		return nil, nil, err
	}
	defer w.Close()
	c := &counter{Coverage: Coverage{}, arrived: map[any]bool{}}
	for _, all := range [][]*node.Node{w.Nodes, w.Spares} {
		for _, n := range all {
			c.members = append(c.members, &member{Node: n})
		}
	}
	w.Network.Tap(func(p network.Packet) { c.count(CoverageSent, p.Payload) })
	w.Network.OnTrip(c.trip)
	w.Loop.AfterEach(c.after)
	err = s.Play(w)
	c.countInjections(w.History.Events)
	return w, c.Coverage, err
}

func (c *counter) count(g CoverageGroup, payload any) {
	if kind := messageOf(payload); kind != "" {
		c.Coverage[CoverageItem{g, kind}]++
	}
}

func (c *counter) trip(t network.Trip) {
	switch {
	case t.Lost:
		c.count(CoverageLost, t.Payload)
	case c.arrived[t.Payload]:
		c.count(CoverageTwice, t.Payload)
	default:
		c.arrived[t.Payload] = true
	}
}

// after compares what raft is on the event's host with what it was. An injection may have killed the
// program as soon as it did something, and before this is called.
func (c *counter) after(e loop.Event) {
	if e.Subject < 0 || e.Subject >= len(c.members) {
		return
	}
	m := c.members[e.Subject]
	if s, ok := m.Program().(*etcdmodel.Server); ok && s != m.server {
		m.server, m.last = s, etcdmodel.RaftState{Term: s.RaftState().Term} // raft starts as a follower
	}
	if m.server == nil {
		return
	}
	now := m.server.RaftState()
	if step := stepOf(m.last, now); step != "" {
		c.Coverage[CoverageItem{CoverageStep, step}]++
	}
	if now.Installed > m.last.Installed {
		c.Coverage[CoverageItem{CoverageStep, installed}]++
	}
	m.last = now
}

// countInjections counts what the record has of injections.
func (c *counter) countInjections(events []history.Event) {
	active := map[int]Kind{}
	for _, e := range events {
		n, _ := e.InjectionNumber()
		switch e.Kind {
		case history.Healed:
			delete(active, n)
		case history.Injected:
			call, err := world.ParseCall(e.Subject)
			if err != nil {
				continue
			}
			c.Coverage[CoverageItem{CoverageCall, call.Hook()}]++
			kind := KindOf(call)
			if kind == "" {
				continue
			}
			c.Coverage[CoverageItem{CoverageInjection, string(kind)}]++
			for _, other := range active {
				c.Coverage[CoverageItem{CoveragePair, pair(kind, other)}]++
			}
			active[n] = kind
		}
	}
}

func pair(a, b Kind) string { return string(min(a, b)) + " + " + string(max(a, b)) }
