package matrix

import (
	"fmt"
	"runtime"
	"strings"

	"golang.org/x/sync/errgroup"

	"github.com/reckon-bench/reckon/reckon/plan"
	"github.com/reckon-bench/reckon/reckon/preview"
	"github.com/reckon-bench/reckon/results/measure"
)

// refusalsShown is how many different refusals one error lists.
const refusalsShown = 10

// makePlan plans the cell with its exact system.
func (c *Cell) makePlan() (err error) {
	if err := c.checkComputedZeros(); err != nil {
		return err
	}
	flags := c.runFlags()
	flags["seed"] = []string{fmt.Sprint(c.Seed)}
	if c.Simulated {
		c.plan, err = plan.Simulated(c.exact(), flags)
	} else {
		c.plan, err = plan.New(c.exact(), flags)
	}
	return err
}

// Pin fixes the exact version of the cell's system (etcd@v3.5.35 for etcd@v3.5) for every run of
// the cell, and plans the cell again where that changes it.
func (c *Cell) Pin(system string) error {
	if system == c.exact().System {
		return nil
	}
	c.System = system
	return c.makePlan()
}

// planAll plans the cells on all cores, and returns the error of each. Repeats, which differ
// in their seeds alone, share a plan: it says whether the run is possible and how long it takes,
// and the run itself makes its own.
func planAll(cells []*Cell) []error {
	type planned struct {
		first *Cell
		err   error
	}
	by := map[string]*planned{}
	of := make([]*planned, len(cells))
	var g errgroup.Group
	g.SetLimit(runtime.GOMAXPROCS(0))
	for i, c := range cells {
		args := c.Arguments()
		key := strings.Join(args[:len(args)-1], "\x00") // without the seed
		if by[key] == nil {
			p := &planned{first: c}
			by[key] = p
			g.Go(func() error { p.err = c.makePlan(); return nil })
		}
		of[i] = by[key]
	}
	_ = g.Wait() // the errors are in by
	errs := make([]error, len(cells))
	for i, c := range cells {
		c.plan, errs[i] = of[i].first.plan, of[i].err
	}
	return errs
}

// Plan plans every cell, so that none is refused after others have run. For each distinct error of
// the planner, the returned error names the first cell that has it.
func (f *File) Plan(cells []*Cell) error {
	type refusal struct {
		first *Cell
		why   string
		more  int
	}
	var all []*refusal
	by := map[string]*refusal{}
	dims := Dimensions(cells)
	f.keepDefaults(cells)
	errs := planAll(cells)
	for i, c := range cells {
		err := errs[i]
		if err == nil {
			err = measure.CheckThresholds(c.limits, c.plan.Setting)
		}
		if err == nil {
			continue
		}
		if r := by[err.Error()]; r != nil {
			r.more++
			continue
		}
		r := &refusal{first: c, why: err.Error()}
		by[r.why], all = r, append(all, r)
	}
	if len(all) == 0 {
		f.noteInputs(cells)
		return f.checkFigureSlices(cells)
	}
	var lines []string
	for _, r := range all[:min(len(all), refusalsShown)] {
		line := fmt.Sprintf("%s: cell %d (%s): %s", f.Name, r.first.Number, r.first.Configuration(dims), r.why)
		if r.more > 0 {
			line += fmt.Sprintf(" (and %d more)", r.more)
		}
		lines = append(lines, line)
	}
	if more := len(all) - refusalsShown; more > 0 {
		lines = append(lines, fmt.Sprintf("and %d more", more))
	}
	return fmt.Errorf("%s", strings.Join(lines, "\n"))
}

// noteInputs adds what the plans of the cells say about the user's files and flags, each note once.
func (f *File) noteInputs(cells []*Cell) {
	plans, noted := map[*plan.Plan]bool{}, map[string]bool{}
	for _, note := range f.notes {
		noted[note] = true
	}
	for _, c := range cells {
		if plans[c.plan] { // repeats share their plan
			continue
		}
		plans[c.plan] = true
		for _, note := range append(preview.FlagWarnings(c.plan), preview.InputNotes(c.plan)...) {
			if !noted[note] {
				f.notes, noted[note] = append(f.notes, note), true
			}
		}
	}
}
