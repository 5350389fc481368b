package conditions

import (
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/lib/human"
	"github.com/reckon-bench/reckon/reckon/plan"
)

// NewDirectoryAdvice is how most commands make their runs again.
const NewDirectoryAdvice = "choose another --result-location"

// HasUserProgram reports whether the store, client or application of such a run is a program of the user's. That may
// load files which no command names.
func HasUserProgram(w plan.Args, flags plan.Flags) bool {
	hasApp := slices.Contains(strings.Split(w.Workload, ","), "app")
	return w.System == "program" || hasApp || strings.Join(flags["client-cmd"], "") != ""
}

// NoteReused prints when the runs in the directories were made, if they had a program of the user's, and which of their
// files cannot be checked. advice says how to make them again.
func NoteReused(w io.Writer, paths []string, advice string) {
	var starts []time.Time
	var unchecked []string
	now := InputSums{}
	for _, path := range paths {
		run, _ := readPlan(path) // a damaged run is reported where it is read
		unchecked = append(unchecked, now.Unchecked(run)...)
		if HasUserProgram(run.Args, run.Flags) {
			starts = append(starts, run.Started)
		}
	}
	if len(starts) > 0 {
		NoteReusedSince(w, len(starts), slices.MinFunc(starts, time.Time.Compare), advice)
	}
	NoteUnchecked(w, unchecked, advice)
}

// NoteUnchecked prints the files of reused runs that cannot be checked, if there are any.
func NoteUnchecked(w io.Writer, names []string, advice string) {
	if len(names) == 0 {
		return
	}
	fmt.Fprintf(w, "note: reusing runs without checking %s (missing, above %d MiB, or without a stored hash). "+
		"After a change, %s.\n", listOf(names), maxBytes>>20, advice)
}

func listOf(names []string) string {
	return history.Printable(strings.Join(slices.Compact(slices.Sorted(slices.Values(names))), ", "))
}

// NoteReusedSince prints the note of NoteReused, given the number of runs and the start of the oldest.
func NoteReusedSince(w io.Writer, runs int, oldest time.Time, advice string) {
	fmt.Fprintf(w, "note: reusing %s of your program, the oldest from %s. "+
		"reckon cannot see all that the program loads. If any of that has changed, %s.\n",
		human.CountOf(runs, "run"), oldest.Local().Format("2006-01-02 15:04"), advice)
}
