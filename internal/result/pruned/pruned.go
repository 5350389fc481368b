// Package pruned recognises runs that have a summary but no record, as in a site or in the history of a gate. Their
// summaries and reports cannot be made again, so nothing may replace them.
package pruned

import (
	"errors"
	"io/fs"
	"os"

	"github.com/reckon-bench/reckon/results"
)

// Err is why a pruned run cannot be checked, summarised or drawn again.
var Err = errors.New("its operations are gone")

// Summary returns the stored summary of a pruned run. ok is false for any other run.
func Summary(dir *results.Dir) (s results.Summary, ok bool) {
	lacksEvents, lacksOps := isMissing(dir, results.EventsFile), isMissing(dir, results.OpsFile)
	if !lacksEvents && !lacksOps {
		return s, false
	}
	s, err := dir.ReadSummary()
	lostOne := (lacksEvents && len(s.Phases) > 0) || (lacksOps && s.Ops.Offered > 0) // a run may never have had it
	return s, err == nil && (lostOne || (lacksEvents && lacksOps))
}

// Is reports whether the run is pruned.
func Is(dir *results.Dir) bool {
	_, ok := Summary(dir)
	return ok
}

// isMissing reports whether a file of the record was removed or emptied. A run creates each with its first line.
func isMissing(dir *results.Dir, name string) bool {
	info, err := os.Stat(dir.Path(name))
	return errors.Is(err, fs.ErrNotExist) || (err == nil && info.Mode().IsRegular() && info.Size() == 0)
}
