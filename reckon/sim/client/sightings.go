package client

import (
	"github.com/reckon-bench/reckon/reckon/history"
)

// sightings are what a client last saw of the store, as the real one remembers it: compare-and-swaps
// compare with it, appends add to it, and reads of the past go back from it.
type sightings struct {
	newest int64
	keys   map[string]history.Sighting
}

func newSightings() sightings { return sightings{keys: map[string]history.Sighting{}} }

// pastBy is how many revisions a read of the past goes back (systems/etcd/do.go).
const pastBy = 50

func (s *sightings) saw(key, value string, modified, store int64) {
	s.newest = max(s.newest, store)
	s.keys[key] = history.Sighting{Modified: modified, Value: value}
}

// fill fills in what the client knows, and returns the operation as it is sent.
func (s *sightings) fill(op *history.Op) *history.Op {
	if op.Txn == nil {
		return op
	}
	filled, then := op.Txn.Fill(func(key string) history.Sighting { return s.keys[key] }, max(s.newest-pastBy, 1))
	op.Txn = filled
	sent := *op
	sent.Txn = &history.Txn{If: filled.If, Then: then, Else: filled.Else}
	return &sent
}

// take gives the operation its answer.
func (s *sightings) take(x *call, r *Response) {
	op := &x.op
	op.Store = r.Store
	op.Revision = r.Revision
	switch {
	case op.Verb != history.Data:
		op.TTL = r.TTL
	case op.Txn != nil:
		t := *op.Txn
		t.Held = r.Held
		t.Answers = r.Answers
		op.Txn = &t
		s.learn(x.ask.Txn, r)
	case op.Kind == history.Write:
		if !op.Delete {
			s.saw(op.Key, op.Value, op.Revision, op.Store)
		}
	default:
		op.Value = r.Value
		op.Version = r.Version
		op.Created = r.Created
		s.saw(op.Key, op.Value, op.Revision, op.Store)
	}
}

// learn remembers what a transaction answered.
func (s *sightings) learn(sent *history.Txn, r *Response) {
	actions := sent.Else
	if r.Held {
		actions = sent.Then
	}
	for i := range r.Answers {
		if i < len(actions) && actions[i].Do == history.Put {
			s.saw(actions[i].Key, actions[i].Value, r.Revision, r.Store)
		}
		for _, kv := range r.Answers[i].Keys {
			s.saw(kv.Key, kv.Value, kv.Modified, r.Store)
		}
	}
}
