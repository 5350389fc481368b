package etcd

import (
	"slices"
	"strings"

	"golang.org/x/mod/semver"

	"github.com/reckon-bench/reckon/reckon/flags"
)

// UseKubeadmFlags makes kubeadm's tuning of etcd the default. --etcd-flag overrides it.
func (e *etcd) UseKubeadmFlags() { e.kubeadm = true }

// kubeadmFlags returns the tuning from kubeadm's static pod (cmd/kubeadm/app/phases/etcd/local.go), under the names
// that this version of etcd has for it.
func (e *etcd) kubeadmFlags(member string) flags.Assignments {
	if !e.kubeadm {
		return nil
	}
	const corruptCheck, progressInterval = "initial-corrupt-check", "watch-progress-notify-interval"
	check := flags.Assignment{Name: "feature-gates", Value: "InitialCorruptCheck=true"}
	progress := flags.Assignment{Name: progressInterval, Value: "5s"}
	all := flags.Assignments{{Name: "snapshot-count", Value: "10000"}}
	switch v := "v" + minorVersion(e.versionNumber()); {
	case semver.Compare(v, "v3.5") < 0: // older than any etcd that kubeadm installs
		return all
	case v == "v3.5":
		check = flags.Assignment{Name: experimentalPrefix + corruptCheck, Value: "true"}
		progress.Name = experimentalPrefix + progressInterval
	}
	// etcd 3.6 refuses a setting that it gets under both its old and its new name.
	given := func(name string) bool {
		return slices.ContainsFunc(e.flagsOf(member), func(f flags.Assignment) bool {
			return strings.TrimPrefix(f.Name, experimentalPrefix) == name
		})
	}
	if !given(corruptCheck) {
		all = append(all, check)
	}
	if !given(progressInterval) {
		all = append(all, progress)
	}
	return all
}
