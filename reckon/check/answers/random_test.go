package answers

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/reckon-bench/reckon/reckon/check"
	"github.com/reckon-bench/reckon/reckon/history"
)

// randomRun returns the record of a correct store, which keeps a copy of all keys for each revision.
func randomRun(seed uint64) *run {
	rng := rand.New(rand.NewPCG(seed, 0))
	r := new(run)
	name := func(n int) string { return fmt.Sprint(root, n) }
	states := []map[string]history.Change{nil, {}}
	for revision := int64(2); revision < 40; revision++ {
		state := maps.Clone(states[revision-1])
		for _, n := range rng.Perm(6)[:1+rng.IntN(2)] {
			c := history.Change{Key: name(n), Revision: revision, Value: fmt.Sprint(rng.Int()), Version: 1, Created: revision}
			old, exists := state[c.Key]
			if exists {
				c.Version = old.Version + 1
				c.Created = old.Created
			}
			state[c.Key] = c
			if exists && rng.IntN(3) == 0 {
				c = history.Change{Key: c.Key, Revision: revision, Deleted: true}
				delete(state, c.Key)
			}
			r.changes = append(r.changes, c)
		}
		states = append(states, state)
	}
	for revision := int64(1); revision < int64(len(states)); revision++ {
		first := rng.IntN(6)
		keys := Range{Key: name(first), End: name(first + 1 + rng.IntN(3))}
		covers := func(key string) bool { return keys.Key <= key && key < keys.End }
		var found []Key
		for _, key := range slices.Sorted(maps.Keys(states[revision])) {
			if covers(key) {
				found = append(found, Key{Change: states[revision][key]})
			}
		}
		r.answers = append(r.answers, read(float64(revision), revision, keys, found...))

		stream := []Answer{{Kind: Created, Store: revision, Ranges: []Range{keys}}}
		stream[0].Ranges[0].Since = revision + 1
		for _, c := range r.changes {
			last := &stream[len(stream)-1]
			switch {
			case c.Revision <= revision || !covers(c.Key):
			case last.Kind == Events && (last.Keys[len(last.Keys)-1].Revision == c.Revision || rng.IntN(2) == 0):
				last.Keys = append(last.Keys, Key{Change: c})
			default:
				stream = append(stream, events(Key{Change: c}))
			}
		}
		for _, a := range append(stream, progress(int64(len(states)-1))) {
			a.Call = time.Duration(revision)
			r.answers = append(r.answers, at(100, a))
		}
	}
	return r
}

// A correct store passes. Whatever is then changed in the keys of one answer, the check finds it.
func TestEveryWrongKeyIsFound(t *testing.T) {
	edits := map[string]func(keys []Key, i int) []Key{
		"dropped":  func(keys []Key, i int) []Key { return slices.Delete(keys, i, i+1) },
		"repeated": func(keys []Key, i int) []Key { return slices.Insert(keys, i, keys[i]) },
		"renamed":  func(keys []Key, i int) []Key { keys[i].Key += "x"; return keys },
		"value":    func(keys []Key, i int) []Key { keys[i].Value += "x"; return keys },
		"revision": func(keys []Key, i int) []Key { keys[i].Revision--; return keys },
		"version":  func(keys []Key, i int) []Key { keys[i].Version++; return keys },
		"created":  func(keys []Key, i int) []Key { keys[i].Created++; return keys },
		"deleted":  func(keys []Key, i int) []Key { keys[i].Deleted = !keys[i].Deleted; return keys },
	}
	for seed := range uint64(12) {
		r := randomRun(seed)
		if got, _ := r.checkFile(r.encode(t)); got.Verdict != check.Valid {
			t.Fatalf("seed %d: got %v, want valid", seed, got)
		}
		rng := rand.New(rand.NewPCG(seed, 1))
		for _, name := range slices.Sorted(maps.Keys(edits)) {
			r := randomRun(seed)
			var lists []*[]Key
			for i := range r.answers {
				a := &r.answers[i]
				if a.Kind == Read && seed%2 == 0 && len(a.Ranges[0].Keys) > 0 {
					lists = append(lists, &a.Ranges[0].Keys)
				} else if a.Kind == Events && seed%2 == 1 {
					lists = append(lists, &a.Keys)
				}
			}
			keys := lists[rng.IntN(len(lists))]
			*keys = edits[name](*keys, rng.IntN(len(*keys)))
			if got, _ := r.checkFile(r.encode(t)); got.Verdict != check.Invalid {
				t.Errorf("seed %d, %s: got %v, want invalid", seed, name, got)
			}
		}
	}
}
