package results

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"slices"

	"github.com/reckon-bench/reckon/internal/run/apprules"
	"github.com/reckon-bench/reckon/internal/run/appstate"
	"github.com/reckon-bench/reckon/reckon/history"
)

// replayApplication replaces what the run concluded about its application with what follows from the application's
// record. A run without a complete record keeps its stored findings.
func (d *Dir) replayApplication(events []history.Event, notes *[]string) ([]history.Event, error) {
	f, err := OpenRegular(d.Path(appstate.RecordFile))
	if errors.Is(err, fs.ErrNotExist) && slices.ContainsFunc(events, apprules.IsDerived) {
		f, err = OpenRegular(d.Path(ScratchDir, appstate.ScratchName, appstate.RecordFile))
	}
	if errors.Is(err, fs.ErrNotExist) {
		return events, nil
	} else if err != nil {
		return nil, fmt.Errorf("read history: %w", err)
	}
	defer f.Close()
	_, derived, err := apprules.Replay(f)
	if errors.Is(err, appstate.ErrIncomplete) {
		*notes = append(*notes, fmt.Sprintf("%s was not replayed: %v", appstate.RecordFile, err))
		return events, nil
	} else if err != nil {
		return nil, fmt.Errorf("read history: %s: %w", f.Name(), err)
	}
	events = slices.DeleteFunc(events, apprules.IsDerived)
	events = slices.Concat(events, derived, appstate.JudgeViews(events))
	slices.SortStableFunc(events, func(a, b history.Event) int { return cmp.Compare(a.At, b.At) })
	return events, nil
}
