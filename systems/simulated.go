package systems

import (
	"fmt"
	"strconv"
	"time"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/sim/invariant"
	simulated "github.com/reckon-bench/reckon/reckon/sim/memory"
	"github.com/reckon-bench/reckon/reckon/sim/node"
	"github.com/reckon-bench/reckon/reckon/sim/raftkv"
	members "github.com/reckon-bench/reckon/systems/internal/gossip/simulated"
	"github.com/reckon-bench/reckon/systems/internal/gossip/wal"
)

// This file implements store.Simulable for the systems of this package.

// Simulate returns etcd as the simulator has it: its raft, log and snapshots.
func (e *etcd) Simulate(s reckon.Setting, c *invariant.Checker) (node.System, error) {
	if !e.builtIn() {
		return nil, fmt.Errorf("only the etcd that is built in can be simulated, as its raft is: leave @%v out", e.edition)
	}
	if e.reads != linearizable {
		return nil, fmt.Errorf("--reads %s: cannot be simulated; %s can", e.reads, linearizable)
	}
	o := raftkv.Etcd(len(s.Nodes), s.ElectionTimeout, e.preVote)
	o.Streams, o.Checker = true, c
	for _, f := range e.flags {
		if f == (assignment{"quota-backend-bytes", strconv.Itoa(defaultQuotaBytes)}) {
			continue // --etcd-config adds etcd's own default, and the simulated store has no quota
		}
		n, err := strconv.ParseUint(f.value, 10, 64)
		switch f.name {
		case "snapshot-count":
			o.SnapshotCount = n
		case "experimental-snapshot-catchup-entries", "snapshot-catchup-entries":
			o.CatchUp = n
		case "heartbeat-interval":
			o.Heartbeat = time.Duration(n) * time.Millisecond
		default:
			return nil, fmt.Errorf("--etcd-flag %s: cannot be simulated; snapshot-count, "+
				"snapshot-catchup-entries and heartbeat-interval can", f.name)
		}
		if err != nil {
			return nil, fmt.Errorf("--etcd-flag %s=%s: want a whole number", f.name, f.value)
		}
	}
	o.Log.SegmentSize = 64 << 20 // as etcd's
	return raftkv.System(o), o.Validate()
}

// Simulate returns gossip's members. They run the real state machine on a simulated log.
func (g *gossipStore) Simulate(s reckon.Setting, _ *invariant.Checker) (node.System, error) {
	if d := wal.Durability(g.tuning.Durability); d != wal.Sync {
		return nil, fmt.Errorf("--durability %s: cannot be simulated; %s can", d, wal.Sync)
	}
	return members.System(members.Options{Nodes: s.Nodes, Config: g.tuning.Core(), Rank: g.rank}), g.tuning.Valid()
}

// Simulate returns the one server of memory and memory-liar.
func (s *memory) Simulate(reckon.Setting, *invariant.Checker) (node.System, error) {
	if s.lies != nil {
		return simulated.System(s.lies.rate), nil
	}
	return simulated.System(0), nil
}
