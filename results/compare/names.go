package compare

import (
	"cmp"
	"crypto/sha256"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/reckon-bench/reckon/internal/syntax/flagalias"
	"github.com/reckon-bench/reckon/reckon/parts"
)

// NameFiles returns copies of the runs whose axes have the names of files in place of their content. Equal content gets
// one name, and different content never does.
//
// A configuration file replaces the axes that it set, unless one of them is among keep.
func NameFiles(runs []Run, keep ...string) []Run {
	setsKeptAxis := func(r Run) bool {
		return r.file != nil && slices.ContainsFunc(keep, func(axis string) bool {
			_, ok := r.file.FlagsBefore[flagalias.Find(strings.TrimPrefix(axis, "--")).Flag]
			return ok || (axis == "system" && r.file.SystemBefore != "")
		})
	}
	return alignCongestionControls(nameFiles(runs, !slices.ContainsFunc(runs, setsKeptAxis)))
}

// nameFiles is NameFiles. Without foldImports, a configuration file is no axis, and the axes that it set stay.
func nameFiles(runs []Run, foldImports bool) []Run {
	files := map[string]parts.InputFile{}
	for _, r := range runs {
		if r.plan == nil {
			return runs
		}
		maps.Copy(files, r.plan.Origin.Files)
	}
	if len(files) == 0 {
		return runs
	}
	runs = slices.Clone(runs)
	for i := range runs {
		r := &runs[i]
		r.Axes = axesOf(*r.plan)
		switch {
		case r.file == nil:
		case !foldImports:
			delete(files, r.file.Flag)
		case r.content(r.file.Flag) != "":
			for axis := range r.Axes {
				r.Axes[axis] = r.withoutFile(axis)
			}
		}
	}
	for flag := range files {
		names := contentNames(runs, flag)
		for _, r := range runs {
			if name, ok := names[r.content(flag)]; ok {
				r.Axes["--"+flag] = name
			}
		}
	}
	return runs
}

// content returns a text that identifies what was in the flag's file.
func (r Run) content(flag string) string {
	return cmp.Or(recordedNotes.ReplaceAllString(strings.Join(r.plan.Flags[flag], " "), "$1"), r.fileHash(flag))
}

// fileHash returns the hash of the flag's file, or "" if that is unknown. It may be private, so it must not be shown.
func (r Run) fileHash(flag string) string {
	file := r.plan.Origin.Files[flag]
	return cmp.Or(file.SHA256, r.plan.Origin.Withheld[file.Name])
}

// contentNames returns a name for each known content of the flag's files. Versions of one file get a short hash, or a
// number if their hashes are private.
func contentNames(runs []Run, flag string) map[string]string {
	names, suffixes := map[string]string{}, map[string]string{}
	versions := map[string]int{}
	for _, r := range runs {
		name, content := r.plan.Origin.Files[flag].Name, r.content(flag)
		if name == "" || content == "" || names[content] != "" {
			continue
		}
		names[content] = name
		versions[name]++
		suffixes[content] = fmt.Sprintf(" (%.3x)", sha256.Sum256([]byte(content)))
		if _, isPrivate := r.plan.Origin.Withheld[name]; isPrivate {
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
