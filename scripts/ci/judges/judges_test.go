// Package judges asks three programs about the same histories: reckon's checks, porcupine, and the
// validators of etcd's robustness tests. It is a module of its own, so that etcd's tests are no
// dependency of reckon:
//
//	go test -v .                                  100 generated histories, honest and with a lie
//	go test -v . -args -runs '/path/runs/*'       recorded runs as well
package judges

import (
	"bytes"
	"cmp"
	"flag"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"go.etcd.io/etcd/tests/v3/robustness/model"
	"go.etcd.io/etcd/tests/v3/robustness/report"
	"go.etcd.io/etcd/tests/v3/robustness/validate"
	"go.uber.org/zap"

	"github.com/reckon-bench/reckon/reckon/check"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/judge/foreign"
	"github.com/reckon-bench/reckon/results/show/export"
)

var (
	generated = flag.Int("generated", 100, "how many generated histories are judged")
	runs      = flag.String("runs", "", "judge the recorded runs of this pattern as well")
)

// limit bounds the search of each judge, which grows quickly with writes of unknown outcome.
const limit = 20 * time.Second

// TestJudgesAgree: an honest history is valid for all judges, and one with a lie for none.
func TestJudgesAgree(t *testing.T) {
	for seed := range *generated {
		registers := seed%2 == 0
		h := generate(uint64(seed), registers)
		agree(t, fmt.Sprintf("history %d", seed), h, registers, check.Valid)
		if !lie(h) {
			t.Errorf("history %d has no read that could be stale", seed)
			continue
		}
		agree(t, fmt.Sprintf("history %d with a stale read", seed), h, registers, check.Invalid)
	}
}

// TestRecordedRuns does the same with runs that reckon recorded.
func TestRecordedRuns(t *testing.T) {
	if *runs == "" {
		t.Skip("no -runs were named")
	}
	paths, err := filepath.Glob(*runs)
	if err != nil || len(paths) == 0 {
		t.Fatalf("no run is in %s: %v", *runs, err)
	}
	for _, path := range paths {
		dir, err := results.Open(path)
		require.NoError(t, err)
		h, _, err := dir.History()
		require.NoError(t, err)
		agree(t, path, h, false, check.Valid)
		if lie(h) {
			agree(t, path+" with a stale read", h, false, check.Invalid)
		}
	}
}

// agree asks all judges. Each must decide, unless -runs is given: a recorded run may be too long for a search.
func agree(t *testing.T, name string, h *history.History, registers bool, want check.Verdict) {
	t.Helper()
	verdicts := map[string]check.Verdict{"reckon": check.Revisions(h).Verdict, "etcd": etcds(t, h)}
	if registers {
		verdicts["porcupine"] = porcupines(t, h)
	}
	for judge, v := range verdicts {
		switch {
		case v == want:
		case v == check.Unknown && *runs != "":
			t.Logf("%s: %s did not decide", name, judge)
		default:
			t.Errorf("%s: %s says %v, want %v", name, judge, v, want)
		}
	}
}

// etcds asks the validators of etcd's robustness tests, through the files that they read.
func etcds(t *testing.T, h *history.History) check.Verdict {
	t.Helper()
	return verdictOf(validated(t, h, nil).Linearization.Status)
}

// etcdsOfWatches asks them about the watch streams, given the store's own account of its changes in
// place of the members' logs.
func etcdsOfWatches(t *testing.T, h *history.History) check.Verdict {
	t.Helper()
	var persisted []model.EtcdRequest
	for i, c := range h.Changes {
		if i == 0 || c.Revision != h.Changes[i-1].Revision {
			persisted = append(persisted, model.EtcdRequest{Type: model.Txn, Txn: &model.TxnRequest{}})
		}
		op := model.EtcdOperation{Type: model.PutOperation, Put: model.PutOptions{Key: c.Key, Value: model.ToValueOrHash(c.Value)}}
		if c.Deleted {
			op = model.EtcdOperation{Type: model.DeleteOperation, Delete: model.DeleteOptions{Key: c.Key}}
		}
		txn := persisted[len(persisted)-1].Txn
		txn.OperationsOnSuccess = append(txn.OperationsOnSuccess, op)
	}
	return verdictOf(validated(t, h, persisted).Watch.Status)
}

func verdictOf(s validate.ResultStatus) check.Verdict {
	switch s {
	case validate.Success:
		return check.Valid
	case validate.Failure:
		return check.Invalid
	}
	return check.Unknown // out of time
}

