package campaign

import (
	"fmt"
	"maps"
	"slices"

	"github.com/reckon-bench/reckon/reckon/plan"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/judge/conditions"
	"github.com/reckon-bench/reckon/results/study/matrix"
	"github.com/reckon-bench/reckon/results/study/matrix/index"
)

const (
	configFlag  = "etcd-config"
	composeFlag = "compose" // its etcd's tuning applies, unless configFlag is given
)

// An earlierRun is a finished cell whose files are unchanged, but which this release reads differently or refuses.
type earlierRun struct {
	cell *matrix.Cell
	run  results.PlanFile
}

// keepReadings gives the cells what earlier releases read from their files, so that the matrix stays one experiment.
func (d *Dir) keepReadings(cells []*matrix.Cell) {
	earlier := d.earlierRuns()
	for _, c := range cells {
		c.Readings = matrix.Readings{}
		for _, e := range earlier {
			e.addReadings(c)
		}
	}
}

func (d *Dir) earlierRuns() (all []earlierRun) {
	seen, now := map[string]bool{}, conditions.InputSums{}
	for _, c := range d.Index.Cells {
		key := fmt.Sprint(c.Words, c.Flags)
		if c.State != index.Finished || seen[key] {
			continue
		}
		run := d.readPlan(c.Name)
		if run == nil || run.Versions["reckon"] == results.ThisVersions()["reckon"] {
			continue
		}
		seen[key] = true
		if (len(run.Origin.Files) == 0 && c.Flags[composeFlag] == nil) || len(now.Changed(*run)) > 0 {
			continue
		}
		p, err := c.TryPlan()
		if err != nil || p.Words.System != run.Words.System || len(conditions.ChangedSettings(*run, p)) > 0 {
			all = append(all, earlierRun{c.Cell, *run})
		}
	}
	return all
}

// addReadings gives the cell the readings of the files that it shares with the run. A reading that the cell has is
// replaced only by that of a run with the same overriding flags.
func (e earlierRun) addReadings(c *matrix.Cell) {
	shares := func(flag string) bool { return slices.Equal(c.Flags[flag], e.cell.Flags[flag]) }
	values := plan.Flags{}
	for flag := range e.run.Origin.Files {
		if shares(flag) && e.run.Flags[flag] != nil {
			values[flag] = e.run.Flags[flag]
		}
	}
	switch {
	case !shares(configFlag):
	case e.run.Import != nil && (c.Flags[configFlag] != nil || shares(composeFlag)):
		values[configFlag] = []string{e.run.Import.AsRecorded(e.run.Words.System, e.run.Flags)}
	case c.Flags[composeFlag] != nil && shares(composeFlag):
		values[configFlag] = []string{""}
	}
	if len(values) == 0 {
		return
	}
	if c.Words.System != e.cell.Words.System || !shares("etcd-flag") || !shares("failure-timeout") || !shares("tls") {
		maps.Copy(values, c.Readings.Flags)
	}
	if c.Readings.Flags == nil {
		c.Readings = matrix.Readings{Flags: plan.Flags{}, Files: map[string]plan.InputFile{}}
	}
	maps.Copy(c.Readings.Flags, values)
	sums := conditions.NamedInputs(c.Flags)
	for flag, file := range e.run.Origin.Files {
		if names := c.Flags[flag]; shares(flag) {
			c.Readings.Files[flag] = file
		} else if len(names) == 1 && sums[names[0]] != "" {
			c.Readings.Files[flag] = plan.InputFile{Name: names[0], SHA256: sums[names[0]]}
		}
	}
}
