package validity

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"time"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/check"
	"github.com/reckon-bench/reckon/reckon/etcdapi"
	"github.com/reckon-bench/reckon/reckon/history"
)

// A changeLogChecker checks the store's change log and its hashes.
type changeLogChecker struct {
	*runRecord
	*defectList
}

// checkChangeLog checks that the store's change log was collected once from the plan's first member, completely and in
// the store's order. With global revisions, the log starts at the first change and skips no revision. Several changes
// may share a revision, as those of a transaction do.
func (l *changeLogChecker) checkChangeLog() {
	collected := l.eventsOf(history.Collected)
	mayBeUnfinished := l.partial || l.badWatch
	if mayBeUnfinished && len(collected) == 0 { // the checks treat the changes as an unfinished copy
		return
	}
	if !l.expectsChangeLog() {
		l.checkNoChangeLog(collected)
		return
	}
	member := l.collectingMember(collected)
	l.checkExactlyOnce(ChangeLog, "the account", subjects(collected), []string{member})
	newest := l.checkChanges(member)
	l.checkCollectedTotals(collected, newest)
	if l.plan.Setting.Revisions == reckon.GlobalRevisions && !SplicedLog(l.plan, l.history) {
		l.checkRevisionOrder()
		l.checkVersions()
		l.checkMaxRevision(revisionAfterBump(l.eventsOf(history.Salvaged), max(newest, l.initialRevision())))
	}
}

// expectsChangeLog reports whether the store keeps a change log, and the run got far enough to collect it.
func (l *changeLogChecker) expectsChangeLog() bool {
	couldCollect := l.settled || l.partial || l.plan.Observed
	return l.plan.Setting.Historian && couldCollect
}

// checkNoChangeLog checks that a run that collects no change log has only the changes that it streamed during the load.
func (l *changeLogChecker) checkNoChangeLog(collected []history.Event) {
	isStreamed := l.plan.CollectsDuringLoad() || l.plan.Observed || l.plan.Salvages()
	hasStrayChanges := len(l.history.Changes) > 0 && !isStreamed
	if len(collected) > 0 || hasStrayChanges {
		l.harnessDefect(ChangeLog, "%d changes are on record, of a run that collects none", len(l.history.Changes))
	}
}

// collectingMember returns the node that the change log must come from.
func (l *changeLogChecker) collectingMember(collected []history.Event) string {
	firstMayBeDown := l.plan.Observed || l.partial
	isFromOneNode := len(collected) == 1 && l.isMember(collected[0].Subject)
	if firstMayBeDown && isFromOneNode {
		return collected[0].Subject
	}
	return l.plan.Members[0].Name
}

// checkChanges checks that each change is from the node and does not contradict itself. It returns their highest
// revision, or 0.
func (l *changeLogChecker) checkChanges(member string) (newest int64) {
	for i := range l.history.Changes {
		c := &l.history.Changes[i]
		newest = max(newest, c.Revision)
		if c.Member != member {
			l.recordDefect(ChangeLog, "the change of %s at revision %d is of %s; the account is that of %s",
				c.Key, c.Revision, c.Member, member)
		}
		if hasStrayLease(*c) {
			l.recordDefect(ChangeLog, "the change of %s at revision %d has a lease, which is not recorded for that key",
				c.Key, c.Revision)
		}
		hasContent := c.Value != "" || c.Version != 0
		isDeletionWithContent := c.Deleted && hasContent
		if c.Version < 0 || isDeletionWithContent {
			l.logDefect(c, "the change of %s at revision %d deletes it, and has version %d and value %q",
				c.Key, c.Revision, c.Version, c.Value)
		}
	}
	return newest
}

// hasStrayLease reports whether the change has a lease, although it is not of a key of the workload api.
func hasStrayLease(c history.Change) bool { return c.Lease != 0 && !etcdapi.IsKey(c.Key) }

