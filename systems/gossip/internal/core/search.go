package core

import (
	"errors"
	"slices"

	"github.com/reckon-bench/reckon/systems/gossip/internal/codec"
	"github.com/reckon-bench/reckon/systems/gossip/internal/recon"
)

// The ways to search a difference, as a question names them.
const (
	byMethod = iota // of the cluster
	byAll           // all ids, which always works
	byFilter        // Bloom filters first
)

// widenSearch restarts the search after the method gave up: with filters, then with all ids.
func (n *Node) widenSearch(s *session) {
	if s.way == byMethod {
		ids := n.data.IDs()
		if f, ok := recon.NewFiltered(n.reconIndex, ids); ok {
			s.way = byFilter
			s.finder = f
			s.root, s.mine, s.moved = n.data.Root(), n.ownView(), map[uint64]string{}
			return
		}
	}
	n.compareAll(s)
}

// compareAll restarts the search with the method full.
func (n *Node) compareAll(s *session) {
	s.way = byAll
	s.root, s.mine, s.moved = n.data.Root(), n.ownView(), map[uint64]string{}
	s.finder = recon.NewFull(n.data.IDs())
}

// search takes an answer and asks the next question, or begins to swap.
func (n *Node) search(s *session, answer []byte) error {
	s.last = n.now.Mono
	err := s.finder.Answered(answer)
	if errors.Is(err, recon.ErrTooLarge) && s.way != byAll {
		n.Counters.TooLarge++
		n.widenSearch(s)
	} else if err != nil {
		delete(n.sessions, s.id)
		n.Counters.Broken++
		return err
	}
	return n.sendNextQuery(s)
}

func (n *Node) sendNextQuery(s *session) error {
	if q := s.finder.Query(); q != nil {
		s.asked++
		b := codec.AppendUint64(n.header(msgQuery), s.id)
		b = codec.AppendUint(b, s.asked)
		way := s.way
		if f, ok := s.finder.(*recon.Filtered); ok && !f.Filtering() {
			way = byMethod // the filters have done their part
		}
		b = append(b, way)
		n.send(s.addr, append(b, q...))
		return nil
	}
	remote, local := s.finder.Difference()
	n.expectedDiff = 0.7*n.expectedDiff + 0.3*float64(len(remote)+len(local)) // a moving average
	s.missing = slices.Clone(remote)
	n.selectEntriesToSend(s, local)
	n.swap(s)
	return nil
}
