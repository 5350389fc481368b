package export

import (
	"encoding/json"
	"fmt"
	"io"
	"strings"
	"time"

	"github.com/reckon-bench/reckon/reckon/history"
)

// InexpressibleError is the error of a record that the format cannot express. Nothing misbehaved.
type InexpressibleError struct{ Err error }

func (e InexpressibleError) Error() string { return e.Err.Error() }

// Unwrap returns what the format cannot express.
func (e InexpressibleError) Unwrap() error { return e.Err }

// writeRobustness writes what the validators of etcd's robustness tests read. They want a store that
// was empty at first, and see that by a read that found revision 1: reckon starts every store empty,
// so that one is put before all others. Operations that certainly had no effect are left out, and
// serializable reads, which their model does not have. So are final reads: by then reckon has asked
// members, by writes of its own, whether they serve. each calls do with the operations of the run.
func writeRobustness(w io.Writer, each func(do func(*history.Op) error) error) error {
	enc := json.NewEncoder(w)
	enc.SetIndent("", "  ")
	empty := operation{
		Input: request{Type: rangeType, Range: &rangeRequest{Start: history.ServingKey}}, Call: 1, Return: 2,
		Output: response{Range: &answer{KVs: []keyValue{}}, Revision: 1},
	}
	if err := enc.Encode(empty); err != nil {
		return err
	}
	return each(func(o *history.Op) error {
		if o.Stage == history.Final || o.Stage == history.Probing || o.Serializable || o.Unobserved ||
			o.Outcome == history.Failed || o.Outcome == history.Unknown && o.Kind == history.Read {
			return nil
		}
		out, err := operationOf(o)
		if err != nil {
			return InexpressibleError{Err: fmt.Errorf("%v: %w", o, err)}
		}
		return enc.Encode(out)
	})
}

func operationOf(o *history.Op) (out operation, err error) {
	const shift = 10 * time.Nanosecond // after the read of the empty store
	// A process may call its next operation at the instant at which the last one returned. Their
	// validators take that for two at once, so each returns a nanosecond earlier.
	out = operation{ClientID: o.Process + 1, Call: int64(o.Call + shift), Return: int64(max(o.Return-1, o.Call+1) + shift)}
	t := o.Txn
	switch {
	case o.Verb == history.API:
		return out, fmt.Errorf("etcd's model does not have the requests of the workload api")
	case o.Verb != history.Data || o.Lease != 0:
		return out, fmt.Errorf("etcd's model does not have leases that expire")
	case o.Lock != "":
		return out, fmt.Errorf("locks change keys that are no operations of the record")
	case o.Kind == history.Read && t == nil:
		t = &history.Txn{Held: true, Then: []history.Action{{Do: history.Get, Key: o.Key}}, Answers: []history.Answer{{}}}
		if o.Version != 0 {
			t.Answers[0] = history.Answer{Count: 1, Keys: []history.KV{{Key: o.Key, Value: o.Value, Modified: o.Revision, Version: o.Version}}}
		}
	case o.Delete:
		t = &history.Txn{Held: true, Then: []history.Action{{Do: history.Delete, Key: o.Key}}, Answers: []history.Answer{{Count: min(o.Revision, 1)}}}
	case t == nil:
		t = &history.Txn{Held: true, Then: []history.Action{{Do: history.Put, Key: o.Key, Value: o.Value}}, Answers: []history.Answer{{}}}
	}
	if o.Outcome == history.OK && o.Store == 0 {
		return out, fmt.Errorf("its answer lacks the store's revision")
	}
	if out.Input, err = requestOf(t); err != nil {
		return out, err
	}
	if o.Outcome == history.Unknown {
		out.Output.Error = "unknown outcome"
		return out, nil
	}
	out.Output.Revision = o.Store
	answers := make([]answer, len(t.Answers))
	for i, a := range t.Answers {
		answers[i] = answerOf(t.Taken()[i].Do, a)
	}
	if t.IsRange() {
		out.Output.Range = &answers[0]
	} else {
		out.Output.Txn = &txnAnswer{Failure: !t.Held, Results: answers}
	}
	return out, nil
}

func requestOf(t *history.Txn) (in request, err error) {
	if t.IsRange() {
		a := t.Then[0]
		get := rangeOf(a)
		get.Revision = a.At
		return request{Type: rangeType, Range: &get}, nil
	}
	txn := &txnRequest{}
	for _, c := range t.If {
		x := condition{Key: c.Key}
		switch {
		case c.Prefix:
			return in, fmt.Errorf("etcd's model does not have the condition %v", c)
		case c.Is == "=" && c.What == history.ModifiedOf:
			x.ExpectedRevision = c.Number
		case c.Is == "=" && c.What == history.VersionOf && c.Number > 0:
			x.ExpectedVersion = c.Number
		default:
			return in, fmt.Errorf("etcd's model does not have the condition %v", c)
		}
		txn.Conditions = append(txn.Conditions, x)
	}
	if txn.OperationsOnSuccess, err = actionsOf(t.Then); err != nil {
		return in, err
	}
	txn.OperationsOnFailure, err = actionsOf(t.Else)
	return request{Type: txnType, Txn: txn}, err
}

func actionsOf(actions []history.Action) (all []action, err error) {
	for _, a := range actions {
		x := action{}
		switch {
		case a.Do == history.Get && a.At == 0:
			x.Type = getAction
			x.Range = rangeOf(a)
		case a.Do == history.Put && a.Lease == 0:
			x.Type = putAction
			x.Put = put{Key: a.Key, Value: value{Value: a.Value}}
		case a.Do == history.Delete && !a.Prefix:
			x.Type = deleteAction
			x.Delete.Key = a.Key
		default:
			return nil, fmt.Errorf("etcd's model does not have %v", a)
		}
		all = append(all, x)
	}
	return all, nil
}

func rangeOf(a history.Action) rangeRequest {
	r := rangeRequest{Start: max(a.Key, a.Start), Limit: a.Limit}
	if a.Prefix {
		r.End = endOf(a.Key)
	}
	return r
}

// endOf returns the first key after all that begin with the prefix, as etcd's client does.
func endOf(prefix string) string {
	rest := prefix
	for strings.HasSuffix(rest, "\xff") {
		rest = rest[:len(rest)-1]
	}
	if rest == "" {
		return "\x00"
	}
	return rest[:len(rest)-1] + string([]byte{rest[len(rest)-1] + 1})
}

// answerOf returns the answer to an action. Their model compares deeply: a range that found
// nothing has an empty list, anything else has none.
func answerOf(do history.Do, a history.Answer) (out answer) {
	if do != history.Get {
		out.Deleted = a.Count
		return out
	}
	out.KVs = []keyValue{}
	out.Count = a.Count
	for _, kv := range a.Keys {
		out.KVs = append(out.KVs, keyValue{Key: kv.Key, Value: value{Value: kv.Value}, ModRevision: kv.Modified, Version: &kv.Version})
	}
	return out
}
