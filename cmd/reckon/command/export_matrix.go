package command

import (
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strconv"

	"github.com/reckon-bench/reckon/cmd/reckon/cli"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/plan"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/judge/numbers"
	"github.com/reckon-bench/reckon/results/judge/summary"
	"github.com/reckon-bench/reckon/results/show/export"
	"github.com/reckon-bench/reckon/results/study/matrix"
	"github.com/reckon-bench/reckon/results/study/matrix/campaign"
	"github.com/reckon-bench/reckon/results/study/matrix/index"
)

func isMatrixDir(path string) bool {
	_, err := os.Stat(filepath.Join(path, index.IndexFile))
	return err == nil
}

// exportMatrix writes the operations of the matrix's conclusive runs as one table. It reads one run at a time.
func exportMatrix(path, out, format string, all, safeCells bool) error {
	if err := export.CheckMatrixFormat(format); err != nil {
		return fmt.Errorf("export %s: %w", path, err)
	}
	dir, err := campaign.Open(path)
	if err != nil {
		return err
	}
	cells := conclusiveCells(dir.Index)
	if len(cells) == 0 {
		return fmt.Errorf("export %s: the matrix has no conclusive run", path)
	}
	stored, _ := results.ReadRegular(dir.Path(index.IndexFile))  // Open has read it
	exposed := plan.NewSecretFilter(plan.SecretsInIndex(stored)) // an earlier release stored secrets unmasked
	flags := dir.Index.Flags()
	table := export.Matrix{Columns: cellColumns(flags), SafeCells: safeCells}
	table.Each = func(do func(export.Cell) error) error {
		for _, c := range cells {
			cell, err := readCell(dir.Path(index.CellsDir, c.Name))
			if err != nil {
				return fmt.Errorf("cell %s: %w", c.Name, err)
			}
			cell.Run.All = all
			for _, value := range cellValues(c, flags) {
				cell.Values = append(cell.Values, exposed.RedactNamed(value))
			}
			if err := do(cell); err != nil {
				return err
			}
		}
		return nil
	}
	return exportTo(out, func(w io.Writer) error { return export.WriteMatrix(w, format, table) })
}

// conclusiveCells returns the cells whose measurements count, and warns of the others.
func conclusiveCells(x *index.Index) (cells []*index.Cell) {
	unfinished := 0
	for _, c := range x.Cells {
		switch {
		case c.Conclusive():
			cells = append(cells, c)
		case c.State == index.Finished:
			cli.Line(os.Stderr, "warning: ", c.Name+" is left out, because its measurements do not count: "+
				c.Outcome.Reason)
		case c.Pending():
			unfinished++
		}
	}
	if unfinished > 0 {
		fmt.Fprintf(os.Stderr, "warning: left out, because they are not finished: %d of %d cells\n",
			unfinished, len(x.Cells))
	}
	return cells
}

// cellColumns returns the names of the columns that describe a cell, as matrix.csv has them. A flag keeps its dashes
// if another column has its name.
func cellColumns(flags []string) []string {
	first := append([]string{"name"}, matrix.Kinds()...)
	last := []string{"repeat", "seed", "run_verdict"}
	flags = slices.Clone(flags)
	for i, name := range flags {
		if export.IsOpColumn(name) || slices.Contains(first, name) || slices.Contains(last, name) {
			flags[i] = "--" + name
		}
	}
	return slices.Concat(first, flags, last)
}

// cellValues returns the cell's fields in the order of cellColumns.
func cellValues(c *index.Cell, flags []string) []string {
	values := append([]string{c.Name}, c.Args.List()...)
	for _, name := range flags {
		v, _ := c.Value(name)
		values = append(values, v)
	}
	return append(values, strconv.Itoa(c.Repeat), strconv.FormatUint(c.Seed, 10), string(c.Outcome.Run))
}

// readCell reads a run's whole record, because it takes the outages to tell which operations were unanswered.
func readCell(path string) (export.Cell, error) {
	dir, err := results.Open(path)
	if err != nil {
		return export.Cell{}, err
	}
	h, info, err := summary.Read(dir)
	if err != nil {
		return export.Cell{}, err
	}
	var run export.Run
	run.Load, _ = h.PhaseStart(history.PhaseLoad)
	if run.Epoch, err = epochOf(dir, h.Events); err != nil {
		return export.Cell{}, err
	}
	markSerializable := serializableMarker(dir)
	run.Each = func(do func(*history.Op) error) error {
		for _, o := range h.Each() {
			if err := do(markSerializable(o)); err != nil {
				return err
			}
		}
		return nil
	}
	return export.Cell{Run: run, Marks: numbers.NewReading(h, info).Marks()}, nil
}
