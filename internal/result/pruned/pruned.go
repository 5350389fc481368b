// Package pruned recognises runs that have less of their record than their summary was made of, as in a site, the
// history of a gate or a broken copy. Their summaries and reports cannot be made again, so nothing may replace them.
package pruned

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"slices"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/results"
)

// Err is why a pruned run cannot be checked, summarised or drawn again.
var Err = errors.New("its record is incomplete")

// Check returns an error if the run is pruned, unless only unneeded files are short. The error wraps Err, and names the
// file. A run without a summary is never pruned. Files that cannot be read are left to their readers to report.
func Check(dir *results.Dir, unneeded ...string) error {
	s, err := dir.ReadSummary() // if it is damaged too, the report has the last copy of the result
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	events, err := dir.Events()
	if err != nil {
		return nil
	}
	written := history.Counts{Ops: s.Ops.Offered} // all that is known of a run that was killed
	unseen := len(s.Phases) + len(s.Captured)     // the last phase is "done", and only captures follow it
	for _, e := range events {
		if e.Kind == history.Phase || e.Kind == history.Captured {
			unseen--
		}
		if counts, ok := e.Done(); ok {
			written = counts
		}
	}
	if unseen > 0 || (len(events) == 0 && hasFewerLines(dir.Path(results.OpsFile), 1)) {
		return shortFileError(dir, results.EventsFile)
	}
	for _, f := range []struct {
		name  string
		lines int
	}{
		{results.OpsFile, written.Ops}, {results.PassesFile, written.Passes},
		{results.ChangesFile, written.Changes}, {results.WatchesFile, written.Notices},
	} {
		if f.lines > 0 && !slices.Contains(unneeded, f.name) && hasFewerLines(dir.Path(f.name), f.lines) {
			return shortFileError(dir, f.name)
		}
	}
	return nil
}

func shortFileError(dir *results.Dir, name string) error {
	if _, err := os.Stat(dir.Path(name)); err != nil {
		return fmt.Errorf("%w: %s is missing", Err, name)
	}
	return fmt.Errorf("%w: %s is truncated", Err, name)
}

// hasFewerLines reports whether the file is missing, or has fewer than n whole lines.
func hasFewerLines(path string, n int) bool {
	f, err := results.OpenRegular(path)
	if err != nil {
		return errors.Is(err, fs.ErrNotExist)
	}
	defer f.Close()
	for block := make([]byte, 64<<10); err == nil; {
		var size int
		size, err = f.Read(block)
		n -= bytes.Count(block[:size], []byte{'\n'})
	}
	return err == io.EOF && n > 0
}
