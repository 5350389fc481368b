package etcd

import (
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	"go.etcd.io/etcd/api/v3/version"
	"golang.org/x/mod/semver"

	"github.com/reckon-bench/reckon/systems/internal/etcdconfig"
)

// notes says what became of the settings that the run has in some form.
func (t *translation) notes() []string {
	return t.withFileName(
		listNote("translated to", t.translated),
		listNote("passed to etcd", t.kept.GetSlice()),
		listNote("replaced by reckon", t.replaced),
		listNote("overridden by the command line", t.overridden),
	)
}

// warnings says how a run with that many nodes differs from the file. It has no values of the settings that were left
// out, which may be passwords.
func (t *translation) warnings(nodes int) []string {
	return t.withFileName(
		listNote("left out, since etcd "+version.Version+" has no such setting", t.unknown),
		listNote("left out, since the simulator does not model it", slices.Compact(t.unmodelled)),
		listNote("not read, but may hold further settings", t.config.Unread),
		listNote("all nodes get the settings of its first member, unless you add --etcd-flag n3:NAME=VALUE; "+
			"the others differ in", t.differingSettings()),
		listNote("left out, since none of its members gets it", t.unusedTuning()),
		listNote("kept, although the script may unset it before etcd starts", t.unsetTuning()),
		t.config.Warnings, t.tlsWarnings(), t.sizeWarnings(nodes), t.versionWarnings(),
	)
}

// unusedTuning returns the tuning that the file gives to none of its members.
func (t *translation) unusedTuning() (all []string) {
	for _, name := range t.config.Unused {
		has := func(c etcdconfig.Config) bool { return c.Value(name) != "" }
		switch {
		case !t.isTuning(name):
		case has(t.config) || slices.ContainsFunc(t.config.Others, has):
			all = append(all, "another value of "+name)
		default:
			all = append(all, name)
		}
	}
	return all
}

// unsetTuning returns the tuning whose variables the file unsets.
func (t *translation) unsetTuning() []string {
	return slices.DeleteFunc(slices.Clone(t.config.Unset), func(name string) bool { return !t.isTuning(name) })
}

var (
	// variableURL matches a list of URLs of which one begins with a variable of a shell or of a template.
	variableURL = regexp.MustCompile(`(^|,)\s*[$\x60{<%@]`)
	// plainScheme matches each scheme that is written out, in a list of URLs.
	plainScheme = regexp.MustCompile(`(?i)(^|[,\s"'\[])(http|unix)s?://`)
)

// hasVariableScheme reports whether the scheme of one of the URLs is filled in later.
func hasVariableScheme(urls string) bool {
	return variableURL.MatchString(urls) || strings.Count(urls, "://") > len(plainScheme.FindAllString(urls, -1))
}

// tlsWarnings warns if the run has no TLS for clients or peers, although the file may give them TLS.
func (t *translation) tlsWarnings() []string {
	if t.simulated || t.tlsGiven {
		return nil
	}
	for _, side := range []struct{ prefix, urls string }{{"", "listen-client-urls"}, {"peer-", "listen-peer-urls"}} {
		on, _ := t.hasTLS(side.prefix, side.urls)
		if !on && t.hasCertificates(side.prefix) && hasVariableScheme(t.config.Value(side.urls)) {
			return []string{"reckon cannot tell whether " + side.urls + " has TLS, because it begins with a variable; " +
				"if it has, add --tls " + clientsTLS + ", " + peersTLS + " or " + allTLS}
		}
	}
	return nil
}

// listNote returns one note that lists the items, or none without items.
func listNote(title string, items []string) []string {
	if len(items) == 0 {
		return nil
	}
	return []string{title + ": " + strings.Join(items, ", ")}
}

func (t *translation) withFileName(notes ...[]string) (all []string) {
	for _, note := range slices.Concat(notes...) {
		all = append(all, t.etcd.configFile+": "+note)
	}
	return all
}

// differingSettings returns the tuning in which the members of the file differ.
func (t *translation) differingSettings() []string {
	names := map[string]bool{}
	for _, other := range t.config.Others {
		for _, s := range slices.Concat(t.config.Settings, other.Settings) {
			if t.isTuning(s.Name) && t.config.Value(s.Name) != other.Value(s.Name) {
				names[s.Name] = true
			}
		}
	}
	return slices.Sorted(maps.Keys(names))
}

// sizeWarnings warns if the file lists more members than the run has. It may list fewer, since kubeadm lists only
// those that had joined by then.
func (t *translation) sizeWarnings(nodes int) []string {
	members := map[string]bool{}
	for member := range strings.SplitSeq(t.config.Value("initial-cluster"), ",") {
		if name, _, ok := strings.Cut(member, "="); ok {
			members[name] = true
		}
	}
	if nodes == 0 || len(members) <= nodes {
		return nil
	}
	return []string{fmt.Sprintf("its cluster has %d members, but this run has %d; --nodes %[1]d runs as many",
		len(members), nodes)}
}

// imageVersion matches the version in an image's tag, as in etcd:3.6.5-0.
var imageVersion = regexp.MustCompile(`:v?(3\.\d+(?:\.\d+)?)`)

// versionWarnings says how the run differs from the version of the file's image.
func (t *translation) versionWarnings() (all []string) {
	m := imageVersion.FindStringSubmatch(t.config.Image)
	if m == nil || strings.HasPrefix(version.Version+".", m[1]+".") {
		return nil
	}
	isBefore := func(minor string) bool { return semver.Compare("v"+m[1], minor) < 0 }
	system := t.word
	if isBefore("v3.5") && t.config.Value("pre-vote") == "" && t.etcd.preVote {
		system = "etcd-no-pre-vote"
		all = append(all, "etcd "+m[1]+" has no pre-vote by default, but this run has; use the system "+system)
	}
	if !t.etcd.builtIn() {
		return all
	}
	if isBefore("v3.6") && t.config.Value("snapshot-count") == "" && t.etcd.flag("snapshot-count") == "" {
		all = append(all, "before etcd 3.6, snapshot-count is 100,000 by default; "+
			"--etcd-flag snapshot-count=100000 sets that")
	}
	advice := system + "@v" + m[1] + " runs that"
	if isBefore(oldestModule) {
		advice = system + "@PATH runs your binary of that"
	}
	return append(all, fmt.Sprintf("its image is etcd %s, but this run uses %s; the system %s",
		m[1], version.Version, advice))
}
