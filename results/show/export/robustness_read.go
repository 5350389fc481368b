package export

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"strings"
	"time"

	"github.com/reckon-bench/reckon/reckon/history"
)

// ReadRobustness adds the operations of a file operations.json to the history. The error says in which operation
// of the file it is, and what was expected there. What etcd's tests do to leases is read too, but
// compactions and defragmentations, which no answer depends on, are not.
func ReadRobustness(r io.Reader, h *history.History) error {
	dec := json.NewDecoder(r)
	for n := 1; ; n++ {
		var x operation
		err := dec.Decode(&x)
		if errors.Is(err, io.EOF) && n > 1 {
			return nil
		}
		if err == nil {
			err = x.add(h)
		}
		if err != nil {
			return fmt.Errorf("operation %d: expected {\"ClientID\": 1, \"Input\": {\"Type\": \"txn\", ...}, \"Call\": 1, \"Output\": {...}, \"Return\": 2}: %w", n, err)
		}
	}
}

func (o *operation) add(h *history.History) error {
	op := history.Op{Client: "client", Process: o.ClientID, Call: time.Duration(o.Call), Return: time.Duration(o.Return), Outcome: history.OK, Store: o.Output.Revision}
	op.Due = op.Call
	if o.Output.Error != "" || o.Output.Persisted {
		op.Outcome = history.Unknown
		op.Error = o.Output.Error
		op.Store = 0
	}
	var err error
	switch in := o.Input; {
	case in.Type == compactType, in.Type == defragmentType, o.Output.ClientError != "":
		return nil
	case in.Type == grantType && in.LeaseGrant != nil:
		op.Kind = history.Write
		op.Verb = history.Grant
		op.Lease = in.LeaseGrant.LeaseID
	case in.Type == revokeType && in.LeaseRevoke != nil:
		op.Kind = history.Write
		op.Verb = history.Revoke
		op.Lease = in.LeaseRevoke.LeaseID
	case in.Type == rangeType && in.Range != nil:
		if in.Range.KeysOnly || op.Outcome != history.OK {
			return nil // it says nothing of values, or nothing
		}
		err = o.read(&op)
	case in.Type == txnType && in.Txn != nil:
		err = o.transaction(&op)
	default:
		err = fmt.Errorf("a request of type %q without its fields", in.Type)
	}
	if err == nil && (op.Kind == history.Write || op.Outcome == history.OK) {
		h.Ops = append(h.Ops, op)
	}
	return err
}

func (o *operation) read(op *history.Op) error {
	get, err := o.Input.Range.get()
	if err != nil {
		return err
	}
	if o.Output.Range == nil {
		return errors.New("a range without its answer")
	}
	get.At = o.Input.Range.Revision
	op.Txn = &history.Txn{Held: true, Then: []history.Action{get}, Answers: []history.Answer{o.Output.Range.answer(get.Do)}}
	return nil
}

func (o *operation) transaction(op *history.Op) (err error) {
	t := &history.Txn{}
	for _, c := range o.Input.Txn.Conditions {
		if c.ExpectedVersion > 0 {
			t.If = append(t.If, history.Compare{Key: c.Key, What: history.VersionOf, Is: "=", Number: c.ExpectedVersion})
		} else {
			t.If = append(t.If, history.Compare{Key: c.Key, What: history.ModifiedOf, Is: "=", Number: c.ExpectedRevision})
		}
	}
	if t.Then, err = actions(o.Input.Txn.OperationsOnSuccess); err != nil {
		return err
	}
	if t.Else, err = actions(o.Input.Txn.OperationsOnFailure); err != nil {
		return err
	}
	op.Txn = t
	if t.Writes() {
		op.Kind = history.Write
	}
	if op.Outcome != history.OK {
		return nil
	}
	out := o.Output.Txn
	if out == nil {
		return errors.New("a transaction without its answer")
	}
	t.Held = !out.Failure
	if len(out.Results) != len(t.Taken()) {
		return fmt.Errorf("a transaction of %d operations with %d results", len(t.Taken()), len(out.Results))
	}
	for i, a := range t.Taken() {
		answer := out.Results[i].answer(a.Do)
		if a.Do == history.Put || a.Do == history.Delete && answer.Count > 0 {
			op.Revision = op.Store
		}
		t.Answers = append(t.Answers, answer)
	}
	return nil
}

func actions(all []action) (out []history.Action, err error) {
	for _, a := range all {
		switch a.Type {
		case getAction:
			get, err := a.Range.get()
			if err != nil {
				return nil, err
			}
			out = append(out, get)
		case putAction:
			out = append(out, history.Action{Do: history.Put, Key: a.Put.Key, Value: a.Put.Value.text(), Lease: a.Put.LeaseID})
		case deleteAction:
			out = append(out, history.Action{Do: history.Delete, Key: a.Delete.Key})
		default:
			return nil, fmt.Errorf("an operation of type %q", a.Type)
		}
	}
	return out, nil
}

// get returns the range as an action: its end is that of a prefix, or there is none.
func (r *rangeRequest) get() (history.Action, error) {
	a := history.Action{Do: history.Get, Key: r.Start, Limit: r.Limit}
	if r.End == "" {
		return a, nil
	}
	last := len(r.End) - 1
	prefix := r.End[:last] + string([]byte{r.End[last] - 1})
	if r.End[last] == 0 || !strings.HasPrefix(r.Start, prefix) {
		return a, fmt.Errorf("the range from %q to %q: only those of a prefix can be judged", r.Start, r.End)
	}
	a.Key = prefix
	a.Prefix = true
	if r.Start != prefix {
		a.Start = r.Start
	}
	return a, nil
}

func (a *answer) answer(do history.Do) (out history.Answer) {
	out.Count = a.Count
	if do == history.Delete {
		out.Count = a.Deleted
	}
	for _, kv := range a.KVs {
		version := int64(history.Untold)
		if kv.Version != nil {
			version = *kv.Version
		}
		out.Keys = append(out.Keys, history.KV{Key: kv.Key, Value: kv.Value.text(), Modified: kv.ModRevision, Version: version})
	}
	return out
}

func (v value) text() string {
	if v.Hash != 0 {
		return fmt.Sprintf("hash %d", v.Hash)
	}
	return v.Value
}