// validated returns what etcd's validators say of the history.
func validated(t *testing.T, h *history.History, persisted []model.EtcdRequest) validate.RobustnessResult {
	t.Helper()
	run := export.Run{Each: all(h.Ops), Notices: all(h.Notices)}
	dir := t.TempDir()
	client := filepath.Join(dir, "client-0")
	require.NoError(t, os.Mkdir(client, 0o700))
	for format, name := range map[string]string{"etcd-robustness": "operations.json", "etcd-watches": "watch.json"} {
		var b bytes.Buffer
		require.NoError(t, export.Write(&b, format, run))
		require.NoError(t, os.WriteFile(filepath.Join(client, name), b.Bytes(), 0o600))
	}
	reports, err := report.LoadClientReports(dir)
	require.NoError(t, err)
	r := validate.ValidateAndReturnVisualize(zap.NewNop(), validate.Config{}, reports, persisted, limit)
	if err := r.Assumptions.Error(); err != nil {
		t.Fatalf("an assumption of etcd's validators does not hold: %v", err)
	}
	return r
}

// all returns a function that calls do with each element.
func all[T any](list []T) func(do func(*T) error) error {
	return func(do func(*T) error) error {
		for i := range list {
			if err := do(&list[i]); err != nil {
				return err
			}
		}
		return nil
	}
}

// TestWatches: streams that got every event are valid for both judges, and those with one that was
// left out, repeated, or swapped with the next for none.
func TestWatches(t *testing.T) {
	lies := map[string]func(n []history.Notice) []history.Notice{
		"honest":       func(n []history.Notice) []history.Notice { return n },
		"left out":     func(n []history.Notice) []history.Notice { return slices.Delete(n, 7, 8) },
		"repeated":     func(n []history.Notice) []history.Notice { return slices.Insert(n, 7, n[7]) },
		"out of order": func(n []history.Notice) []history.Notice { n[7], n[8] = n[8], n[7]; return n },
	}
	for seed := range uint64(*generated / 10) {
		for lie, tell := range lies {
			h := generate(seed, false)
			from := int64(2 + seed)
			h.Notices = tell(streamed(h, from))
			want := check.Invalid
			if lie == "honest" {
				want = check.Valid
			}
			if r := check.Watch(h); r.Verdict != want {
				t.Errorf("history %d, %s: reckon says %v", seed, lie, r)
			}
			if v := etcdsOfWatches(t, h); v != want {
				t.Errorf("history %d, %s: etcd's validators say %v", seed, lie, v)
			}
		}
	}
}

// streamed returns what a stream on all keys gets from the revision on, a message for each revision.
func streamed(h *history.History, from int64) []history.Notice {
	all := []history.Notice{
		{Stream: "c1/0", Kind: history.WatchOpened, Key: "k", Prefix: true, From: from},
		{Stream: "c1/0", Kind: history.WatchCreated, Store: 1},
	}
	newest := int64(0)
	for _, c := range h.Changes {
		if newest = c.Revision; newest >= from {
			all = append(all, history.Notice{Stream: "c1/0", Kind: history.WatchEvents, Store: newest, Changes: []history.Change{c}})
		}
	}
	return append(all, history.Notice{Stream: "c1/0", Kind: history.WatchProgress, Store: newest}, history.Notice{Stream: "c1/0", Kind: history.WatchClosed})
}

// porcupines has porcupine search for an order of each key by itself.
func porcupines(t *testing.T, h *history.History) check.Verdict {
	t.Helper()
	var all foreign.History
	for _, o := range h.Ops {
		if o.Outcome == history.Failed {
			continue
		}
		x := foreign.Op{Process: o.Process, Do: o.Kind.String(), Key: o.Key, Value: o.Value, Unknown: o.Outcome == history.Unknown, Call: int64(o.Call), End: int64(o.Return)}
		x.Nil = o.Kind == history.Read && o.Version == 0
		all = append(all, x)
	}
	v, err := all.Judge(foreign.Promise{Model: "register"}, limit)
	require.NoError(t, err)
	return v.Verdict
}

