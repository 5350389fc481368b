package campaign

import (
	"slices"

	"github.com/reckon-bench/reckon/results/study/matrix/index"
	"github.com/reckon-bench/reckon/results/study/matrix/report"
)

// An Extension is an optional tool whose runs are a matrix, such as a drill. Such a matrix measures no times: it is not
// shuffled, and has neither default figures nor a default gate. It shows the tool's result in place of the table.
type Extension interface {
	// Claims reports whether the matrix is one of the tool's.
	Claims(x *index.Index) bool
	// CompareCells orders the cells as they begin.
	CompareCells(a, b *index.Cell) int
	// Render returns the result of the matrix in dir.
	Render(dir string, x *index.Index) report.Rendering

	// HasPlan reports whether dir has the tool's own plan, from which it generated the matrix file.
	HasPlan(dir string) bool
	// HaveSamePlan reports whether both directories have a plan, and are shards of the same one.
	HaveSamePlan(a, b string) bool
	// MergePlans writes the plan of merged shards to dir, if they have one.
	MergePlans(dir string, shards []string) error
}

// extension is nil in a program without such a tool.
var extension Extension

// Extend registers the extension. Call it from an init function; it panics if there is one already.
func Extend(e Extension) {
	if extension != nil {
		panic("campaign: an extension is registered twice")
	}
	extension = e
}

// ExtensionOf returns the extension that claims the matrix, or nil.
func ExtensionOf(x *index.Index) Extension {
	if extension == nil || !extension.Claims(x) {
		return nil
	}
	return extension
}

// RunOrder returns the cells in the order in which they begin.
func RunOrder(x *index.Index) []*index.Cell {
	cells := x.InOrder()
	if e := ExtensionOf(x); e != nil {
		slices.SortStableFunc(cells, e.CompareCells)
	}
	return cells
}

// isGenerated reports whether the extension generated the matrix file, so that a user cannot edit it.
func (d *Dir) isGenerated() bool { return extension != nil && extension.HasPlan(d.path) }
