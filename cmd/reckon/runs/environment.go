package runs

import (
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"path/filepath"
	"slices"
	"strings"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/archive"
)

// warnOfEnvironments prints one warning if the published runs have variables from the environment of a --program file.
func warnOfEnvironments(w io.Writer, x *archive.Index) {
	var names []string
	for _, r := range x.Runs {
		if len(r.Words) > 0 && r.Words[0] == "program" {
			names = append(names, programVariables(filepath.Join(x.Root, r.Path))...)
		}
	}
	if len(names) == 0 {
		return
	}
	list := strings.Join(slices.Compact(slices.Sorted(slices.Values(names))), ", ")
	fmt.Fprintf(w, "warning: the site has the values of %s from the environment of --program. "+
		"If one is a password, do not publish the site; let the store read it from a file instead.\n",
		history.Printable(list))
}

// programVariables returns the names in the environment of the run's store, without those whose value is the path of
// a file. The index lists no run without a plan.
func programVariables(path string) []string {
	dir, err := results.Open(path)
	if err != nil {
		return nil
	}
	run, _ := dir.ReadPlan()
	var description struct{ Environment map[string]string }
	_ = json.Unmarshal([]byte(strings.Join(run.Flags["program"], "")), &description) // reckon wrote it
	for file := range run.Origin.Withheld {
		paths := []string{file, filepath.Join(run.Origin.Directory, file)}
		maps.DeleteFunc(description.Environment, func(_, value string) bool { return slices.Contains(paths, value) })
	}
	return slices.Collect(maps.Keys(description.Environment))
}
