package etcdapi

import (
	"slices"

	"golang.org/x/mod/semver"
)

// A Deviation is a known way in which etcd departs from its API.
type Deviation struct {
	Name string
	// Since is the first minor version that has it, or "" for all. Mended is the first version that does not, or "" if
	// there is none yet.
	Since, Mended string
}

// The names of the known deviations.
const (
	KeysOnlyLease    = "keys-only-lease"
	UnorderedLimit   = "unordered-limit"
	NegativeRevision = "negative-revision"
	PastReadInWrite  = "past-read-in-write"
)

// Deviations lists the known deviations. docs/tasks/load.md describes them.
var Deviations = []Deviation{
	{Name: KeysOnlyLease, Since: "3.7"}, // etcd issue 22209
	{Name: UnorderedLimit},
	{Name: NegativeRevision},               // etcd issue 13871
	{Name: PastReadInWrite, Mended: "3.7"}, // etcd issue 18667
}

// Avoided returns the names of the deviations that one of the versions has, except those in sent.
func Avoided(versions, sent []string) (names []string) {
	for _, d := range Deviations {
		if slices.ContainsFunc(versions, d.affects) && !slices.Contains(sent, d.Name) {
			names = append(names, d.Name)
		}
	}
	return names
}

func (d Deviation) affects(version string) bool {
	isIntroduced := d.Since == "" || isAtLeast(version, d.Since)
	isMended := d.Mended != "" && isAtLeast(version, d.Mended)
	return isIntroduced && !isMended
}

// isAtLeast reports whether the version, such as 3.7.0-rc.1, is the minimum or later. A pre-release counts as its
// release.
func isAtLeast(version, minimum string) bool {
	v := semver.Canonical("v" + version)
	release := v[:len(v)-len(semver.Prerelease(v))]
	return semver.Compare(release, "v"+minimum) >= 0
}
