package site

import (
	"cmp"
	"slices"
	"strings"

	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/study/archive"
	"github.com/reckon-bench/reckon/results/study/gate"
)

// histories lets trends follow the gate, which keeps a configuration's history when its file is edited.
type histories struct {
	places map[string]gate.Place
	runs   map[string]*archive.Run // as they were recorded, by their paths
}

func historiesOf(x *archive.Index) histories {
	h := histories{places: gate.Histories(x), runs: map[string]*archive.Run{}}
	for _, r := range x.Runs {
		h.runs[r.Path] = r
	}
	return h
}

// follow returns copies of the runs, each with the latest configuration of its history. A run whose configuration
// failed the gate counts as failed, and one that the gate left undecided as unknown.
func (h histories) follow(runs []*archive.Run) (followed []*archive.Run) {
	for _, r := range runs {
		run := *r
		place := h.places[r.Path]
		if i := slices.IndexFunc(place.Latest, func(path string) bool { return h.runs[path] != nil }); i >= 0 {
			latest := h.runs[place.Latest[i]]
			run.Args = latest.Args
			run.Flags = latest.Flags
			run.Written = latest.Written
		}
		if place.Undecided {
			run.Outcome = run.Outcome.Worst(results.StatusUnknown)
		}
		if place.Failed {
			run.Outcome = results.StatusInvalid
		}
		followed = append(followed, &run)
	}
	return followed
}

// edits describes each point of the series whose arguments or flags differ from those of the point before.
func (h histories) edits(one *archive.Series) (all []change) {
	flagsAt := func(i int) []string {
		run := h.runs[one.Points[i].Runs[0].Path]
		return slices.Concat(run.Args, run.NamedFlags())
	}
	for i := 1; i < len(one.Points); i++ {
		before := onlyIn(flagsAt(i-1), flagsAt(i))
		after := onlyIn(flagsAt(i), flagsAt(i-1))
		if before != after {
			text := cmp.Or(before, "the default") + ", then " + cmp.Or(after, "the default")
			all = append(all, change{Day: local(one.Points[i].Started, "2 January 2006"), Text: text})
		}
	}
	return all
}

// onlyIn returns the flags that the others lack.
func onlyIn(flags, others []string) string {
	isShared := func(flag string) bool { return slices.Contains(others, flag) }
	return strings.Join(slices.DeleteFunc(slices.Clone(flags), isShared), " ")
}
