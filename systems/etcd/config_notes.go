package etcd

import (
	"fmt"
	"slices"
	"strings"

	"go.etcd.io/etcd/api/v3/version"
	"golang.org/x/mod/semver"
)

// notes says what became of the settings that the run has in some form.
func (t *translation) notes() []string {
	return t.withFileName(
		t.config.Notes,
		t.sizeNotes,
		listNote("translated to", t.translated),
		listNote("passed to etcd", t.kept.GetSlice()),
		listNote("replaced by reckon", t.replaced),
		listNote("overridden by the command line", t.overridden),
		listNote("taken as empty", t.config.Absent),
	)
}

// warnings says how the run differs from the file. It has no values of the settings that were left out, which may be
// passwords.
func (t *translation) warnings() []string {
	return t.withFileName(
		listNote("left out, since etcd "+version.Version+" has no such setting", t.unknown),
		listNote("left out, since the simulator does not model it", t.unmodelled),
		listNote("left out, as etcd ignores them outside client-transport-security and peer-transport-security",
			t.config.Ignored),
		t.config.Warnings,
		t.versionWarnings(),
		t.untunedWarnings(),
	)
}

// untunedWarnings says that a number of replicas is all that was found in a chart or a resource.
func (t *translation) untunedWarnings() []string {
	if t.config.Replicas == 0 || t.config.Members[0].Image != "" || t.hasSetting(t.isTuning) {
		return nil
	}
	return []string{"found no tuning, so etcd's defaults apply; add yours with --etcd-flag, " + logOffer}
}

// listNote returns one note that lists the items, or none without items.
func listNote(title string, items []string) []string {
	if len(items) == 0 {
		return nil
	}
	return []string{title + ": " + strings.Join(distinct(items), ", ")}
}

// distinct leaves out repeated items.
func distinct(items []string) (first []string) {
	for _, item := range items {
		if !slices.Contains(first, item) {
			first = append(first, item)
		}
	}
	return first
}

func (t *translation) withFileName(notes ...[]string) (all []string) {
	for _, note := range slices.Concat(notes...) {
		all = append(all, t.file+": "+note)
	}
	return all
}

// versionWarnings says that the run has another version than the file's image or log.
func (t *translation) versionWarnings() []string {
	v := imageVersion(t.config.Members[0])
	if v == "" || !t.etcd.builtIn() || strings.HasPrefix("v"+version.Version+".", v+".") {
		return nil
	}
	advice := t.word + "@" + v + " runs that"
	if semver.Compare(v, oldestModule) < 0 {
		advice = t.word + "@PATH runs your binary of that"
	}
	source := "its image is"
	if t.config.IsLog {
		source = "it is the log of"
	}
	return []string{fmt.Sprintf("%s etcd %s, but this run uses %s; the system %s",
		source, v[1:], version.Version, advice)}
}