// checkCollectedTotals compares the count and the revision that each collection reported with the recorded changes.
func (l *changeLogChecker) checkCollectedTotals(collected []history.Event, newest int64) {
	const mismatch = "%s's account has %d changes up to revision %d; on record are %d, up to %d"
	for _, e := range collected {
		at := int64(e.Data["revision"])
		hasAllChanges := e.Changes() == len(l.history.Changes)
		wasNeverWritten := newest == 0 && at == l.initialRevision()
		endsAtRevision := at == newest || wasNeverWritten
		switch {
		case hasAllChanges && endsAtRevision:
		case hasAllChanges && l.plan.Simulated: // there the revision is the node's own
			l.storeDefect(ChangeLog, e.Subject+"'s history does not end at its revision", mismatch,
				e.Subject, e.Changes(), at, len(l.history.Changes), newest)
		default:
			l.recordDefect(ChangeLog, mismatch, e.Subject, e.Changes(), at, len(l.history.Changes), newest)
		}
	}
}

// initialRevision returns the store's revision before the run's first write.
func (l *changeLogChecker) initialRevision() int64 {
	if d := l.plan.Dataset(); d != nil {
		return d.Revision
	}
	return reckon.FirstRevision
}

// logDefect records a change that contradicts itself or the changes before it.
func (l *changeLogChecker) logDefect(c *history.Change, format string, args ...any) {
	finding := fmt.Sprintf("%s's history is inconsistent at revision %d", c.Member, c.Revision)
	l.storeDefect(ChangeLog, finding, format, args...)
}

// checkRevisionOrder checks that the change log is in revision order. It applies to stores with global revisions.
func (l *changeLogChecker) checkRevisionOrder() {
	last := l.initialRevision()
	rebuilds := l.eventsOf(history.Salvaged)
	seen := map[string]bool{} // the keys that changed at the last revision
	for i := range l.history.Changes {
		c := &l.history.Changes[i]
		if c.Revision > last {
			clear(seen)
			last = revisionAfterBump(rebuilds, last)
		}
		switch {
		case c.Revision < last:
			l.logDefect(c, "the account has revision %d after revision %d", c.Revision, last)
		case c.Revision > last+1 && !l.plan.Setting.Shared:
			l.logDefect(c, "the account goes from revision %d to revision %d: what came between is missing",
				last, c.Revision)
		case c.Revision <= reckon.FirstRevision:
			l.logDefect(c, "the account has a change at revision %d, the empty store's", c.Revision)
		case seen[c.Key]:
			l.logDefect(c, "the account changes key %s twice at revision %d", c.Key, c.Revision)
		}
		if c.Revision >= last {
			last = c.Revision
			seen[c.Key] = true
		}
	}
}

// revisionAfterBump returns the revision from which the store continued after the given one. It is higher if a restore
// bumped the revision.
func revisionAfterBump(rebuilds []history.Event, revision int64) int64 {
	for _, e := range rebuilds {
		if e.Salvaged() == revision {
			revision = e.Resumed()
		}
	}
	return revision
}

// checkMaxRevision checks that no response has a revision beyond the end of the change log. A shared store advances
// without the run, so there only changes to the run's keys count.
func (l *changeLogChecker) checkMaxRevision(end int64) {
	if l.storeLostTail(end) { // the consistency checks report that
		return
	}
	finding := func(member string) string {
		return cmp.Or(member, "a node") + " answered at a revision that the store's history lacks"
	}
	shared := l.plan.Setting.Shared
	for _, o := range l.history.Each() {
		revision := o.Store
		if shared {
			revision = o.Revision
		}
		if revision > end && !l.beforeSalvage(o.Return) {
			l.storeDefect(ChangeLog, finding(o.Member),
				"%s was answered at revision %d of the store, whose account ends at %d", o, revision, end)
		}
	}
	for i := range l.history.Notices {
		n := &l.history.Notices[i]
		revision := n.Store
		if shared {
			revision = newestRevision(n.Changes)
		}
		if revision > end && !l.beforeSalvage(n.At) {
			l.storeDefect(ChangeLog, finding(n.Member),
				"%v is of a revision that the store's account, which ends at %d, does not reach", n, end)
		}
	}
}

// storeLostTail reports whether a client saw a change beyond the end of the change log, although the final reads
// confirm that end.
func (l *changeLogChecker) storeLostTail(end int64) bool {
	var final, newest int64
	for _, o := range l.history.Each() {
		if o.Stage == history.Final {
			final = max(final, o.Store)
		}
		if o.Outcome == history.OK && !l.beforeSalvage(o.Return) {
			newest = max(newest, o.Revision)
		}
	}
	return 0 < final && final <= end && end < newest
}

