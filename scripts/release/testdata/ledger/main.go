// Command ledger is a user's reckon for scripts/release/violations. Its store gives out revisions again after a
// restart. Only the check "revisions" finds that, and only if methods.go or info.go is built with this file.
package main

import (
	"bytes"
	"encoding/json"
	"errors"
	"iter"
	"slices"

	"github.com/spf13/pflag"

	"github.com/reckon-bench/reckon/cmd/reckon/command"
	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/sim/client"
	"github.com/reckon-bench/reckon/reckon/sim/invariant"
	"github.com/reckon-bench/reckon/reckon/sim/network"
	"github.com/reckon-bench/reckon/reckon/sim/node"
)

func main() {
	reckon.Systems.Register(reckon.Word[reckon.System]{
		Name: "ledger",
		Doc:  "one node that numbers its writes",
		New:  func(*pflag.FlagSet) reckon.System { return ledger{} },
	})
	command.Main()
}

// A ledger can only be simulated.
type ledger struct{ reckon.System }

func (ledger) Place(nodes []string) []string { return nodes[:1] }

func (l ledger) Simulate(reckon.Setting, *invariant.Checker) (node.System, error) { return l, nil }

// An entry is a line of the file.
type entry struct {
	Key, Value                 string
	Revision, Created, Version int64
}

const file = "data/ledger"

// Start restores the entries, but not the revision.
func (ledger) Start(env *node.Env) (node.Program, error) {
	disk := env.Disk()
	if err := disk.Write(file, 0, nil, nil); err != nil {
		return nil, err
	}
	disk.SyncDirNow("data")
	text, err := disk.ReadFile(file)
	if err != nil {
		return nil, err
	}
	p := &process{env: env, latest: map[string]entry{}, revision: reckon.FirstRevision}
	decoder := json.NewDecoder(bytes.NewReader(text))
	for e := (entry{}); decoder.Decode(&e) == nil; {
		p.latest[e.Key] = e
		p.size = int(decoder.InputOffset())
	}
	return p, errors.Join(disk.Truncate(file, p.size), disk.SyncNow(file))
}

type process struct {
	env      *node.Env
	latest   map[string]entry
	revision int64
	size     int // of the file
}

func (p *process) Receive(from int, payload any) {
	request, ok := payload.(*client.Request)
	if !ok {
		return
	}
	if request.Op.Kind == history.Write {
		if err := p.write(request.Op.Key, request.Op.Value); err != nil {
			p.env.Exit(err)
			return
		}
	}
	e := p.latest[request.Op.Key]
	r := &client.Response{
		ID: request.ID, Value: e.Value, Revision: e.Revision, Created: e.Created, Version: e.Version, Store: p.revision,
	}
	p.env.Send(network.Packet{To: from, Size: r.Size(), Hash: r.Hash(), Stream: true, Payload: r})
}

func (p *process) write(key, value string) error {
	p.revision++
	e := p.latest[key]
	if e.Version == 0 {
		e.Created = p.revision
	}
	e = entry{key, value, p.revision, e.Created, e.Version + 1}
	line, _ := json.Marshal(e) // strings and numbers cannot fail
	err := errors.Join(p.env.Disk().Write(file, p.size, line, nil), p.env.Disk().SyncNow(file))
	p.size += len(line)
	p.latest[key] = e
	return err
}

func (p *process) Status() node.Status {
	return node.Status{Serves: true, Leads: true, Term: 1, Revision: p.revision}
}

func (*process) Changes() iter.Seq[history.Change] { return slices.Values([]history.Change{}) }
