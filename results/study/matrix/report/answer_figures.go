package report

import (
	"cmp"
	"encoding/json"
	"maps"
	"path/filepath"
	"slices"
	"strings"

	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/study/compare"
	"github.com/reckon-bench/reckon/results/study/matrix"
	"github.com/reckon-bench/reckon/results/study/matrix/index"
	"github.com/reckon-bench/reckon/results/study/plotspec"
)

// IsDrawn reports whether figures and the table show the run's numbers. Unlike a gate, they also take a run whose
// verdict is unknown, such as one that did not recover, because leaving it out would flatter the system.
func IsDrawn(c *index.Cell) bool {
	return !lacksMetrics(c) && !c.Outcome.Uncounted && c.Outcome.Run != results.StatusInconclusive
}

// FigureCells returns what figures need to know about the cells of the matrix in dir.
func FigureCells(x *index.Index, dir string) (all []plotspec.Cell) {
	dir, _ = filepath.Abs(filepath.Join(dir, index.CellsDir)) // it fails only if the runs cannot be read either
	if resolved, err := filepath.EvalSymlinks(dir); err == nil {
		dir = resolved
	}
	for _, c := range x.Cells {
		cell := plotspec.Cell{
			Dir: filepath.Join(dir, c.Name), Name: cmp.Or(c.Label, variedValues(c, x.Dimensions)), Named: c.Label != "",
			Values: map[string]string{}, Why: "not run",
		}
		if c.State == index.Finished {
			cell.Why = "inconclusive"
		} else if c.NotRun != "" {
			cell.Why += ": " + c.NotRun
		}
		for _, name := range slices.Concat(matrix.Kinds(), slices.Collect(maps.Keys(c.Flags))) {
			cell.Values[name], _ = c.Value(name)
		}
		all = append(all, cell)
	}
	return all
}

// variedValues returns what tells the cell's configuration from the others: "lossy fault-loss=10".
func variedValues(c *index.Cell, dims []matrix.Dimension) string {
	var labels []string
	for _, d := range dims {
		if label := d.Label(c.Cell); label != "" {
			value, _ := c.Value(d.Name)
			labels = append(labels, strings.TrimSuffix(label, value)+shownSetting(d.Name, value))
		}
	}
	return cmp.Or(strings.Join(labels, " "), c.Args.Fault)
}

// ReadFigureCells is FigureCells for a directory. It returns nil unless that has the index of a matrix.
func ReadFigureCells(dir string) []plotspec.Cell {
	var x index.Index
	text, err := results.ReadRegular(filepath.Join(dir, index.IndexFile))
	isEmpty := func(c *index.Cell) bool { return c == nil || c.Cell == nil }
	if err != nil || json.Unmarshal(text, &x) != nil || slices.ContainsFunc(x.Cells, isEmpty) {
		return nil
	}
	return FigureCells(&x, dir)
}

// SweptFlag returns the numeric flag along which most configurations form curves, or "" if the matrix is no sweep. Of
// several, it returns the one with the most values. Sizes and rates are numbers too.
func SweptFlag(x *index.Index) string {
	return sweptFlag(x, func(value string) bool {
		_, units := plotspec.ParseQuantity(value)
		return units == nil && isNoPlainNumber(value)
	})
}

// SweptPlainFlag is SweptFlag among bare numbers and times. Scripts expect the files of its curves.
func SweptPlainFlag(x *index.Index) string { return sweptFlag(x, isNoPlainNumber) }

func isNoPlainNumber(value string) bool {
	_, isNumber := compare.Size(value)
	return !isNumber
}

func sweptFlag(x *index.Index, isText func(value string) bool) (flag string) {
	groups := x.Groups()
	mostValues := 1
	for i, d := range x.Dimensions {
		values := slices.DeleteFunc(slices.Clone(d.Values), func(v string) bool { return v == "" }) // as of a control
		if len(values) <= mostValues || slices.ContainsFunc(values, isText) {
			continue
		}
		others := slices.Delete(slices.Clone(x.Dimensions), i, i+1)
		curves := map[string]int{}
		joined := 0
		for _, g := range groups {
			curves[variedValues(g.Cells[0], others)]++
		}
		for _, points := range curves {
			if points > 1 {
				joined += points
			}
		}
		if 2*joined > len(groups) {
			flag = d.Name
			mostValues = len(values)
		}
	}
	return flag
}
