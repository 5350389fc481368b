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

// root is the prefix of all keys of the workers.
const root = "/kibishii/"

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
		if strings.HasPrefix(c.Key, root) {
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
	// isExtraDeletion is true if the answer has a deletion that the history lacks.
	isExtraDeletion bool
}

func byName(a, b history.Change) int     { return strings.Compare(a.Key, b.Key) }
func byRevision(a, b history.Change) int { return cmp.Compare(a.Revision, b.Revision) }

// compareKeys returns the first difference between an answer and the history, or nil. Both are sorted by order.
func compareKeys(got []Key, want []history.Change, order func(a, b history.Change) int) *difference {
	i := 0
	for i < len(got) && i < len(want) && got[i].Change == want[i] {
		i++
	}
	got = got[i:]
	want = want[i:]
	// The changes of one revision are in no order of keys, so a change's counterpart need not be the next one.
	matches := func(k Key, c history.Change) bool { return k.Key == c.Key && order(k.Change, c) == 0 }
	isExtra := len(got) > 0 && !slices.ContainsFunc(want, func(c history.Change) bool { return matches(got[0], c) })
	isMissing := len(want) > 0 && !slices.ContainsFunc(got, func(k Key) bool { return matches(k, want[0]) })
	switch {
	case isMissing && (!isExtra || order(got[0].Change, want[0]) >= 0):
		return &difference{key: want[0].Key, answer: "nothing", stored: describeChange(want[0])}
	case isExtra:
		return &difference{
			key: got[0].Key, answer: describeChange(got[0].Change), stored: "nothing", isExtraDeletion: got[0].Deleted,
		}
	case len(got) == 0:
		return nil
	case got[0].Key != want[0].Key:
		return &difference{key: want[0].Key, answer: "it after key " + got[0].Key, stored: "it before"}
	}
	return &difference{key: want[0].Key, answer: describeChange(got[0].Change), stored: describeChange(want[0])}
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
	brief := fmt.Sprintf("%s's %s and the store's history disagree on key %s", nodeOf(a), noun, d.key)
	if d.isExtraDeletion {
		brief = fmt.Sprintf("%s's %s has a deletion of key %s that the store's history lacks", nodeOf(a), noun, d.key)
	}
	return violation{
		guarantee: g, at: a.Return, brief: brief,
		detail: fmt.Sprintf("%s: for key %s, the %s has %s, and the store's history has %s",
			what, d.key, noun, d.answer, d.stored),
	}
}
