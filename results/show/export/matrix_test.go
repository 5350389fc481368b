package export

import (
	"bytes"
	"encoding/csv"
	"errors"
	"fmt"
	"math/rand/v2"
	"runtime"
	"slices"
	"strings"
	"testing"
	"weak"

	"github.com/google/go-cmp/cmp"
	"github.com/parquet-go/parquet-go"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/results/judge/numbers"
)

// twoCells has the operations of small twice. Only the second cell sets the flag.
func twoCells() Matrix {
	marks := make([]numbers.Mark, len(small))
	marks[2] = numbers.Mark{Measured: true, Phase: "before"}
	marks[5] = numbers.Mark{Measured: true, Unanswered: true, Phase: "during"}
	return Matrix{Columns: []string{"name", "etcd-arg"}, Each: func(do func(Cell) error) error {
		return errors.Join(
			do(Cell{runOf(small), []string{"a", ""}, marks}),
			do(Cell{runOf(small), []string{"b", "=x,y"}, marks}))
	}}
}

func matrixLines(t *testing.T, m Matrix) [][]string {
	t.Helper()
	var b bytes.Buffer
	require.NoError(t, WriteMatrix(&b, "csv", m))
	lines, err := csv.NewReader(&b).ReadAll()
	require.NoError(t, err)
	return lines
}

func TestMatrixCSVExtendsTheRowsOfItsRuns(t *testing.T) {
	run, err := csv.NewReader(bytes.NewReader(write(t, "csv", runOf(small)))).ReadAll()
	require.NoError(t, err)
	want := [][]string{slices.Concat([]string{"name", "etcd-arg"}, run[0], []string{"measured", "unanswered", "phase"})}
	marks := []string{"false,false,", "true,false,before", "false,false,", "false,false,", "true,true,during"}
	for _, cell := range [][]string{{"a", ""}, {"b", "=x,y"}} {
		for i, mark := range marks {
			want = append(want, slices.Concat(cell, run[i+1], strings.Split(mark, ",")))
		}
	}
	m := twoCells()
	if d := cmp.Diff(want, matrixLines(t, m)); d != "" {
		t.Errorf("(-want +got):\n%s", d)
	}
	m.SafeCells = true
	if got := matrixLines(t, m)[len(want)-1][1]; got != "'=x,y" {
		t.Errorf("with safe cells: got the flag %q, want an apostrophe before it", got)
	}
}

func TestMatrixParquetHoldsWhatCSVHolds(t *testing.T) {
	var b bytes.Buffer
	require.NoError(t, WriteMatrix(&b, "parquet", twoCells()))
	type matrixRow struct {
		Name string  `parquet:"name,optional"`
		Flag *string `parquet:"etcd-arg,optional"`
		markedRow
	}
	rows, err := parquet.Read[matrixRow](bytes.NewReader(b.Bytes()), int64(b.Len()))
	lines := matrixLines(t, twoCells())
	require.NoError(t, err)
	require.Len(t, rows, len(lines)-1)
	for i, r := range rows {
		line := lines[i+1]
		got := fmt.Sprintln(r.Name, r.Flag == nil, r.Measured, r.Unanswered, r.Phase)
		n := len(line)
		if want := fmt.Sprintln(line[0], line[1] == "", line[n-3], line[n-2], line[n-1]); got != want {
			t.Errorf("row %d: got %s, want %s", i, got, want)
		}
		if want := runOf(nil).parquetRow(&small[1+i%5]); r.row != want {
			t.Errorf("row %d: got %+v, want %+v", i, r.row, want)
		}
	}
	file, err := parquet.OpenFile(bytes.NewReader(b.Bytes()), int64(b.Len()))
	require.NoError(t, err)
	if got := slices.Concat(file.Schema().Columns()...); !slices.Equal(got, lines[0]) {
		t.Errorf("got the columns %q, want %q", got, lines[0])
	}
}

// Memory does not grow with the cells if each is dropped after its turn, and its rows are written out.
func TestMatrixKeepsNeitherCellsNorRows(t *testing.T) {
	const opsPerCell, minRowBytes = rowGroup / 4, 4
	for format := range matrixFormats {
		var out bytes.Buffer
		rng := rand.New(rand.NewPCG(1, 1))
		m := Matrix{Columns: []string{"name"}, Each: func(do func(Cell) error) error {
			for i := range 5 {
				ops := slices.Repeat([]history.Op{small[1]}, opsPerCell)
				for k := range ops {
					ops[k].Value = fmt.Sprint(rng.Uint64()) // it does not compress
				}
				kept := weak.Make(&ops[0])
				if err := do(Cell{runOf(ops), []string{fmt.Sprint(i)}, make([]numbers.Mark, opsPerCell)}); err != nil {
					return err
				}
				runtime.GC()
				if kept.Value() != nil {
					t.Errorf("%s: cell %d is still in memory after its turn", format, i)
				}
			}
			if got, want := out.Len(), minRowBytes*rowGroup; got < want {
				t.Errorf("%s: got %d bytes before the end, want at least %d", format, got, want)
			}
			return nil
		}}
		require.NoError(t, WriteMatrix(&out, format, m))
	}
}

func TestMatrixThatCannotBeWrittenIsAnError(t *testing.T) {
	for _, name := range Formats() {
		if err := WriteMatrix(brokenPipe{}, name, twoCells()); err == nil {
			t.Errorf("%s: no error", name)
		}
	}
}
