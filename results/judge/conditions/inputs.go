package conditions

import (
	"cmp"
	"crypto/sha256"
	"fmt"
	"io"
	"maps"
	"path/filepath"
	"slices"
	"strings"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/plan"
	"github.com/reckon-bench/reckon/results"
)

// The code in inputs*.go identifies the files and programs that runs depend on by their content, so that a command
// notices when one of them has changed since its earlier runs.

// InputSums has the SHA-256 of files, by their names. An unknown one is "".
type InputSums map[string]string

// maxBytes leaves out files that take too long to read before every run.
const maxBytes = 256 << 20

// NamedInputs returns the files that are values of the flags.
func NamedInputs(flags plan.Flags) InputSums {
	sums := InputSums{}
	for _, name := range FileValues(flags) {
		if sum := sumOf(name); sum != "" {
			sums[name] = sum
		}
	}
	return sums
}

// FileValues returns the flags' values that may be files. Planning does not open a program or a snapshot.
// A value without a dot or a slash, such as leader, is not taken for a file.
func FileValues(flags plan.Flags) []string {
	values := slices.Concat(slices.Collect(maps.Values(flags))...)
	slices.Sort(values)
	return slices.DeleteFunc(values, func(value string) bool { return !strings.ContainsAny(value, "./") })
}

func absolute(name string) string {
	path, _ := filepath.Abs(name) // it is empty without a working directory
	return cmp.Or(path, name)
}

// sumOf returns the SHA-256 of a regular file, or "" if it cannot be read or is too large.
func sumOf(name string) string {
	f, err := results.OpenRegular(name)
	if err != nil {
		return ""
	}
	defer f.Close()
	info, err := f.Stat()
	if err != nil || info.Size() > maxBytes {
		return ""
	}
	h := sha256.New()
	if _, err := io.CopyN(h, f, info.Size()); err != nil { // files in /proc have no size, and no stable content
		return ""
	}
	return fmt.Sprintf("%x", h.Sum(nil))
}

// RecordedInputs returns the files that a run was made with. Runs of earlier releases recorded fewer of them.
func RecordedInputs(run results.PlanFile) InputSums {
	sums := sumsOf(run.Origin)
	if p := run.Prepared; p != nil && p.SHA256 != "" && p.Root == "" {
		if !slices.Contains(slices.Collect(maps.Values(sums)), p.SHA256) { // else a flag has named it
			_, path, _ := strings.Cut(p.Arg, "@") // in the lab, Path is that of a copy
			if !filepath.IsAbs(path) {
				path = p.Path
			}
			sums[path] = p.SHA256
		}
	}
	return sums
}

// Changed returns the names of the run's files that have another content now. A missing file or hash is no change,
// because the matrix may have moved to another machine. now caches the present sums.
func (now InputSums) Changed(run results.PlanFile) (names []string) {
	for name, then := range RecordedInputs(run) {
		differs := func(sum string) bool { return sum != then }
		if then != "" && slices.ContainsFunc(now.present(run, name), differs) {
			names = append(names, name)
		}
	}
	return names
}

// Unchecked returns the names of the run's files in which Changed would not notice an edit.
func (now InputSums) Unchecked(run results.PlanFile) (names []string) {
	for name, then := range RecordedInputs(run) {
		if then == "" || len(now.present(run, name)) == 0 {
			names = append(names, name)
		}
	}
	return names
}

// present returns the sums that the run's file has now. A path that was made relative may have moved with the project,
// or the command may still name its old place, so both count.
func (now InputSums) present(run results.PlanFile, name string) (sums []string) {
	paths := []string{absolute(name)}
	if project := run.Origin.Directory; project != "" && !filepath.IsAbs(name) {
		paths = append(paths, filepath.Join(project, name))
	}
	for _, path := range paths {
		if _, known := now[path]; !known {
			now[path] = sumOf(path)
		}
		if now[path] != "" {
			sums = append(sums, now[path])
		}
	}
	return sums
}

// Stale names all that the run would be made with another version of now: the files of Changed, and reckon's own parts.
func (now InputSums) Stale(run results.PlanFile) []string {
	names := now.Changed(run)
	system := run.Versions["system"]
	builtIn := run.Versions["etcd_built_in"]
	usesBuiltIn := strings.HasPrefix(system, "etcd ") && (run.Prepared == nil || run.Prepared.SHA256 == "")
	switch {
	case system == results.Simulated && plan.RecordedSimVersion(run.Versions) != plan.SimVersion:
		names = append(names, "the simulator")
	case usesBuiltIn && builtIn != results.ThisVersions()["etcd_built_in"]:
		names = append(names, "the built-in etcd")
	}
	if reckon.HadLeaseWaves(run.Args.Workload, run.LoadVersion) {
		names = append(names, "the workload lease")
	}
	return slices.Sorted(slices.Values(names))
}

// WarnOfOtherLoad warns if a repetition of the run sends other operations than the run did.
func WarnOfOtherLoad(w io.Writer, run results.PlanFile) {
	if reckon.HadLeaseWaves(run.Args.Workload, run.LoadVersion) {
		fmt.Fprintln(w, "warning: the workload lease had other operations when that run was recorded, "+
			"so a pass does not show that its failure is gone")
	}
}

