package etcdapi

import (
	"slices"

	"golang.org/x/mod/semver"
)

// A Deviation is a known way in which etcd departs from its API.
type Deviation struct {
	Name string
	// Since is the first minor version that has it, or "" for all.
	Since string
	// Mended is the version from which on none has it, or "" if there is none yet.
	Mended string
	// Backport is the first patch of an earlier minor version that has the fix too, or "".
	Backport string
}

// The names of the known deviations.
const (
	KeysOnlyLease    = "keys-only-lease"
	UnorderedLimit   = "unordered-limit"
	NegativeRevision = "negative-revision"
	PastReadInWrite  = "past-read-in-write"
	EarlyProgress    = "early-progress"
)

// Deviations lists the known deviations. docs/tasks/load.md describes them.
var Deviations = []Deviation{
	{Name: KeysOnlyLease, Since: "3.7"}, // etcd issue 22209
	{Name: UnorderedLimit},
	{Name: NegativeRevision},                                   // etcd issue 13871
	{Name: PastReadInWrite, Mended: "3.7"},                     // etcd issue 18667
	{Name: EarlyProgress, Mended: "3.5.8", Backport: "3.4.25"}, // etcd issue 15220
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
	isSameMinor := semver.MajorMinor("v"+version) == semver.MajorMinor("v"+d.Backport)
	hasBackport := d.Backport != "" && isSameMinor && isAtLeast(version, d.Backport)
	return isIntroduced && !isMended && !hasBackport
}

// isAtLeast reports whether the version, such as 3.7.0-rc.1, is the minimum or later. A pre-release counts as its
// release.
func isAtLeast(version, minimum string) bool {
	v := semver.Canonical("v" + version)
	release := v[:len(v)-len(semver.Prerelease(v))]
	return semver.Compare(release, "v"+minimum) >= 0
}
