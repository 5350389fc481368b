package plan

import (
	"fmt"
	"strings"

	"golang.org/x/mod/semver"
)

// The code in etcd*.go has what plans and commands must know about etcd without linking it.
//
// This file has the prerequisites from etcd's upgrade guides (etcd.io/docs/v3.7/upgrades). An upgrade that ignores
// them may pass a run: it fails with a history that a run of seconds does not have.
//
// etcd_verify.go decides whether a run switches on etcd's internal assertions. etcd reads that from its environment.
// reckon makes it a flag, so that it is recorded and repeated.

// minimums has, by minor version, the patch that all members must run before an upgrade to the next minor.
var minimums = map[string]string{"v3.5": "3.5.32", "v3.6": "3.6.11"}

// EtcdUpgradeMinimum returns the version that etcd requires before an upgrade between these versions, such as "3.5.19" and
// "3.6". It is "" if from is new enough or unknown, or if this is no upgrade to a later minor. A minor alone means its
// newest patch.
func EtcdUpgradeMinimum(from, to string) string {
	minimum := minimums[semver.MajorMinor("v"+from)]
	hasPatch := strings.Count(from, ".") >= 2
	if !raisesMinor(from, to) || !hasPatch || semver.Compare("v"+from, "v"+minimum) >= 0 {
		return ""
	}
	return minimum
}

// EtcdSkippedMinor returns the minor version after from, such as "3.6", if an upgrade would skip it. Otherwise it is "".
func EtcdSkippedMinor(from, to string) string {
	var major, minor int
	if _, err := fmt.Sscanf(from, "%d.%d", &major, &minor); err != nil {
		return ""
	}
	if next := fmt.Sprintf("%d.%d", major, minor+1); raisesMinor(next, to) {
		return next
	}
	return ""
}

// EtcdUpgradeSupportsAuth reports whether etcd supports this rolling upgrade with authentication enabled.
func EtcdUpgradeSupportsAuth(from, to string) bool {
	return !raisesMinor(from, to) || semver.Compare(semver.MajorMinor("v"+from), "v3.4") > 0
}

func raisesMinor(from, to string) bool {
	return semver.IsValid("v"+from) && semver.Compare(semver.MajorMinor("v"+to), semver.MajorMinor("v"+from)) > 0
}
