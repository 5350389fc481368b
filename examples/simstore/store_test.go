// Package simstore shows how to test a store of your own in the simulator. It needs no privileges.
//
//	go test ./examples/simstore                 # passes
//	go test ./examples/simstore -forget-sync    # fails: a power cut loses acknowledged writes
package simstore

import (
	"bytes"
	"encoding/json"
	"errors"
	"iter"
	"slices"

	"github.com/spf13/pflag"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/sim/client"
	"github.com/reckon-bench/reckon/reckon/sim/invariant"
	"github.com/reckon-bench/reckon/reckon/sim/network"
	"github.com/reckon-bench/reckon/reckon/sim/node"
)

func init() {
	reckon.Systems.Register(reckon.Word[reckon.System]{
		Name: "simstore", Doc: "one node that appends its writes to a log",
		New: func(fs *pflag.FlagSet) reckon.System {
			s := new(system)
			fs.BoolVar(&s.forgetSync, "forget-sync", false, "acknowledge writes without syncing them")
			return s
		},
	})
}

type system struct {
	reckon.System // nil: only real runs call its methods
	forgetSync    bool
}

var _ reckon.Placer = (*system)(nil)

// Place runs the store on the first node only.
func (*system) Place(nodes []string) []string { return nodes[:1] }

func (s *system) Simulate(reckon.Setting, *invariant.Checker) (node.System, error) { return s, nil }

const logFile = "data/log"

// Start runs at every boot. It replays the log, and cuts off a torn end.
func (s *system) Start(env *node.Env) (node.Program, error) {
	disk := env.Disk()
	if err := disk.Write(logFile, 0, nil, nil); err != nil { // creates it
		return nil, err
	}
	disk.SyncDirNow("data")
	log, err := disk.ReadFile(logFile)
	if err != nil {
		return nil, err
	}
	st := &store{system: s, env: env, values: map[string]string{}}
	for d, r := json.NewDecoder(bytes.NewReader(log)), (record{}); d.Decode(&r) == nil; {
		st.values[r.Key] = r.Value
		st.size = int(d.InputOffset())
	}
	return st, errors.Join(disk.Truncate(logFile, st.size), disk.SyncNow(logFile))
}

type record struct{ Key, Value string }

// A store is the running program.
type store struct {
	*system
	env    *node.Env
	values map[string]string
	size   int // of the log
}

// Receive handles a client's read or write.
func (s *store) Receive(from int, payload any) {
	request, ok := payload.(*client.Request)
	if !ok {
		return
	}
	r := record{request.Op.Key, request.Op.Value}
	reply := func() {
		a := &client.Response{ID: request.ID, Value: s.values[r.Key]}
		s.env.Send(network.Packet{To: from, Size: a.Size(), Hash: a.Hash(), Stream: true, Payload: a})
	}
	if request.Op.Kind != history.Write {
		reply()
		return
	}
	commit := s.env.Done(func(err error) {
		if err != nil {
			s.env.Exit(err)
			return
		}
		s.values[r.Key] = r.Value
		reply()
	})
	entry, _ := json.Marshal(r) // strings always encode
	err := s.env.Disk().Write(logFile, s.size, entry, nil)
	s.size += len(entry)
	if err != nil || s.forgetSync {
		commit(err)
		return
	}
	s.env.Disk().Sync(logFile, commit)
}

func (*store) Status() node.Status { return node.Status{Serves: true, Leads: true, Term: 1} }

// Changes is empty, so the checks rely on what clients read.
func (*store) Changes() iter.Seq[history.Change] { return slices.Values([]history.Change{}) }
