package premise

import (
	"math"
	"slices"
	"time"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/history"
)

// account: the store's own account of its past was collected once, from the plan's first member, all
// of it, in the order in which it gave it. Where revisions are global, the account begins with the
// first change there was and leaves no revision out; several changes may share one, as those of a
// transaction do.
func (r *reading) account() {
	collected := r.of(history.Collected)
	forgets := r.p.Forgets() || r.p.Observed // so that it was collected from the beginning on
	if !r.p.Setting.Historian || !r.settled && !r.p.Observed {
		if len(collected) > 0 || len(r.h.Changes) > 0 && !forgets {
			r.doubt(Account, "%d changes are on record, of a run that collects none", len(r.h.Changes))
		}
		return
	}
	first := r.p.Members[0].Name
	if r.p.Observed && len(collected) == 1 && r.member(collected[0].Subject) { // the first may have been down
		first = collected[0].Subject
	}
	r.once(Account, "the account", subjects(collected), []string{first})
	var newest int64
	for i := range r.h.Changes {
		c := &r.h.Changes[i]
		newest = max(newest, c.Revision)
		if c.Member != first {
			r.broken(Account, "the change of %s at revision %d is of %s; the account is that of %s", c.Key, c.Revision, c.Member, first)
		}
		if c.Deleted && c.Value != "" || c.Version < 0 || c.Deleted && c.Version != 0 {
			r.broken(Account, "the change of %s at revision %d deletes it, and has version %d and value %q", c.Key, c.Revision, c.Version, c.Value)
		}
	}
	for _, e := range collected {
		if at := int64(e.Data["revision"]); e.Changes() != len(r.h.Changes) || at != newest {
			r.broken(Account, "%s's account has %d changes up to revision %d; on record are %d, up to %d", e.Subject, e.Changes(), at, len(r.h.Changes), newest)
		}
	}
	if r.p.Setting.Revisions == reckon.GlobalRevisions {
		r.ordered()
		r.versions()
		r.beyond(bumped(r.of(history.Salvaged), newest))
	}
}

// ordered looks at the order of the account, which a store with global revisions gives in theirs.
func (r *reading) ordered() {
	last, anew := int64(reckon.FirstRevision), r.of(history.Salvaged)
	if d := r.p.Dataset(); d != nil {
		last = d.Revision
	}
	seen := map[string]bool{} // the keys that changed at the last revision
	for i := range r.h.Changes {
		c := &r.h.Changes[i]
		if c.Revision > last {
			clear(seen)
			last = bumped(anew, last)
		}
		switch {
		case c.Revision < last:
			r.doubt(Account, "the account has revision %d after revision %d", c.Revision, last)
		case c.Revision > last+1 && !r.p.Setting.Shared:
			r.doubt(Account, "the account goes from revision %d to revision %d: what came between is missing", last, c.Revision)
		case c.Revision <= reckon.FirstRevision:
			r.doubt(Account, "the account has a change at revision %d, the empty store's", c.Revision)
		case seen[c.Key]:
			r.doubt(Account, "the account changes key %s twice at revision %d", c.Key, c.Revision)
		}
		if c.Revision >= last {
			last, seen[c.Key] = c.Revision, true
		}
	}
}

// bumped returns the revision after which the store went on from this one: a higher one where it was restored so.
func bumped(anew []history.Event, revision int64) int64 {
	for _, e := range anew {
		if e.Salvaged() == revision {
			revision = e.Resumed()
		}
	}
	return revision
}

// beyond: no answer names a revision that the store reached only after its account ended. Where others
// change the store as well, it goes on without the run, and only changes to the run's keys count.
func (r *reading) beyond(end int64) {
	shared := r.p.Setting.Shared
	for _, o := range r.h.Each() {
		at := o.Store
		if shared {
			at = o.Revision
		}
		if at > end && !r.before(o.Return) {
			r.broken(Account, "%s was answered at revision %d of the store, whose account ends at %d", o, at, end)
		}
	}
	for i := range r.h.Notices {
		n := &r.h.Notices[i]
		at := n.Store
		if shared {
			at = newest(n.Changes)
		}
		if at > end && !r.before(n.At) {
			r.broken(Account, "%v is of a revision that the store's account, which ends at %d, does not reach", n, end)
		}
	}
}

// before reports whether the cluster was made anew, from older data, after the instant.
func (r *reading) before(at time.Duration) bool {
	return slices.ContainsFunc(r.of(history.Salvaged), func(e history.Event) bool { return at <= e.At })
}

// versions follows each key through the account, also those that no client of the run uses: its
// version rises by one with each change, and begins at one again when it was deleted.
func (r *reading) versions() {
	version, created := map[string]int64{}, map[string]int64{}
	tells := slices.ContainsFunc(r.h.Changes, func(c history.Change) bool { return c.Created != 0 }) // unlike earlier releases
	for i := range r.h.Changes {
		c := &r.h.Changes[i]
		want := version[c.Key] + 1
		if c.Deleted {
			want = 0
		}
		if c.Version != want {
			r.doubt(Account, "key %s has version %d at revision %d, after version %d", c.Key, c.Version, c.Revision, version[c.Key])
		}
		if c.Version == 1 {
			created[c.Key] = c.Revision
		}
		if want := created[c.Key]; tells && (c.Deleted && c.Created != 0 || !c.Deleted && c.Created != want) {
			r.doubt(Account, "key %s of revision %d was created at %d, by its own record at %d", c.Key, c.Revision, want, c.Created)
		}
		version[c.Key] = c.Version
	}
}

// hashes: at the end each member gave one hash, all of them at one revision, which is not before the
// end of the account; hashes are numbers of 32 bits. Those of the load are upkeep.
func (r *reading) hashes() {
	collect, _ := r.h.PhaseStart("collect")
	all := slices.DeleteFunc(r.of(history.Hash), func(e history.Event) bool { return e.At < collect })
	var want []string
	if reckon.AbilitiesOf(r.p.System).Hasher != nil && r.settled {
		want = r.p.Setting.Nodes
	}
	r.once(Hashes, "the hash", subjects(all), want)
	var newest float64
	for _, e := range r.of(history.Collected) {
		newest = e.Data["revision"]
	}
	for _, e := range all {
		if h := e.Data["hash"]; h > math.MaxUint32 {
			r.doubt(Hashes, "%s has hash %v, which is none of 32 bits", e.Subject, h)
		}
		if at := e.Data["revision"]; at != all[0].Data["revision"] || at < newest {
			r.doubt(Hashes, "%s gave its hash at revision %v, and %s at %v; the account ends at %v", e.Subject, at, all[0].Subject, all[0].Data["revision"], newest)
		}
	}
}
