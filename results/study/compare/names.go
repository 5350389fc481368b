package compare

import (
	"cmp"
	"crypto/sha256"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/reckon-bench/reckon/reckon/flags"
	"github.com/reckon-bench/reckon/reckon/plan"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/judge/conditions"
)

// NameFiles returns copies of the runs whose axes have the names of files in place of their content. Equal content gets
// one name, and different content never does.
//
// A configuration file replaces the axes that it set, unless one of them is among keep.
func NameFiles(runs []Run, keep ...string) []Run {
	setsKeptAxis := func(r Run) bool {
		return r.file != nil && slices.ContainsFunc(keep, func(axis string) bool {
			_, ok := r.file.FlagsBefore[flags.FindAlias(strings.TrimPrefix(axis, "--")).Flag]
			return ok || (axis == "system" && r.file.SystemBefore != "")
		})
	}
	return alignCongestionControls(nameFiles(runs, !slices.ContainsFunc(runs, setsKeptAxis)))
}

// nameFiles is NameFiles. Without foldImports, a configuration file is no axis, and the axes that it set stay.
func nameFiles(runs []Run, foldImports bool) []Run {
	files := map[string]plan.InputFile{}
	for _, r := range runs {
		if r.plan == nil {
			return runs
		}
		maps.Copy(files, r.plan.Origin.Files)
	}
	if len(files) == 0 {
		return runs
	}
	contents := map[string][]string{} // by flag
	for flag := range files {
		contents[flag] = fileContents(runs, flag)
	}
	runs = slices.Clone(runs)
	for i := range runs {
		r := &runs[i]
		r.Axes = axesOf(*r.plan)
		switch {
		case r.file == nil:
		case !foldImports:
			delete(files, r.file.Flag)
		case r.hasConfig(r.file.Flag):
			for axis := range r.Axes {
				r.Axes[axis] = r.withoutFile(axis)
			}
		}
	}
	for flag := range files {
		names := contentNames(runs, flag, contents[flag])
		for i, r := range runs {
			if name, ok := names[contents[flag][i]]; ok {
				r.Axes["--"+flag] = name
			}
		}
	}
	return runs
}

// fileContents returns for each run a text that identifies what was in the flag's file. Published runs lack the hash of
// a configuration file. If one run does, the recorded settings identify the content in all.
func fileContents(runs []Run, flag string) []string {
	contents := make([]string, len(runs))
	var configured []int
	lacksHash := false
	for i, r := range runs {
		contents[i] = r.content(flag)
		if r.hasConfig(flag) {
			configured = append(configured, i)
			lacksHash = lacksHash || contents[i] == ""
		}
	}
	if !lacksHash {
		return contents
	}
	var configs []conditions.Config
	for _, i := range configured {
		configs = append(configs, runs[i].config())
	}
	for k, version := range conditions.ConfigVersions(configs) {
		i := configured[k]
		contents[i] = fmt.Sprint(runs[i].file.File, " ", version)
	}
	return contents
}

// hasConfig reports whether the flag named the run's configuration file.
func (r Run) hasConfig(flag string) bool {
	return r.file != nil && r.file.Flag == flag && r.plan.Origin.Files[flag].Name != ""
}

func (r Run) config() conditions.Config {
	p := results.PlanFile{Args: r.plan.Args, Flags: r.plan.Flags, Versions: r.plan.Versions, Import: r.file}
	for _, axis := range slices.Sorted(maps.Keys(r.given)) {
		p.Given = append(p.Given, strings.TrimPrefix(axis, "--"))
	}
	return conditions.ConfigOf(p)
}

// content returns a text that identifies what was in the flag's file.
func (r Run) content(flag string) string {
	recorded := strings.Join(r.plan.Flags[flag], " ")
	if plan.IsMasked(flag, recorded) { // two files may differ only in a secret
		recorded += r.plan.Origin.Files[flag].Name
	}
	return cmp.Or(recordedNotes.ReplaceAllString(recorded, "$1"), r.fileHash(flag))
}

// fileHash returns the hash of the flag's file, or "" if that is unknown. It may be private, so it must not be shown.
func (r Run) fileHash(flag string) string {
	file := r.plan.Origin.Files[flag]
	return cmp.Or(file.SHA256, r.plan.Origin.Withheld[file.Name])
}

// contentNames returns a name for each known content of the flag's files. Versions of one file get a short hash, or a
// number if their hashes are private.
func contentNames(runs []Run, flag string, contents []string) map[string]string {
	names := map[string]string{}
	suffixes := map[string]string{}
	versions := map[string]int{}
	for i, r := range runs {
		name := r.plan.Origin.Files[flag].Name
		content := contents[i]
		if name == "" || content == "" || names[content] != "" {
			continue
		}
		names[content] = name
		versions[name]++
		suffixes[content] = fmt.Sprintf(" (%.3x)", sha256.Sum256([]byte(content)))
		if _, isPrivate := r.plan.Origin.Withheld[name]; isPrivate || r.hasConfig(flag) {
			suffixes[content] = fmt.Sprintf(" (version %d)", versions[name])
		}
	}
	for content, name := range names {
		if versions[name] > 1 {
			names[content] += suffixes[content]
		}
	}
	return names
}

// axisAliases has the aliases by which users called the flags of some runs.
type axisAliases flags.TypedAliases

// aliasesOf returns the aliases of the runs. The first run that has one for a flag decides.
func aliasesOf(runs ...Run) axisAliases {
	var all flags.TypedAliases
	for _, r := range runs {
		if r.plan != nil {
			all = all.With(r.plan.Origin.Aliases)
		}
	}
	return axisAliases(all)
}

// asTyped returns the axis as its user typed it: "--election-timeout" for "--failure-timeout".
func (a axisAliases) asTyped(axis string) string {
	if flag, isFlag := strings.CutPrefix(axis, "--"); isFlag {
		return "--" + flags.TypedAliases(a).Name(flag)
	}
	return axis
}
