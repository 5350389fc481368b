package results

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"slices"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/check/answers"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/lib/human"
)

// The code in dir*.go finds what a run's directory lacks, and what it must not keep. It needs only that directory, so
// it also works after the run was killed.
//
// A pruned run no longer has the record that its summary was made of, as in a site, the history of a gate or a broken
// copy. Its summary and report cannot be made again, so nothing may replace them.
//
// Private data is the nodes' copies of a user's snapshot, or of what a user's application wrote.

// ErrPruned is why a pruned run cannot be checked, summarised or drawn again.
var ErrPruned = errors.New("its record is incomplete")

// CheckRecord returns an error if the run is pruned, unless only unneeded files are short. The error wraps ErrPruned,
// and names the file. A run without a summary is never pruned. Files that cannot be read are left to their readers to
// report.
//
// A run whose fault or other argument this program lacks counts as pruned too, unless PlanName is unneeded.
func CheckRecord(dir *Dir, unneeded ...string) error {
	s, err := dir.ReadSummary() // if it is damaged too, the report has the last copy of the result
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	events, err := dir.Events()
	if err != nil {
		return nil
	}
	written := map[string]int{OpsFile: s.Ops.Offered} // all that is known of a run that was killed
	unseen := len(s.Phases) + len(s.Captured)         // the last phase is "done", and only captures follow it
	for _, e := range events {
		if e.Kind == history.Phase || e.Kind == history.Captured {
			unseen--
		}
		if counts, ok := e.Done(); ok {
			written = map[string]int{
				OpsFile: counts.Ops, PassesFile: counts.Passes, ChangesFile: counts.Changes,
				WatchesFile: counts.Notices, answers.File: answers.LinesWritten(e),
			}
		}
	}
	if unseen > 0 || (len(events) == 0 && hasNoLines(dir.Path(OpsFile))) {
		return shortFileError(dir, EventsFile)
	}
	for _, name := range recordFiles {
		if slices.Contains(unneeded, name) {
			continue
		}
		if err := checkLines(dir, name, written[name], s); err != nil {
			return err
		}
	}
	if slices.Contains(unneeded, PlanName) {
		return nil
	}
	_, _, err = dir.Plan()
	if unknown, ok := errors.AsType[*reckon.UnknownNameError](err); ok {
		return unregisteredError{unknown.Kind, unknown.Name}
	}
	return checkLimitedMeasures(&s)
}

// A unregisteredError says that a run was made by a reckon with an argument or a measure that this one lacks.
type unregisteredError struct{ kind, name string }

func (e unregisteredError) Error() string {
	return fmt.Sprintf("this reckon lacks the %s %q: use the program that made the run", e.kind, e.name)
}

func (unregisteredError) Is(target error) bool { return target == ErrPruned }

// checkLines compares the lines of a file with those that the summary was made of, and with those that the run wrote.
// written is not positive if that is unknown.
func checkLines(dir *Dir, name string, written int, s Summary) error {
	lines, ok := countLines(dir.Path(name))
	if !ok {
		return nil
	}
	if lines < written {
		return shortFileError(dir, name)
	}
	summarised, isCounted := s.RecordLines[name]
	hadEnded := slices.ContainsFunc(s.Phases, func(p PhaseAt) bool { return p.Name == history.PhaseDone })
	switch {
	case !isCounted || lines == summarised:
	case !hadEnded && lines > summarised: // the run went on after it was summarised
	case hadEnded && written > 0 && lines == written: // the summary is that of a broken copy, which was repaired
	default:
		return fmt.Errorf("%w: %s has %s, but the summary was made of %d",
			ErrPruned, name, human.CountOf(lines, "line"), summarised)
	}
	return nil
}

func shortFileError(dir *Dir, name string) error {
	if _, err := os.Stat(dir.Path(name)); err != nil {
		return fmt.Errorf("%w: %s is missing", ErrPruned, name)
	}
	return fmt.Errorf("%w: %s is truncated", ErrPruned, name)
}

func hasNoLines(path string) bool {
	lines, ok := countLines(path)
	return ok && lines == 0
}
