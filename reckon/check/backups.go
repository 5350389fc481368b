package check

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/reckon-bench/reckon/reckon/history"
)

// Backups checks the snapshots that nodes have sent:
//
//   - each has the size and the hash that its node stated, and is a sound database;
//   - it has at least the revision that its node had reported before the request;
//   - the keys that the store's history covers equal that history at the snapshot's revision.
//
// It is Unknown if a snapshot was not opened, or if the history was not collected. It does not apply if no snapshot
// arrived.
func Backups(in Recording) (r Result, applies bool) {
	var opened []history.Snapshot
	var unopened string
	arrived := 0
	for _, e := range in.Events() {
		hasArrived, isDamaged := e.Backup()
		switch {
		case isDamaged, e.Kind == history.SnapshotDamagedKind:
			damage := strings.TrimPrefix(e.Detail, string(e.End)+": ")
			return backupViolation(e.Subject+" sent a damaged snapshot", ": "+damage), true
		case hasArrived:
			arrived++
		case e.Kind == history.SnapshotOpenedKind:
			opened = append(opened, e.Snapshot())
		case e.Kind == history.SnapshotUnopenedKind:
			unopened = "a snapshot of " + e.Subject + " was not opened: " + e.Detail
		}
	}
	r = Result{Name: string(KindBackups), Kind: KindBackups, Detail: unopened}
	switch {
	case len(opened) > 0:
		if judged := judgeSnapshots(in, opened); judged.Verdict == Invalid || unopened == "" {
			r = judged
		}
	case unopened != "":
	case arrived == 0:
		return Result{}, false
	default: // earlier releases opened no snapshot
		r.Verdict = Valid
		r.Detail = count(arrived, "snapshot") + " had the stated size and hash"
	}
	return r, true
}

func backupViolation(brief, more string) Result {
	return Result{Name: string(KindBackups), Kind: KindBackups, Verdict: Invalid, Brief: brief, Detail: brief + more}
}

// judgeSnapshots checks the revisions and the keys of snapshots that are sound databases.
func judgeSnapshots(in Recording, all []history.Snapshot) Result {
	for _, s := range all {
		if s.Revision < s.MinRevision {
			const format = "%s had reported revision %d, but its snapshot ends at %d"
			return backupViolation(fmt.Sprintf(format, s.Node, s.MinRevision, s.Revision), "")
		}
	}
	r := Result{Name: string(KindBackups), Kind: KindBackups}
	r.Detail = count(len(all), "snapshot") + " opened, each sound and up to date"
	covered := slices.DeleteFunc(slices.Clone(all), func(s history.Snapshot) bool { return isBeyondHistory(in, s) })
	slices.SortFunc(covered, func(a, b history.Snapshot) int { return cmp.Compare(a.Revision, b.Revision) })
	sums := keySumsAt(in, covered)
	if !isCollected(in) || in.Err() != nil {
		r.Detail += ", but the store's history was not collected"
		return r
	}
	for i, s := range covered {
		if s.Keys != sums[i] {
			brief := fmt.Sprintf("%s's snapshot differs from the store's history at revision %d", s.Node, s.Revision)
			return backupViolation(brief, fmt.Sprintf(": it has %s with hash %08x, and the history %d with hash %08x",
				count(s.Keys.Count, "key"), s.Keys.Hash, sums[i].Count, sums[i].Hash))
		}
	}
	r.Verdict = Valid
	r.Detail += fmt.Sprintf("; %d compared with the store's history", len(covered))
	return r
}

// isCollected reports whether the recording has all of the store's history.
func isCollected(in Recording) bool {
	return eventOf(&history.History{Events: in.Events()}, history.Collected) != nil
}

// isBeyondHistory reports whether the store's history may lack changes that the snapshot has. The cluster may later
// have been rebuilt from older data. And a session at the prompt goes on after the history has been collected.
func isBeyondHistory(in Recording, s history.Snapshot) bool {
	return slices.ContainsFunc(in.Events(), func(e history.Event) bool {
		isLost := e.Kind == history.Salvaged && e.At > s.Requested && e.Salvaged() < s.Revision
		isLater := e.Kind == history.Collected && e.At < s.Requested
		return isLost || isLater
	})
}

// keySumsAt replays the store's history, and returns its keys at the revision of each snapshot. The snapshots must be
// in the order of their revisions.
func keySumsAt(in Recording, all []history.Snapshot) (sums []history.KeySum) {
	var keys history.KeyState
	for c := range in.Changes() {
		for len(sums) < len(all) && all[len(sums)].Revision < c.Revision {
			sums = append(sums, keys.Sum())
		}
		if len(sums) == len(all) {
			break
		}
		keys.Apply(c)
	}
	for len(sums) < len(all) {
		sums = append(sums, keys.Sum())
	}
	return sums
}