// ChangedSettings names the flags to which the plan's configuration file gives other values than the run had. No hash
// shows that if the values come from variables of the environment, or from a file that was added or removed. p may be
// nil.
func ChangedSettings(run results.PlanFile, p *plan.Plan) (names []string) {
	if p == nil || p.Import == nil {
		return nil
	}
	imported := plan.Flags{}
	maps.Copy(imported, p.Import.FlagsBefore)
	if run.Import != nil {
		maps.Copy(imported, run.Import.FlagsBefore)
	}
	for _, name := range slices.Sorted(maps.Keys(imported)) {
		if then, ok := run.Flags[name]; ok && !slices.Equal(then, p.Flags[name]) {
			names = append(names, fmt.Sprintf("--%s of %s", name, p.Import.File))
		}
	}
	return names
}

// ChangedFor returns the changed files of the run or, without any, its changed settings. p is its plan as of now.
func (now InputSums) ChangedFor(run results.PlanFile, p *plan.Plan) []string {
	if names := now.Changed(run); len(names) > 0 {
		return names
	}
	return ChangedSettings(run, p)
}

// OnlyInputs returns the small part of the run's plan that this package reads.
func OnlyInputs(run results.PlanFile) results.PlanFile {
	part := results.PlanFile{
		Versions: run.Versions, Origin: run.Origin, Prepared: run.Prepared, Started: run.Started,
		Args: run.Args, LoadVersion: run.LoadVersion, PlanVersion: run.PlanVersion, Secrets: run.Secrets,
		Flags: plan.Flags{"from-snapshot": run.Flags["from-snapshot"]},
	}
	if run.Import != nil {
		part.Import = run.Import
		part.Given = run.Given
		for name := range run.Import.FlagsBefore {
			part.Flags[name] = run.Flags[name]
		}
	}
	return part
}

// MixedInputs returns a sentence for each thing of which the runs had different versions.
func MixedInputs(runs []results.PlanFile) (notes []string) {
	counts := map[string]map[string]int{} // of runs, by the thing and its version
	add := func(what, version string) {
		if counts[what] == nil {
			counts[what] = map[string]int{}
		}
		counts[what][version]++
	}
	secret := InputSums{}
	for _, run := range runs {
		maps.Copy(secret, run.Origin.Withheld)
		add("reckon", results.ProgramVersion(run.Versions))
		sums := RecordedInputs(run)
		if p := run.Prepared; p != nil && p.Data != nil && p.Data.SHA256 != "" {
			snapshot := strings.Join(run.Flags["from-snapshot"], " ")
			sums[snapshot] = p.Data.SHA256
			delete(secret, snapshot) // it was only too large
		}
		for name, sum := range sums {
			if sum != "" {
				add(name, fmt.Sprintf("SHA-256 %.8s", sum))
			}
		}
	}
	edited := editedConfigs(runs)
	for name := range edited {
		add(name, "") // it may have no hash at all
		secret[name] = ""
	}
	for _, what := range slices.Sorted(maps.Keys(counts)) {
		var versions []string
		for _, version := range slices.Sorted(maps.Keys(counts[what])) {
			versions = append(versions, fmt.Sprintf("%d with %s", counts[what][version], version))
		}
		if len(versions) < 2 && !edited[what] {
			continue
		}
		note := "The runs had different versions of " + what
		if _, isSecret := secret[what]; !isSecret {
			note += ": " + strings.Join(versions, ", ")
		}
		notes = append(notes, note+".")
	}
	return notes
}

// editedConfigs returns the names of the configuration files of which the runs' settings show several versions.
func editedConfigs(runs []results.PlanFile) map[string]bool {
	configs := make([]Config, len(runs))
	for i, run := range runs {
		configs[i] = ConfigOf(run)
	}
	edited := map[string]bool{}
	for i, version := range ConfigVersions(configs) {
		if version > 1 {
			edited[runs[i].Import.File] = true
		}
	}
	return edited
}

// Uncompared returns a sentence on the files that several of the runs have, and in which Mixed would not notice an
// edit. It is empty if there are none.
func Uncompared(runs []results.PlanFile) string {
	var names []string
	counts := map[string]int{}
	for _, run := range runs {
		sums := RecordedInputs(run)
		if run.Import != nil { // its settings are compared
			delete(sums, run.Import.File)
		}
		if p := run.Prepared; p != nil && p.Data != nil && p.Data.SHA256 != "" {
			delete(sums, strings.Join(run.Flags["from-snapshot"], " "))
		}
		for name, sum := range sums {
			counts[name]++
			if sum == "" {
				names = append(names, name)
			}
		}
	}
	names = slices.DeleteFunc(names, func(name string) bool { return counts[name] < 2 })
	if len(names) == 0 {
		return ""
	}
	return fmt.Sprintf("The runs have no hash of %s. Make sure that all shards had the same version.", listOf(names))
}
