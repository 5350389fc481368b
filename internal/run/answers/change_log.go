package answers

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"sort"
	"strings"

	"github.com/reckon-bench/reckon/reckon/check"
	"github.com/reckon-bench/reckon/reckon/history"
)

// Root is the prefix of all keys of the workers.
const Root = "/kibishii/"

// A changeLog is the store's history of the workers' keys.
type changeLog struct {
	revisions []int64          // of the whole history, each once
	last      int64            // the newest of them
	changes   []history.Change // in the store's order
	keys      []string         // sorted
	byKey     map[string][]int // indexes of changes
	byRange   map[[2]string][]history.Change
}

// readChangeLog returns the history of the workers' keys. complete is true if it was collected to its end and in
// order, and the cluster was never rebuilt. Other checks report a history that is out of order.
func readChangeLog(in check.Recording) (l *changeLog, complete bool) {
	l = &changeLog{byKey: map[string][]int{}, byRange: map[[2]string][]history.Change{}}
	recorded := 0
	for c := range in.Changes() {
		if c.Revision < l.last {
			return l, false
		}
		if c.Revision > l.last {
			l.last = c.Revision
			l.revisions = append(l.revisions, c.Revision)
		}
		recorded++
		if strings.HasPrefix(c.Key, Root) {
			change := *c
			change.Member = ""
			l.byKey[c.Key] = append(l.byKey[c.Key], len(l.changes))
			l.changes = append(l.changes, change)
		}
	}
	l.keys = slices.Sorted(maps.Keys(l.byKey))
	isCollected := func(e history.Event) bool { return e.Kind == history.Collected && e.Changes() == recorded }
	isRebuild := func(e history.Event) bool { return e.Kind == history.Salvaged }
	return l, slices.ContainsFunc(in.Events(), isCollected) && !slices.ContainsFunc(in.Events(), isRebuild)
}

// keysIn returns the keys of the range that ever existed, in order.
func (l *changeLog) keysIn(r Range) []string {
	from, _ := slices.BinarySearch(l.keys, r.Key)
	to, _ := slices.BinarySearch(l.keys, cmp.Or(r.End, r.Key+"\x00"))
	return l.keys[from:max(from, to)]
}

// state returns what a read of the range must return at the revision.
func (l *changeLog) state(r Range, revision int64) (all []history.Change) {
	for _, key := range l.keysIn(r) {
		changes := l.byKey[key]
		n := sort.Search(len(changes), func(i int) bool { return l.changes[changes[i]].Revision > revision })
		if n == 0 {
			continue
		}
		c := l.changes[changes[n-1]]
		if r.KeysOnly {
			c.Value = ""
		}
		if !c.Deleted && c.Revision >= r.Since {
			all = append(all, c)
		}
	}
	return all
}

// between returns the changes of the range from one revision to another, including both.
func (l *changeLog) between(r Range, from, to int64) []history.Change {
	id := [2]string{r.Key, r.End}
	all, cached := l.byRange[id]
	if !cached {
		var indexes []int
		for _, key := range l.keysIn(r) {
			indexes = append(indexes, l.byKey[key]...)
		}
		slices.Sort(indexes)
		for _, i := range indexes {
			all = append(all, l.changes[i])
		}
		l.byRange[id] = all
	}
	all = all[sort.Search(len(all), func(i int) bool { return all[i].Revision >= from }):]
	return all[:sort.Search(len(all), func(i int) bool { return all[i].Revision > to })]
}

func (r Range) String() string {
	if r.End == "" {
		return r.Key
	}
	return fmt.Sprintf("the keys from %q up to %q", r.Key, r.End)
}

// A difference is the first place at which an answer and the history disagree.
type difference struct {
	key    string
	answer string // what the answer has of the key
	stored string // what the history has
}

func byName(a, b history.Change) int     { return strings.Compare(a.Key, b.Key) }
func byRevision(a, b history.Change) int { return cmp.Compare(a.Revision, b.Revision) }

// compareKeys returns the first difference between an answer and the history, or nil. Both are sorted by order.
func compareKeys(got []Key, want []history.Change, order func(a, b history.Change) int) *difference {
	for i := range max(len(got), len(want)) {
		switch {
		case i >= len(want) || (i < len(got) && order(got[i].Change, want[i]) < 0):
			return &difference{got[i].Key, describeChange(got[i].Change), "nothing"}
		case i >= len(got) || order(got[i].Change, want[i]) > 0 || got[i].Key != want[i].Key:
			return &difference{want[i].Key, "nothing", describeChange(want[i])}
		case got[i].Change != want[i]:
			return &difference{want[i].Key, describeChange(got[i].Change), describeChange(want[i])}
		}
	}
	return nil
}

// describeChange returns all fields of a change but its key, so that two different changes never read alike.
func describeChange(c history.Change) string {
	if c.Deleted {
		return fmt.Sprintf("a deletion at revision %d", c.Revision)
	}
	return fmt.Sprintf("%q (revision %d, version %d, created at %d)", c.Value, c.Revision, c.Version, c.Created)
}

// violation returns the violation for a difference in a. noun names the kind of answer, and what describes the request.
func (d *difference) violation(g guarantee, a *Answer, noun, what string) violation {
	return violation{
		guarantee: g, at: a.Return,
		brief: fmt.Sprintf("%s's %s and the store's history disagree on key %s", nodeOf(a), noun, d.key),
		detail: fmt.Sprintf("%s: for key %s, the %s has %s, and the store's history has %s",
			what, d.key, noun, d.answer, d.stored),
	}
}
