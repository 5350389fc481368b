package rules

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/reckon-bench/reckon/reckon/apprecord"
)

// A journal remembers what happened to each class of the baseline's holdings. It explains verdicts, and decides none.
type journal struct {
	names  map[class]string // for people
	lanes  map[laneKey]*lane
	isLike func(class, string) bool

	keys       map[string]leasedKey // of the last snapshot
	snapshotAt time.Duration
	changed    map[string]bool // the names of the watches in which a change had to arrive
}

type laneKey struct {
	instance string
	class
}

// A lane has the first and the last events of one class in one instance, and its states.
type lane struct {
	notes   []note
	omitted note // the first of those between them, and their number
	spans   []apprecord.Span
}

const firstNotes, lastNotes = 3, 4

type note struct {
	apprecord.Evidence
	count int
}

func (l *lane) add(at time.Duration, text string) {
	if last := len(l.notes) - 1; last >= 0 && l.notes[last].Text == text {
		l.notes[last].count++
		return
	}
	if len(l.notes) == firstNotes+lastNotes {
		n := l.notes[firstNotes]
		l.omitted = note{cmp.Or(l.omitted.Evidence, n.Evidence), l.omitted.count + n.count}
		l.notes = slices.Delete(l.notes, firstNotes, firstNotes+1)
	}
	l.notes = append(l.notes, note{apprecord.Evidence{At: at, Text: text}, 1})
}

func (l *lane) evidence() (all []apprecord.Evidence) {
	for _, n := range l.notes {
		if n.count > 1 {
			n.Text += fmt.Sprintf(" (%d times)", n.count)
		}
		all = append(all, n.Evidence)
	}
	if n := l.omitted; n.count > 0 {
		if n.count > 1 {
			n.Text = fmt.Sprintf("%d events left out", n.count)
		}
		all = slices.Insert(all, firstNotes, n.Evidence)
	}
	return all
}

// openJournal begins the journal at the baseline.
func (t *Tracker) openJournal(at time.Duration) {
	j := &t.journal
	*j = journal{
		names: map[class]string{}, lanes: map[laneKey]*lane{}, changed: map[string]bool{},
		keys: t.keys, snapshotAt: cmp.Or(t.loadAt, at), isLike: t.isLike,
	}
	for _, e := range t.baseline.expected {
		c := class{e.kind, e.pattern}
		j.names[c] = e.name()
		j.lane(laneKey{e.instance, c})
	}
}

// name returns the holding's keys for people, without IDs.
func (e expectedHolding) name() string {
	if e.pattern == e.keys.Key {
		return e.keys.String()
	}
	return apprecord.ShowKey(e.pattern)
}

func (j *journal) lane(k laneKey) *lane {
	if j.lanes[k] == nil {
		j.lanes[k] = new(lane)
	}
	return j.lanes[k]
}

// laneKeys returns the lanes whose pattern the holding matches.
func (j *journal) laneKeys(kind kind, h holding) (keys []laneKey) {
	if c := (class{kind, h.keys.Key}); j.names[c] != "" {
		return []laneKey{{h.instance, c}}
	}
	for c := range j.names {
		if c.kind == kind && j.isLike(c, h.keys.Key) {
			keys = append(keys, laneKey{h.instance, c})
		}
	}
	return keys
}

func (j *journal) add(kind kind, h holding, at time.Duration, text string) {
	for _, k := range j.laneKeys(kind, h) {
		j.lane(k).add(at, text)
	}
}

func watchKind(r Range) kind {
	if r.End == "" {
		return apprecord.KeyWatch
	}
	return apprecord.RangeWatch
}

func (j *journal) addToWatch(h holding, at time.Duration, predicate string) {
	j.add(watchKind(h.keys), h, at, fmt.Sprintf("watch of %s %s", h.keys, predicate))
}

// journalInput notes an input, before the tracker applies it.
func (t *Tracker) journalInput(in Input) {
	j := &t.journal
	e := in.Entry
	if j.lanes == nil {
		return
	}
	switch h, isOpen := t.watches[watchKey{in.Node, e.Watch}]; {
	case in.Kind == apprecord.WatchersCounted && in.Watchers != len(t.watches):
		j.add(apprecord.KeyWatch, holding{apprecord.Whole, unknownRange}, in.At, fmt.Sprint("watchers: ", in.Watchers))
	case in.Kind == apprecord.StreamsDropped, e.Kind == apprecord.MemberStarted:
		for _, h := range t.watchesOn(in.Node, in.Instance) {
			j.addToWatch(h, in.At, "lost its connection to "+in.Node)
		}
	case e.Kind == apprecord.WatchOpened && in.Instance != "":
		j.addToWatch(holding{in.Instance, e.Range}, in.At, "opened")
	case e.Kind == apprecord.WatchClosed && isOpen && e.Refusal != "":
		j.addToWatch(h, in.At, "cancelled: "+e.Refusal)
	case e.Kind == apprecord.WatchClosed && isOpen:
		j.addToWatch(h, in.At, "closed")
	case e.Kind == apprecord.Read:
		j.add(watchKind(e.Range), holding{in.Instance, e.Range}, in.At, describeRead(e))
	case e.Kind == apprecord.Refused:
		j.addRefusal(in.Instance, e, in.At)
	}
}

