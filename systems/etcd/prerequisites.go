package etcd

import (
	"context"
	"fmt"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/plan"
)

// UpgradeWarnings returns a line if etcd's guides do not support a rolling upgrade to the other version.
func (e *etcd) UpgradeWarnings(next reckon.System) []string {
	other, ok := next.(*etcd)
	if !ok {
		return nil
	}
	const caveat = "a valid run does not show that this upgrade is safe"
	from := e.knownVersion()
	to := other.knownVersion()
	if next := plan.EtcdSkippedMinor(from, to); next != "" {
		return []string{fmt.Sprintf("etcd cannot be upgraded from %s to %s at once, so this run will be refused; "+
			"use --to-version v%s", from, minorVersion(to), next)}
	}
	if minimum := plan.EtcdUpgradeMinimum(from, to); minimum != "" {
		return []string{fmt.Sprintf("etcd does not support an upgrade from %s to %s: it requires %s or later first; %s",
			from, minorVersion(to), minimum, caveat)}
	}
	if e.users.on && !plan.EtcdUpgradeSupportsAuth(from, to) {
		return []string{fmt.Sprintf("etcd does not support a rolling upgrade from %s with authentication; %s",
			from, caveat)}
	}
	return nil
}

// knownVersion returns the version without building anything: "3.6.16", or "3.6" for its newest patch. Before
// Prepare, it asks a binary. It is "" if that does not answer, which Prepare reports.
func (e *etcd) knownVersion() string {
	switch {
	case e.versionNumber() != "":
		return e.versionNumber()
	case e.edition.version != "":
		return e.edition.version[1:]
	}
	v, _ := etcdVersion(context.Background(), e.path())
	return v
}
