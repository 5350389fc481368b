package results

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"slices"

	"github.com/reckon-bench/reckon/reckon/apprecord"
	"github.com/reckon-bench/reckon/reckon/apprecord/rules"
	"github.com/reckon-bench/reckon/reckon/history"
)

// replayApplication replaces what the run concluded about its application with what follows from the application's
// record. A run without a complete record keeps its stored findings. Either way, its probes may break the rule leader.
func (d *Dir) replayApplication(events []history.Event, notes *[]string) ([]history.Event, error) {
	f, err := OpenRegular(d.Path(apprecord.RecordFile))
	if errors.Is(err, fs.ErrNotExist) && slices.ContainsFunc(events, rules.IsDerived) {
		f, err = OpenRegular(d.Path(ScratchDir, apprecord.ScratchName, apprecord.RecordFile))
	}
	if errors.Is(err, fs.ErrNotExist) {
		return rules.JudgeOverlaps(events, 0), nil
	} else if err != nil {
		return nil, fmt.Errorf("read history: %w", err)
	}
	defer f.Close()
	judge, derived, err := rules.Replay(f)
	if errors.Is(err, apprecord.ErrIncomplete) {
		*notes = append(*notes, fmt.Sprintf("%s was not replayed: %v", apprecord.RecordFile, err))
		return rules.JudgeOverlaps(events, 0), nil
	} else if err != nil {
		return nil, fmt.Errorf("read history: %s: %w", f.Name(), err)
	}
	events = slices.DeleteFunc(events, rules.IsDerived)
	events = slices.Concat(events, derived, apprecord.JudgeViews(events))
	slices.SortStableFunc(events, func(a, b history.Event) int { return cmp.Compare(a.At, b.At) })
	return rules.JudgeOverlaps(events, judge.LongestTTL), nil
}