// watchesOn returns the instance's open watches on the node, or those of anyInstance.
func (t *Tracker) watchesOn(node, instance string) (all []holding) {
	for key, h := range t.watches {
		if key.node == node && (instance == anyInstance || h.instance == instance) {
			all = append(all, h)
		}
	}
	slices.SortFunc(all, compareHoldings)
	return all
}

func describeRead(e entry) string {
	switch {
	case e.Omits&apprecord.Names != 0:
		return fmt.Sprintf("%s counted, but not read", e.Range)
	case e.Omits&apprecord.Values != 0:
		return fmt.Sprintf("%s read without values", e.Range)
	case e.Omits != 0:
		return fmt.Sprintf("%s read with a filter", e.Range)
	}
	return fmt.Sprintf("%s read", e.Range)
}

// addRefusal notes a refused request in the lanes that it concerns. A refused watch has an entry of its own.
func (j *journal) addRefusal(instance string, e entry, at time.Duration) {
	request := "read of " + e.Range.String()
	lanes := j.laneKeys(watchKind(e.Range), holding{instance, e.Range})
	if e.OfLease {
		request = "lease request"
		lanes = nil
		for k := range j.lanes {
			if k.instance == instance && k.kind == apprecord.LeasedKey {
				lanes = append(lanes, k)
			}
		}
	}
	for _, k := range lanes {
		j.lane(k).add(at, request+" refused: "+e.Refusal)
	}
}

// journalState notes what has changed, after the tracker has applied the input.
func (t *Tracker) journalState(in Input) {
	if !t.baseline.noted {
		return
	}
	if t.journal.lanes == nil {
		t.openJournal(in.At)
		t.extendLanes(in.At) // the first fault may act before the next snapshot
	}
	if in.Kind == apprecord.SnapshotTaken {
		t.journalKeys(in.At)
		t.extendLanes(in.At)
	}
}

// journalKeys notes the leased keys that came and went since the last snapshot.
func (t *Tracker) journalKeys(at time.Duration) {
	j := &t.journal
	for _, name := range keysNotIn(j.keys, t.keys) {
		k := j.keys[name]
		text := " is gone with its lease"
		if slices.Contains(t.latest.LeaseIDs, k.lease) {
			text = " is no longer on its lease"
		}
		j.add(apprecord.LeasedKey, k.holding, at, apprecord.ShowKey(name)+text)
	}
	for _, name := range keysNotIn(t.keys, j.keys) {
		text := fmt.Sprintf(" written with a lease of %.0f s", t.keys[name].ttl.Seconds())
		j.add(apprecord.LeasedKey, t.keys[name].holding, at, apprecord.ShowKey(name)+text)
	}
	j.keys = t.keys
}

// keysNotIn returns the sorted names of the keys that other lacks, or has for another instance.
func keysNotIn(keys, other map[string]leasedKey) (names []string) {
	for name, k := range keys {
		if other[name].instance != k.instance {
			names = append(names, name)
		}
	}
	slices.Sort(names)
	return names
}

// noteChanges notes that the rule updates covers the watch, if one of the changes must reach it.
func (t *Tracker) noteChanges(h holding, changes map[string]change) {
	for key := range changes {
		if _, needed := t.updates.pending[watchedKey{h, key}]; needed {
			for _, k := range t.journal.laneKeys(watchKind(h.keys), h) {
				t.journal.changed[t.journal.names[k.class]] = true
			}
			return
		}
	}
}

// CoveredNames returns the names of what the rule checks, for the rules of this journal.
func (t *Tracker) CoveredNames(rule apprecord.Rule) (names []string) {
	switch rule {
	case apprecord.Updates:
		return slices.Sorted(maps.Keys(t.journal.changed))
	case apprecord.Leader:
		return slices.Sorted(maps.Keys(t.Leaders))
	}
	for c, name := range t.journal.names {
		if c.kind.Rule() == rule {
			names = append(names, name)
		}
	}
	slices.Sort(names)
	return slices.Compact(names)
}
