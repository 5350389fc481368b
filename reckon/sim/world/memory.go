package world

import (
	"iter"
	"math/rand/v2"
	"slices"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/sim/client"
	"github.com/reckon-bench/reckon/reckon/sim/network"
	"github.com/reckon-bench/reckon/reckon/sim/node"
)

// This file is the simulated model of the systems memory and memory-liar: one server that keeps registers in memory and
// nothing on its disk, so that a restart loses every acknowledged write. A liar does worse.

// MemorySystem returns the program of the one member. lieRate is the share of operations that it answers
// wrongly: a write is acknowledged and dropped, a read answered with an older value.
func MemorySystem(lieRate float64) node.System { return system{lieRate} }

// MemoryLies returns the lieRate of a system that System made.
func MemoryLies(s node.System) (rate float64, ok bool) {
	x, ok := s.(system)
	return x.lies, ok
}

type system struct{ lies float64 }

// memoryServer is the member's program.
type memoryServer struct {
	env      *node.Env
	rng      *rand.Rand
	lies     float64
	revision int64
	past     []history.Change
	keys     map[string][]history.Change
}

func (s system) Start(env *node.Env) (node.Program, error) {
	return &memoryServer{env: env, rng: env.Rand(), lies: s.lies, revision: 1, keys: map[string][]history.Change{}}, nil
}

// Receive answers a request at once.
func (s *memoryServer) Receive(from int, payload any) {
	r, ok := payload.(*client.Request)
	if !ok {
		return
	}
	a := &client.Response{ID: r.ID}
	lie := s.lies > 0 && s.rng.Float64() < s.lies
	if r.Op.Kind == history.Write {
		a.Revision = s.write(r.Op, lie)
	} else if past := s.keys[r.Op.Key]; len(past) > 0 {
		c := past[len(past)-1]
		if lie {
			c = past[s.rng.IntN(len(past))]
		}
		a.Value = c.Value
		a.Version = c.Version
		a.Revision = c.Revision
	}
	s.env.Send(network.Packet{To: from, Size: a.Size(), Hash: a.Hash(), Stream: true, Payload: a})
}

func (s *memoryServer) write(op *history.Op, lie bool) int64 {
	if lie {
		return s.revision
	}
	s.revision++
	c := history.Change{Revision: s.revision, Version: int64(len(s.keys[op.Key])) + 1, Key: op.Key, Value: op.Value, Member: s.env.Name()}
	s.keys[op.Key] = append(s.keys[op.Key], c)
	s.past = append(s.past, c)
	return s.revision
}

// Changes returns the server's own account of its past, since it was started.
func (s *memoryServer) Changes() iter.Seq[history.Change] { return slices.Values(s.past) }

// Status reports a member that serves and leads wherever it runs.
func (s *memoryServer) Status() node.Status {
	return node.Status{Serves: true, Leads: true, Term: 1, Revision: s.revision, Hash: uint32(s.revision)}
}
