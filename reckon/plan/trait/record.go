package trait

import (
	"slices"

	"github.com/reckon-bench/reckon/reckon"
)

// A run is shown by programs that lack its faults. So its summary lists the traits that showing it needs.

// recordedNames has those traits, with their names in a summary.
var recordedNames = map[reckon.Trait]string{
	reckon.Instant:       "instant",
	reckon.Regional:      "regional",
	reckon.Throttles:     "throttles",
	reckon.RaisesLoad:    "raises-load",
	reckon.Silent:        "silent",
	reckon.Restores:      "restores",
	reckon.RevokesLeases: "revokes-leases",
	reckon.Harmless:      "harmless",
	reckon.RandomTarget:  "random-target",
	reckon.PlainKill:     "plain-kill",
	reckon.LeaderLink:    "leader-link",
	reckon.TargetOrEnds:  "target-or-ends",
}

// implied has those traits for the faults that are older than that list, whose summaries have none. Never add to it.
var implied = map[string]reckon.Trait{
	"bridge":               reckon.RandomTarget,
	"change-keys":          reckon.Instant,
	"compact":              reckon.Instant,
	"corrupt-data":         reckon.Instant,
	"cut-region":           reckon.Regional,
	"drop-connections":     reckon.Instant | reckon.Silent,
	"false-message":        reckon.Instant,
	"flaky-link":           reckon.LeaderLink,
	"intermittent-partial": reckon.LeaderLink,
	"kill-n":               reckon.RandomTarget,
	"leader":               reckon.PlainKill,
	"leader-only":          reckon.PlainKill,
	"load-spike":           reckon.RaisesLoad,
	"lose-region":          reckon.Regional,
	"majority":             reckon.RandomTarget,
	"move-leader":          reckon.Instant,
	"partial-partition":    reckon.LeaderLink,
	"reset":                reckon.Instant,
	"restore-snapshot":     reckon.Restores,
	"revoke-leases":        reckon.Instant | reckon.RevokesLeases,
	"rewrite-keys":         reckon.Instant | reckon.Harmless,
	"shape":                reckon.TargetOrEnds,
	"starve":               reckon.Throttles,
}

// ToRecord returns the names of the traits that a summary lists for the fault, sorted.
func ToRecord(fault string) (names []string) {
	w, _ := registeredFault(fault)
	for t, name := range recordedNames {
		if w.Traits&^implied[fault]&t != 0 {
			names = append(names, name)
		}
	}
	slices.Sort(names)
	return names
}

// FromRecord returns the traits that a summary lists. It skips the names of a later release.
func FromRecord(names []string) (all reckon.Trait) {
	for t, name := range recordedNames {
		if slices.Contains(names, name) {
			all |= t
		}
	}
	return all
}
