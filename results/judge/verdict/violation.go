package verdict

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/dustin/go-humanize/english"

	"github.com/reckon-bench/reckon/reckon/check"
	"github.com/reckon-bench/reckon/reckon/check/answers"
	"github.com/reckon-bench/reckon/reckon/lib/human"
	"github.com/reckon-bench/reckon/results"
)

// CheckTitle returns the check's name with that of its workload, unless both are the same.
func CheckTitle(name string) string { return strings.Join(slices.Compact(strings.Fields(name)), " ") }

// guarantees names what a check judges, by its kind.
var guarantees = map[check.Kind]string{
	check.KindAPI:               "API contract",
	check.KindBackups:           "Integrity of backups",
	check.KindDurable:           "Durability",
	check.KindLinearizable:      "Linearizability",
	check.KindReplicas:          "Agreement of replicas",
	check.KindRecovers:          "Recovery",
	check.KindRevisions:         "Order of revisions",
	check.KindWatch:             "Watch guarantee",
	check.KindLease:             "Lease guarantee",
	check.KindLock:              "Mutual exclusion",
	check.KindCycles:            "Strict serializability",
	check.KindSessions:          "Session guarantee",
	check.KindConverges:         "Convergence",
	check.KindInitialData:       "Durability",
	check.KindMembers:           "Membership",
	answers.CollectionCheckName: "Watch guarantee",
}

// violations returns a sentence for each guarantee that the run violated. Several checks may find the same.
func violations(s results.Summary) string {
	var sentences []string
	for _, c := range s.Checks {
		if c.Verdict != check.Invalid || c.NotGuaranteed {
			continue
		}
		if sentence := Violation(s, c); !slices.Contains(sentences, sentence) {
			sentences = append(sentences, sentence)
		}
	}
	return strings.Join(sentences, " ")
}

// MostDirectViolation returns the failed check with the most direct evidence, or nil if none failed.
//
// One bug often fails many checks, because most of them trust the answers and one node's history. So a check that shows
// those to be wrong comes before the checks that rely on them.
func MostDirectViolation(checks []check.Result) *check.Result {
	failed := func(c check.Result) bool { return c.Verdict == check.Invalid && !c.NotGuaranteed }
	ofKind := func(kind check.Kind) func(check.Result) bool {
		return func(c check.Result) bool { return check.KindOf(c) == kind }
	}
	isWrongBranch := func(c check.Result) bool { return c.WrongBranch }
	// A finding without operations as evidence is one of the history alone.
	showsDamage := func(c check.Result) bool {
		return check.KindOf(c) == check.KindDurable && (c.Missing != nil || len(c.Evidence) == 0)
	}
	// The history came through a watch too. If watches are wrong, these checks may fail only because of that.
	historyChecks := []check.Kind{check.KindRevisions, check.KindLease, check.KindLock}
	watchFailed := slices.ContainsFunc(checks, func(c check.Result) bool {
		return failed(c) && check.KindOf(c) == check.KindWatch
	})
	for _, isDirect := range []func(check.Result) bool{
		showsDamage,
		ofKind(check.KindReplicas), // the history may be that of a node that has diverged
		isWrongBranch,              // an acknowledged write may be one that the store never made
		ofKind(check.KindDurable),
		func(c check.Result) bool { return !watchFailed || !slices.Contains(historyChecks, check.KindOf(c)) },
	} {
		for i, c := range checks {
			if failed(c) && isDirect(c) {
				return &checks[i]
			}
		}
	}
	return nil
}

// stuckNodeReason returns the reason of a run that is unknown because a node's watch fell silent or it failed every
// keep-alive, or "".
func stuckNodeReason(checks []check.Result) string {
	for _, c := range checks {
		kind := check.KindOf(c)
		if isUndecided(c) && (kind == check.KindWatch || kind == check.KindLease) && c.Brief != "" {
			return c.Brief + "."
		}
	}
	return ""
}

// Violation returns one sentence that names the damage which an invalid check found.
func Violation(s results.Summary, c check.Result) string {
	kind := check.KindOf(c)
	name := string(kind)
	switch {
	case c.Missing != nil:
		return "Durability violated: " + lostWrites(c.Missing, s.Stages.Writes()) + "."
	case IsOfWorkers(c) && s.Kibishii != nil && len(s.Kibishii.Damaged) > 0:
		return "Damaged: " + DamagedFiles(s.Kibishii) + "."
	case kind == check.KindRecovers && s.Unsettled != nil:
		if nodes := s.Unsettled.Crashed; len(nodes) > 0 {
			return "Recovery violated: " + enumerate(nodes[:min(len(nodes), maxNodes)], len(nodes)) + " crashed."
		}
		what := "the cluster did not settle"
		if nodes := s.Unsettled.NotServing; len(nodes) > 0 {
			what = enumerate(nodes[:min(len(nodes), maxNodes)], len(nodes)) + " did not serve"
		}
		wait := human.Length(1e3 * s.Unsettled.Timeout)
		return "Recovery violated: " + what + " within " + wait + " (--settle-timeout)."
	case kind == answers.CheckName, c.WrongBranch: // the brief names the guarantee
		return c.Brief + "."
	case c.StaleRead:
		return "Stale read: " + c.Brief + "."
	case c.Brief != "":
		return cmp.Or(guarantees[kind], name) + " violated: " + c.Brief + "."
	case guarantees[kind] != "":
		return guarantees[kind] + " violated."
	case c.Detail != "":
		return "Violated: " + name + ": " + findingLine(c) + "."
	}
	return "Violated: " + name + "."
}

// HasUncountedStaleRead reports whether a check proved a stale read, although none is counted. The count includes only
// reads of the load that missed an acknowledged write of their own key.
func HasUncountedStaleRead(checks []check.Result) bool {
	isProof := func(c check.Result) bool { return c.Verdict == check.Invalid && c.StaleRead }
	isCounted := func(c check.Result) bool { return c.Reads != nil && c.Reads.Stale > 0 }
	return slices.ContainsFunc(checks, isProof) && !slices.ContainsFunc(checks, isCounted)
}

// How many keys, files and nodes a sentence names.
const (
	maxKeys  = 5
	maxFiles = 3
	maxNodes = 2
)

func lostWrites(m *check.Missing, acknowledged int) string {
	count := human.Count(m.Writes) + " acknowledged writes"
	keys := "keys "
	if m.Writes == 1 {
		count = "1 acknowledged write"
	}
	if m.Of > 0 && m.Of < acknowledged { // the others were overwritten
		count = "at least " + count
	}
	if len(m.Keys) == 1 {
		keys = "key "
	}
	return count + " lost (" + keys + enumerate(m.Keys[:min(len(m.Keys), maxKeys)], len(m.Keys)) + ")"
}

// DamagedFiles names the first damaged files with their workers, and counts the rest.
func DamagedFiles(k *results.Kibishii) string {
	var files []string
	for _, d := range k.Damaged[:min(len(k.Damaged), maxFiles)] {
		files = append(files, d.Path+" on "+d.Node)
	}
	return enumerate(files, len(k.Damaged)+int(k.DamagedMore))
}

// enumerate lists the first of total items: "30 and 41", or "1, 2, 3 and 7 more".
func enumerate(first []string, total int) string {
	if total > len(first) {
		return fmt.Sprintf("%s and %d more", strings.Join(first, ", "), total-len(first))
	}
	return english.WordSeries(first, "and")
}

// findingLine returns what a check found, without further lines and without its final punctuation.
func findingLine(c check.Result) string {
	first, _, _ := strings.Cut(c.Found(), "\n")
	return strings.TrimRight(first, ".:?")
}
