package hunt

import (
	"fmt"
	"maps"
	"math"
	"slices"
	"strings"

	"github.com/reckon-bench/reckon/reckon/lib/human"
	"github.com/reckon-bench/reckon/results/study/matrix"
)

// open returns the largest probability with which a run shows a bug that so many runs would all have missed, at 95 %
// confidence. Where runs differ in it, it is their mean.
func open(runs int) float64 { return 1 - math.Pow(0.05, 1/float64(runs)) }

// open returns Open of the valid runs, rounded up. An invalid run may hide a second bug, so it excludes nothing.
func (t Tally) open() string {
	if t.Valid == 0 {
		return "100 %"
	}
	p := 100 * open(t.Valid)
	if p < 3 {
		return fmt.Sprintf("%.1f %%", math.Ceil(10*p)/10)
	}
	return fmt.Sprintf("%.0f %%", math.Ceil(p))
}

// Hours returns a sentence on how much was tried.
func (s *State) Hours() string {
	runs := 0
	simulated := 0
	hours := 0.0
	for _, a := range s.Areas {
		if a.Simulated {
			simulated += a.Runs
		} else {
			runs = runs + a.Runs
			hours = hours + a.Time.Hours()
		}
	}
	text := fmt.Sprintf("Real runs: %s, in %.2f hours by the clock; their lengths add up to %.2f hours.",
		human.Count(runs), s.Clock.Hours(), hours)
	if simulated > 0 {
		text += fmt.Sprintf(" Simulated runs: %s.", human.Count(simulated))
	}
	return text
}

// ByArea returns a table with a row for each area, after one with the headings.
func (s *State) ByArea(areas []matrix.Area) [][]string {
	rows := [][]string{{"area", "runs", "valid", "invalid", "no result", "left open"}}
	for _, area := range areas {
		a := s.area(area.Name)
		rows = append(rows, []string{
			area.Name, human.Count(a.Runs), human.Count(a.Valid), human.Count(a.Invalid), human.Count(a.Runs - a.Valid - a.Invalid), a.open(),
		})
	}
	return rows
}

// ByFault returns a table with a row for each fault and a column for each area. A cell has what is left open, and the valid
// runs; it is empty where the area lacks the fault.
func (s *State) ByFault(areas []matrix.Area) [][]string {
	head := []string{"fault"}
	cells := map[string][]string{}
	for i, area := range areas {
		head = append(head, area.Name)
		for _, entry := range slices.Concat(area.Faults, area.Always) {
			w := faultName(entry)
			if cells[w] == nil {
				cells[w] = make([]string, len(areas))
			}
			t := s.area(area.Name).Faults[w]
			cells[w][i] = fmt.Sprintf("%s (%d)", t.open(), t.Valid)
		}
	}
	rows := [][]string{head}
	for _, w := range slices.Sorted(maps.Keys(cells)) {
		rows = append(rows, append([]string{w}, cells[w]...))
	}
	return rows
}

// ByCause returns a table of the failures, with a row for each explanation. One that has none has a row of its own.
func (s *State) ByCause(known []matrix.Known) [][]string {
	var causes []string
	times := map[string]int{}
	areas := map[string][]string{}
	for _, f := range s.Failures {
		cause := f.Explained(known)
		if cause == "" {
			cause = "not explained: " + short(f.Evidence)
		}
		if _, there := times[cause]; !there {
			causes = append(causes, cause)
		}
		if times[cause] += f.Times; !slices.Contains(areas[cause], f.Area) {
			areas[cause] = append(areas[cause], f.Area)
		}
	}
	rows := [][]string{{"invalid runs", "in", "cause"}}
	for _, cause := range causes {
		rows = append(rows, []string{human.Count(times[cause]), strings.Join(areas[cause], ", "), cause})
	}
	return rows
}
