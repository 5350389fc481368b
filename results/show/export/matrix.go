package export

import (
	"bufio"
	"encoding/csv"
	"fmt"
	"io"
	"reflect"
	"slices"
	"strconv"

	"github.com/parquet-go/parquet-go"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/lib/human"
	"github.com/reckon-bench/reckon/results/judge/numbers"
)

// A Matrix is the runs to export as one table.
type Matrix struct {
	// Columns names the columns that describe a cell. They come before those of its operations.
	Columns []string
	// Each calls do with every cell until do returns an error, and returns that. The writer keeps no cell.
	Each func(do func(Cell) error) error
	// SafeCells is as in Run.
	SafeCells bool
}

// A Cell is one run of a Matrix.
type Cell struct {
	Run    Run
	Values []string       // one for each of Matrix.Columns
	Marks  []numbers.Mark // one for each operation of Run.Each
}

// markHeader has the names of the last columns of a matrix, which markedRow has too.
var markHeader = []string{"measured", "unanswered", "phase"}

// A markedRow is the part of a matrix's row that describes the operation.
type markedRow struct {
	row
	Measured   bool   `parquet:"measured"`
	Unanswered bool   `parquet:"unanswered"`
	Phase      string `parquet:"phase,dict,optional"`
}

// IsOpColumn reports whether the table of a matrix has a column of that name for its operations.
func IsOpColumn(name string) bool {
	return slices.Contains(header, name) || slices.Contains(markHeader, name)
}

var matrixFormats = map[string]func(io.Writer, Matrix) error{"csv": writeMatrixCSV, "parquet": writeMatrixParquet}

// CheckMatrixFormat returns an error unless the format can hold several runs.
func CheckMatrixFormat(name string) error {
	if matrixFormats[name] == nil {
		return fmt.Errorf("%s holds only one run; use csv or parquet, or name a run in the matrix's cells/", name)
	}
	return nil
}

// WriteMatrix writes a row for each operation of each cell, in the named format.
func WriteMatrix(w io.Writer, name string, m Matrix) error {
	if err := CheckMatrixFormat(name); err != nil {
		return err
	}
	b := bufio.NewWriterSize(w, 1<<16)
	err := matrixFormats[name](b, m)
	if err == nil {
		err = b.Flush()
	}
	if err != nil {
		return fmt.Errorf("export %s: %w", name, err)
	}
	return nil
}

// each calls do with the operations of the stages asked for, and their marks.
func (c Cell) each(do func(*history.Op, numbers.Mark) error) error {
	i := -1
	return c.Run.Each(func(o *history.Op) error {
		i++
		if !c.Run.includes(o.Stage) {
			return nil
		}
		return do(o, c.Marks[i])
	})
}

func writeMatrixCSV(w io.Writer, m Matrix) error {
	table := csv.NewWriter(w)
	if err := table.Write(slices.Concat(m.Columns, header, markHeader)); err != nil {
		return err
	}
	err := m.Each(func(c Cell) error {
		return c.each(func(o *history.Op, mark numbers.Mark) error {
			marks := []string{strconv.FormatBool(mark.Measured), strconv.FormatBool(mark.Unanswered), mark.Phase}
			fields := slices.Concat(c.Values, c.Run.csvFields(o), marks)
			if m.SafeCells {
				fields = human.Cells(fields)
			}
			return table.Write(fields)
		})
	})
	if err != nil {
		return err
	}
	table.Flush()
	return table.Error()
}

func writeMatrixParquet(w io.Writer, m Matrix) error {
	// A struct type keeps the columns in order, whereas a parquet.Group would sort them by name.
	var fields []reflect.StructField
	for i, name := range m.Columns {
		tag := reflect.StructTag(fmt.Sprintf("parquet:%q", name+",dict,optional"))
		fields = append(fields, reflect.StructField{Name: fmt.Sprint("C", i), Type: reflect.TypeFor[string](), Tag: tag})
	}
	fields = append(fields, reflect.StructField{Name: "Op", Type: reflect.TypeFor[markedRow](), Anonymous: true})
	current := reflect.New(reflect.StructOf(fields))
	op := current.Elem().FieldByName("Op").Addr().Interface().(*markedRow)

	schema := parquet.NewSchema("row", parquet.SchemaOf(current.Interface()))
	table := parquet.NewWriter(w, append(parquetOptions(), schema)...)
	err := m.Each(func(c Cell) error {
		for i, v := range c.Values {
			current.Elem().Field(i).SetString(v)
		}
		return c.each(func(o *history.Op, mark numbers.Mark) error {
			*op = markedRow{c.Run.parquetRow(o), mark.Measured, mark.Unanswered, mark.Phase}
			return table.Write(current.Interface())
		})
	})
	if err != nil {
		return err
	}
	return table.Close()
}