// beforeSalvage reports whether the cluster was rebuilt from older data at or after the given time.
func (l *changeLogChecker) beforeSalvage(at time.Duration) bool {
	return len(eventsFrom(l.index.salvaged, at)) > 0
}

// checkVersions checks that a key's version rises by one with each change and restarts at one after a deletion. It
// covers every key in the change log, including those that no client of the run uses.
func (l *changeLogChecker) checkVersions() {
	version := map[string]int64{}
	created := map[string]int64{}
	// Recordings of earlier releases lack creation revisions.
	hasCreated := slices.ContainsFunc(l.history.Changes, func(c history.Change) bool { return c.Created != 0 })
	for i := range l.history.Changes {
		c := &l.history.Changes[i]
		want := version[c.Key] + 1
		if c.Deleted {
			want = 0
		}
		if c.Version != want {
			l.logDefect(c, "key %s has version %d at revision %d, after version %d",
				c.Key, c.Version, c.Revision, version[c.Key])
		}
		if c.Version == 1 {
			created[c.Key] = c.Revision
		}
		wantCreated := created[c.Key]
		if c.Deleted {
			wantCreated = 0
		}
		if hasCreated && c.Created != wantCreated {
			l.logDefect(c, "key %s of revision %d was created at %d, by its own record at %d",
				c.Key, c.Revision, created[c.Key], c.Created)
		}
		version[c.Key] = c.Version
	}
}

// checkHashes checks that each member reported one 32-bit hash at the end. All hashes must be at one revision, which is
// not before the end of the change log. checkMaintenance covers hashes taken during the load.
func (l *changeLogChecker) checkHashes() {
	if l.partial { // any member may have failed to report one
		return
	}
	collect, _ := l.history.PhaseStart(history.PhaseCollect)
	hashes := slices.DeleteFunc(l.eventsOf(history.Hash), func(e history.Event) bool { return e.At < collect })
	var want []string
	if reckon.AbilitiesOf(l.plan.System).Hasher != nil && l.settled {
		want = l.plan.Setting.Nodes
	}
	diverged := check.Replicas(l.history, want).Verdict == check.Invalid
	hashes = withoutSecondRound(hashes, len(want))
	l.checkExactlyOnce(Hashes, "the hash", subjects(hashes), want)
	var newest float64
	for _, e := range slices.Concat(l.eventsOf(history.Collected), hashes) {
		newest = max(newest, e.Data["revision"])
	}
	for _, e := range hashes {
		if h := e.Data["hash"]; h > math.MaxUint32 {
			l.harnessDefect(Hashes, "%s has hash %v, which is none of 32 bits", e.Subject, h)
		}
		const behind = "%s gave its hash at revision %.0f, and the store had reached %.0f"
		switch revision := e.Data["revision"]; {
		case revision >= newest:
		case diverged, float64(l.newestLoadRevision()) > revision: // it has served since the load
			l.storeDefect(Hashes, e.Subject+" stayed behind the other nodes", behind, e.Subject, revision, newest)
		default:
			l.harnessDefect(Hashes, behind, e.Subject, revision, newest)
		}
	}
}

// withoutSecondRound returns each member's newest hash if all members were hashed again at a lower revision, because
// one of them did not reach the first. Otherwise it returns hashes.
func withoutSecondRound(hashes []history.Event, members int) []history.Event {
	if len(hashes) <= members || members == 0 {
		return hashes
	}
	newestFirst := func(a, b history.Event) int { return cmp.Compare(b.Data["revision"], a.Data["revision"]) }
	sorted := slices.SortedStableFunc(slices.Values(hashes), newestFirst)
	first := slices.Clone(sorted[:len(sorted)-members])
	second := sorted[len(sorted)-members:]
	isRound := newestFirst(second[0], second[members-1]) == 0 && newestFirst(first[len(first)-1], second[0]) < 0
	if !isRound || len(first) >= members {
		return hashes
	}
	reached := subjects(first)
	return append(first, slices.DeleteFunc(second, func(e history.Event) bool {
		return slices.Contains(reached, e.Subject)
	})...)
}

// newestLoadRevision returns the highest revision of an answer to the load, since the cluster was last rebuilt.
func (l *changeLogChecker) newestLoadRevision() (newest int64) {
	for _, o := range l.history.In(history.Load) {
		if !l.beforeSalvage(o.Return) {
			newest = max(newest, o.Store)
		}
	}
	return newest
}
