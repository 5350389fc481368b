// Package inputs identifies the files and programs that runs depend on by their content, so that a command notices when
// one of them has changed since its earlier runs.
package inputs

import (
	"crypto/sha256"
	"fmt"
	"io"
	"maps"
	"path/filepath"
	"slices"
	"strings"

	"github.com/reckon-bench/reckon/internal/run/simversion"
	"github.com/reckon-bench/reckon/reckon/plan"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/provenance"
)

// Sums has the SHA-256 of files, by their names.
type Sums map[string]string

// maxBytes leaves out files that take too long to read before every run.
const maxBytes = 256 << 20

// Named returns the files that the flags name: a whole value, or the program and the script of a command. Later words
// of a command may be files that it writes. A name without a dot or a slash, such as leader, is not taken for a file.
func Named(flags plan.Flags) Sums {
	sums := Sums{}
	for _, values := range flags {
		for _, value := range values {
			words := strings.Fields(value)
			for _, name := range append(words[:min(len(words), 2)], value) {
				if sums[name] == "" && strings.ContainsAny(name, "./") {
					sums[name] = sumOf(name)
				}
			}
		}
	}
	maps.DeleteFunc(sums, func(_, sum string) bool { return sum == "" })
	return sums
}

// sumOf returns the SHA-256 of a regular file, or "" if it cannot be read or is too large.
func sumOf(name string) string {
	f, err := results.OpenRegular(name)
	if err != nil {
		return ""
	}
	defer f.Close()
	if info, err := f.Stat(); err != nil || info.Size() > maxBytes {
		return ""
	}
	h := sha256.New()
	if _, err := io.Copy(h, f); err != nil {
		return ""
	}
	return fmt.Sprintf("%x", h.Sum(nil))
}

// Recorded returns the files that a run was made with. Runs of earlier releases recorded fewer of them.
func Recorded(run results.PlanFile) Sums {
	sums := Sums{}
	maps.Copy(sums, run.Origin.Inputs)
	for _, file := range run.Origin.Files {
		if file.SHA256 != "" {
			sums[file.Name] = file.SHA256
		}
	}
	if p := run.Prepared; p != nil && p.SHA256 != "" && p.Root == "" {
		if !slices.Contains(slices.Collect(maps.Values(sums)), p.SHA256) { // else a flag has named it
			_, path, _ := strings.Cut(p.Word, "@") // in the lab, Path is that of a copy
			if !filepath.IsAbs(path) {
				path = p.Path
			}
			sums[path] = p.SHA256
		}
	}
	return sums
}

// Changed returns the names of the run's files that have another content now. A missing file is not among them,
// because the matrix may have moved to another machine. now caches the present sums.
func (now Sums) Changed(run results.PlanFile) (names []string) {
	for name, then := range Recorded(run) {
		if _, known := now[name]; !known {
			now[name] = sumOf(name)
		}
		if now[name] != "" && now[name] != then {
			names = append(names, name)
		}
	}
	return names
}

// Stale names all that the run would be made with another version of now: the files of Changed, and reckon's own parts.
func (now Sums) Stale(run results.PlanFile) []string {
	names := now.Changed(run)
	system, builtIn := run.Versions["system"], run.Versions["etcd_built_in"]
	usesBuiltIn := strings.HasPrefix(system, "etcd ") && (run.Prepared == nil || run.Prepared.SHA256 == "")
	switch {
	case system == results.Simulated && simversion.Recorded(run.Versions) != simversion.Current:
		names = append(names, "the simulator")
	case usesBuiltIn && builtIn != provenance.Versions()["etcd_built_in"]:
		names = append(names, "the built-in etcd")
	}
	return slices.Sorted(slices.Values(names))
}

// Only returns the small part of the run's plan that this package reads.
func Only(run results.PlanFile) results.PlanFile {
	return results.PlanFile{
		Versions: run.Versions, Origin: run.Origin, Prepared: run.Prepared,
		Flags: plan.Flags{"from-snapshot": run.Flags["from-snapshot"]},
	}
}

// Mixed returns a sentence for each thing of which the runs had different versions.
func Mixed(runs []results.PlanFile) (notes []string) {
	counts := map[string]map[string]int{} // of runs, by the thing and its version
	add := func(what, version string) {
		if counts[what] == nil {
			counts[what] = map[string]int{}
		}
		counts[what][version]++
	}
	for _, run := range runs {
		add("reckon", run.Versions["reckon"])
		sums := Recorded(run)
		if p := run.Prepared; p != nil && p.Data != nil && p.Data.SHA256 != "" {
			sums[strings.Join(run.Flags["from-snapshot"], " ")] = p.Data.SHA256
		}
		for name, sum := range sums {
			add(name, fmt.Sprintf("SHA-256 %.8s", sum))
		}
	}
	for _, what := range slices.Sorted(maps.Keys(counts)) {
		var versions []string
		for _, version := range slices.Sorted(maps.Keys(counts[what])) {
			versions = append(versions, fmt.Sprintf("%d with %s", counts[what][version], version))
		}
		if len(versions) > 1 {
			notes = append(notes, "The runs had different versions of "+what+": "+strings.Join(versions, ", ")+".")
		}
	}
	return notes
}