// generate returns a history that is valid by construction: each operation takes effect at an instant
// between its call and its return. registers leaves out all but reads and writes of single keys.
func generate(seed uint64, registers bool) *history.History {
	const ops, keys = 300, 5
	rng := rand.New(rand.NewPCG(seed, 16))
	h := &history.History{Ops: make([]history.Op, ops)}
	order := make([]int, ops)
	at := make([]time.Duration, ops)
	for i := range h.Ops {
		o := &h.Ops[i]
		*o = history.Op{Client: "c1", Process: i, Outcome: history.OK, Key: fmt.Sprint("k", rng.IntN(keys)), Call: time.Duration(i) * time.Millisecond}
		took := time.Duration(1+rng.IntN(4000)) * time.Microsecond
		o.Return, at[i], order[i] = o.Call+took, o.Call+time.Duration(rng.Int64N(int64(took))), i
		switch chance := rng.IntN(10); {
		case chance < 5:
		case registers || chance < 7:
			o.Kind, o.Value = history.Write, fmt.Sprint("v", i)
		case chance < 8:
			o.Kind, o.Delete = history.Write, true
		default:
			swap := &history.Txn{
				If:   []history.Compare{{Key: o.Key, What: history.VersionOf, Is: "=", Number: int64(1 + rng.IntN(2))}},
				Then: []history.Action{{Do: history.Put, Key: o.Key, Value: fmt.Sprint("v", i)}},
				Else: []history.Action{{Do: history.Get, Key: "k", Prefix: true}},
			}
			o.Kind, o.Key, o.Txn = history.Write, "", swap
		}
	}
	slices.SortFunc(order, func(a, b int) int { return cmp.Compare(at[a], at[b]) })
	s := store{revision: 1, keys: map[string]history.KV{}}
	for _, i := range order {
		s.do(&h.Ops[i])
	}
	h.Changes, h.Events = s.changes, []history.Event{history.NewPhase("done")}
	slices.SortFunc(h.Ops, func(a, b history.Op) int { return cmp.Compare(a.Return, b.Return) })
	return h
}

// A store answers as etcd does.
type store struct {
	revision int64
	keys     map[string]history.KV
	changes  []history.Change
}

func (s *store) do(o *history.Op) {
	switch t := o.Txn; {
	case t != nil:
		if t.Held = s.keys[t.If[0].Key].Version == t.If[0].Number; t.Held {
			s.put(t.Then[0].Key, t.Then[0].Value)
			o.Revision, t.Answers = s.revision, []history.Answer{{}}
			break
		}
		a := history.Answer{Count: int64(len(s.keys))}
		for _, kv := range s.keys {
			a.Keys = append(a.Keys, kv)
		}
		slices.SortFunc(a.Keys, func(a, b history.KV) int { return cmp.Compare(a.Key, b.Key) })
		t.Answers = []history.Answer{a}
	case o.Delete:
		if _, there := s.keys[o.Key]; there {
			delete(s.keys, o.Key)
			s.revision++
			o.Revision = s.revision
			s.changes = append(s.changes, history.Change{Revision: s.revision, Key: o.Key, Deleted: true})
		}
	case o.Kind == history.Write:
		s.put(o.Key, o.Value)
		o.Revision = s.revision
	default:
		kv := s.keys[o.Key]
		o.Value, o.Revision, o.Version, o.Created = kv.Value, kv.Modified, kv.Version, kv.Created
	}
	o.Store = s.revision
}

func (s *store) put(key, value string) {
	s.revision++
	kv := s.keys[key]
	if kv.Version == 0 {
		kv = history.KV{Key: key, Created: s.revision}
	}
	kv.Value, kv.Modified, kv.Version = value, s.revision, kv.Version+1
	s.keys[key] = kv
	s.changes = append(s.changes, history.Change{Revision: s.revision, Key: key, Value: value, Version: kv.Version, Created: kv.Created})
}

// lie has a read answer what had been overwritten before it was called: the answer of an earlier read.
func lie(h *history.History) bool {
	for i := len(h.Ops) - 1; i >= 0; i-- {
		r := &h.Ops[i]
		if r.Kind != history.Read || r.Txn != nil || r.Outcome != history.OK || r.Serializable || r.Stage != history.Load {
			continue
		}
		for j := range i {
			old := &h.Ops[j]
			if old.Kind != history.Read || old.Key != r.Key || old.Txn != nil || old.Version == 0 {
				continue
			}
			overwritten := func(w history.Op) bool {
				return w.Kind == history.Write && w.Key == r.Key && !w.Delete && w.Outcome == history.OK && w.Call > old.Return && w.Return < r.Call
			}
			if slices.ContainsFunc(h.Ops, overwritten) {
				r.Value, r.Revision, r.Version, r.Created = old.Value, old.Revision, old.Version, old.Created
				return true
			}
		}
	}
	return false
}
