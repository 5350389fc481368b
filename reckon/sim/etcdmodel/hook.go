package etcdmodel

import (
	"fmt"

	"go.etcd.io/raft/v3/raftpb"

	"github.com/reckon-bench/reckon/reckon/sim/node"
)

// This file has what fault hooks need to know of etcd.

var (
	_ node.Cloner = (*system)(nil)
	_ node.Forger = (*system)(nil)
	_ node.Mirror = (*system)(nil)
)

// Clone gives the host the identity of another.
func (s *system) Clone(host, of int) (apart func()) {
	before := s.IDs[host]
	s.IDs[host] = s.IDs[of]
	return func() { s.IDs[host] = before }
}

// Forge makes up a message.
func (s *system) Forge(kind string, from, to int, term uint64) (any, error) {
	m := &raftpb.Message{From: new(s.IDs[from]), To: new(s.IDs[to]), Term: new(term)}
	switch kind {
	case node.OrderToStand:
		m.Type = raftpb.MsgTimeoutNow.Enum()
	case node.VoteRequest:
		m.Type = raftpb.MsgVote.Enum()
		m.Term = new(term + 1)
		m.Index = new(uint64(1))
		m.LogTerm = new(uint64(1))
	case node.Heartbeat:
		m.Type = raftpb.MsgHeartbeat.Enum()
		m.Term = new(term + 1)
	case node.Acknowledgement:
		m.Type, m.Index = raftpb.MsgAppResp.Enum(), new(s.lastOf(to))
	default:
		return nil, fmt.Errorf("no message %q can be made up", kind)
	}
	return False(m), nil
}

// lastOf returns the last index of the log on the host's disk.
func (s *system) lastOf(host int) uint64 {
	v := s.media[host]
	if v == nil {
		return 0
	}
	v.Update()
	return v.Last()
}

// Differ compares the logs on two disks, up to what both have and the cluster has committed. By log
// matching, entries of one index and term are the same.
func (s *system) Differ(a, b int) error {
	x := s.media[a]
	y := s.media[b]
	if x == nil || y == nil {
		return fmt.Errorf("hosts %d and %d have not both been started", a, b)
	}
	x.Update()
	y.Update()
	last := min(x.Last(), y.Last())
	if s.Checker != nil {
		last = min(last, s.Checker.Committed())
	}
	for i := walFirst.Index; i <= last; i++ {
		if p, q := x.TermOf(i), y.TermOf(i); p != 0 && q != 0 && p != q {
			return fmt.Errorf("at index %d one has the entry of term %d, and the other that of term %d", i, p, q)
		}
	}
	return nil
}
