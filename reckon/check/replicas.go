package check

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/dustin/go-humanize/english"

	"github.com/reckon-bench/reckon/reckon/history"
)

func replicas(h *history.History, members []string) Result {
	members = slices.Compact(slices.Sorted(slices.Values(members)))
	if len(members) == 0 {
		return Result{Detail: "there are no members to compare"}
	}
	reports := hashesByRevision(h, members)
	for _, at := range reports {
		if at.differ() {
			return Result{Verdict: Invalid, Detail: "hashes differ at " + at.String(), Brief: at.difference()}
		}
	}
	if len(members) == 1 {
		return Result{Verdict: Valid, Detail: "there is only one member, " + members[0]}
	}
	who := "all members"
	asked := members
	if e := lastVainWait(h); e != nil && len(e.Waived()) > 0 {
		who = "the members that served"
		asked = slices.DeleteFunc(slices.Clone(members), func(m string) bool {
			return slices.Contains(e.Waived(), m)
		})
	}
	// Earlier reports say nothing of the end.
	last := slices.IndexFunc(reports, func(at revisionHashes) bool {
		return at.revision == reports[len(reports)-1].revision && at.hasAll(asked)
	})
	if last >= 0 && len(asked) > 1 {
		detail := who + " agree at " + reports[last].String()
		if earlier := countCompared(reports[:last]); earlier > 0 {
			detail += fmt.Sprintf("; members also agreed at %s", count(earlier, "earlier revision"))
		}
		return Result{Verdict: Valid, Detail: detail}
	}
	return Result{Detail: whyNotComparable(reports, members)}
}

// countCompared returns at how many revisions several members reported a hash.
func countCompared(reports []revisionHashes) (n int) {
	for _, at := range reports {
		if len(at.members()) > 1 {
			n++
		}
	}
	return n
}

// whyNotComparable returns why there is no revision at which the members could be compared.
func whyNotComparable(reports []revisionHashes, members []string) string {
	answered := make(map[string]bool)
	for _, at := range reports {
		for _, m := range at.members() {
			answered[m] = true
		}
	}
	silent := slices.DeleteFunc(slices.Clone(members), func(m string) bool { return answered[m] })
	if len(silent) > 0 {
		return fmt.Sprintf("no hash from %s (%d of %d members)", strings.Join(silent, ", "), len(silent), len(members))
	}
	if n := len(reports); n > 1 && reports[n-2].revision == reports[n-1].revision {
		return fmt.Sprintf("the hashes of revision %d have different compact revisions, so they cannot be compared",
			reports[n-1].revision)
	}
	var all []string
	for _, at := range reports {
		if len(at.members()) == len(members) {
			return "not all members told a hash after they agreed at " + at.String()
		}
		all = append(all, at.String())
	}
	return "the members told hashes of different revisions only: " + strings.Join(all, "; ")
}

// A hashScope is the range of revisions that a hash covers. Hashes of different scopes cannot be compared.
type hashScope struct{ revision, compacted int64 }

// revisionHashes are the hashes that members reported of one scope.
type revisionHashes struct {
	hashScope
	hashes []memberHash // by member, then hash, without repetition
}

type memberHash struct {
	member string
	hash   uint32
}

// hashesByRevision gathers what the members reported, by revision and then by compact revision.
func hashesByRevision(h *history.History, members []string) []revisionHashes {
	byScope := make(map[hashScope][]memberHash)
	for _, e := range h.Events {
		revision, hash, ok := e.Hash()
		if !ok || !slices.Contains(members, e.Subject) {
			continue
		}
		scope := hashScope{revision, e.CompactRevision()}
		byScope[scope] = append(byScope[scope], memberHash{e.Subject, hash})
	}
	var all []revisionHashes
	for scope, hashes := range byScope {
		slices.SortFunc(hashes, func(a, b memberHash) int {
			return cmp.Or(strings.Compare(a.member, b.member), cmp.Compare(a.hash, b.hash))
		})
		all = append(all, revisionHashes{scope, slices.Compact(hashes)})
	}
	slices.SortFunc(all, func(a, b revisionHashes) int {
		return cmp.Or(cmp.Compare(a.revision, b.revision), cmp.Compare(a.compacted, b.compacted))
	})
	return all
}

func (r revisionHashes) differ() bool {
	return slices.ContainsFunc(r.hashes, func(m memberHash) bool { return m.hash != r.hashes[0].hash })
}

// difference names the members whose hash differs from that of the first.
func (r revisionHashes) difference() string {
	var same, others []string
	for _, m := range r.hashes {
		if m.hash == r.hashes[0].hash {
			same = append(same, m.member)
		} else {
			others = append(others, m.member)
		}
	}
	if len(same) > len(others) {
		same, others = others, same
	}
	return fmt.Sprintf("the data of %s differs from that of %s at revision %d",
		english.WordSeries(same, "and"), english.WordSeries(others, "and"), r.revision)
}

func (r revisionHashes) hasAll(members []string) bool {
	reported := r.members()
	return !slices.ContainsFunc(members, func(m string) bool { return !slices.Contains(reported, m) })
}

func (r revisionHashes) members() []string {
	var all []string
	for _, m := range r.hashes {
		all = append(all, m.member)
	}
	return all
}

// String returns a text such as "revision 812: n1 and n2 have 1234abcd, n3 has 99ff0000". The hashes are in the order
// of their first members.
func (r revisionHashes) String() string {
	var order []uint32
	holders := make(map[uint32][]string)
	for _, m := range r.hashes {
		if holders[m.hash] == nil {
			order = append(order, m.hash)
		}
		holders[m.hash] = append(holders[m.hash], m.member)
	}
	var parts []string
	for _, hash := range order {
		verb := "has"
		if len(holders[hash]) > 1 {
			verb = "have"
		}
		parts = append(parts, fmt.Sprintf("%s %s %08x", english.WordSeries(holders[hash], "and"), verb, hash))
	}
	return fmt.Sprintf("revision %d: %s", r.revision, strings.Join(parts, ", "))
}
