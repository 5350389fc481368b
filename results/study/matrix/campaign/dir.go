// Package campaign runs the cells of a matrix and keeps the matrix's directory. It runs them in
// sessions: a session is one invocation that runs cells, a matrix that is interrupted is continued by
// further sessions, and its shards are merged.
//
//	d, err := campaign.Create(path, file, cells, shard, version)   // or Resume(path)
//	err = d.Run(ctx, campaign.Options{Start: ...})                  // index.json as cells end, the rest at the end
//
// A resumed matrix keeps the faults and defaults that it began with, even in a later version of reckon. Its relative
// paths refer to the directory in which it began. A revision keeps the seeds of its runs, but may rename their
// directories. It sets aside runs whose input files or programs have changed, and the older runs of a matrix that
// mixes versions of the simulator. A newer reckon alone sets aside no run with an unexpected violation.
//
// The package starts no process: Options.Start runs a cell.
package campaign

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/reckon-bench/reckon/reckon/machine/files"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/study/matrix"
	"github.com/reckon-bench/reckon/results/study/matrix/index"
	"github.com/reckon-bench/reckon/results/study/matrix/report"
	"github.com/reckon-bench/reckon/results/study/plotspec"
)

// A Dir is the directory of a matrix:
//
//	matrix.yaml  index.json  matrix.csv  junit.xml  summary.md  index.html
//	cells/NAME/  a run's directory     logs/NAME.log     aside/NAME/1/  a run that does not count
//	aside/revisions/1/  what the first revision of the file replaced
//
// index.json is rewritten as cells end. If a session is killed, the next one adopts the runs that the index lacks.
type Dir struct {
	path  string
	made  string // the topmost directory that Create made, whose files belong to the invoking user
	file  *matrix.File
	Index *index.Index

	isUnplanned bool      // it was resumed, and its cells have no plans yet
	inputNotes  *[]string // the notes that noteInputs added last; a pointer, so that a Dir stays comparable
	nextSave    time.Time // see saveProgress
}

// Path returns the path of something in the directory; without elements, of the directory itself.
func (d *Dir) Path(elem ...string) string { return filepath.Join(append([]string{d.path}, elem...)...) }

// File returns the matrix file.
func (d *Dir) File() *matrix.File { return d.file }

func (d *Dir) String() string { return d.path }

// Report returns the path of the page for people.
func (d *Dir) Report() string { return d.Path(index.PageFile) }

// Create makes the directory of a new matrix, or of a shard of it, for planned cells; reckon is the
// version that begins it. It refuses a directory that exists.
func Create(path string, f *matrix.File, cells []*matrix.Cell, shard matrix.Shard, reckon string) (*Dir, error) {
	return create(path, f, newIndex(f, cells, shard, reckon))
}

// CreateIn is Create in a directory that exists. It refuses one that has an index, or the text of another file.
func CreateIn(path string, f *matrix.File, cells []*matrix.Cell, shard matrix.Shard, reckon string) (*Dir, error) {
	abs, err := filepath.Abs(path)
	if err != nil {
		return nil, fmt.Errorf("create matrix directory: %w", err)
	}
	d := &Dir{path: abs, made: abs, file: f, Index: newIndex(f, cells, shard, reckon)}
	if _, err := os.Lstat(d.Path(index.IndexFile)); err == nil {
		return nil, fmt.Errorf("start a matrix in %s: it has one already", path)
	}
	text, err := results.ReadRegular(d.Path(index.MatrixFile))
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, fmt.Errorf("start a matrix in %s: %w", path, err)
	}
	if err == nil && !bytes.Equal(text, f.Text) {
		return nil, fmt.Errorf("start a matrix in %s: it has another %s; name a new directory", path, index.MatrixFile)
	}
	return d, d.writeStart()
}

func newIndex(f *matrix.File, cells []*matrix.Cell, shard matrix.Shard, reckon string) *index.Index {
	x := &index.Index{
		Version: index.Version, File: f.Name, Sum: f.Sum(), Seed: f.Seed, Shard: shard, All: len(cells), Reckon: reckon,
		Simulated: f.Simulated, Basis: f.Basis(),
		Started: time.Now().Round(time.Millisecond), Notes: notes(f), Dimensions: matrix.Dimensions(cells),
		Cells: index.Cells(cells), Aliases: f.Aliases,
	}
	keepShard(x)
	x.Directory, _ = os.Getwd() // without it, relative paths refer to the directory in which the matrix is resumed
	return x
}

// keepShard moves the cells of other shards to x.OtherCells.
func keepShard(x *index.Index) {
	x.OtherCells = nil
	x.Cells = slices.DeleteFunc(x.Cells, func(c *index.Cell) bool {
		isOther := !x.Shard.Has(c.Cell)
		if isOther {
			x.OtherCells = append(x.OtherCells, c.Cell)
		}
		return isOther
	})
}

// notes returns the notes of the file; none is an empty list in JSON, not null.
func notes(f *matrix.File) []string {
	all := append([]string{}, f.Notes()...)
	if f.Simulated {
		all = append(all, "All runs are simulated: they test the protocol, and their latencies are those of a model.")
	}
	return all
}

func create(path string, f *matrix.File, x *index.Index) (*Dir, error) {
	path, err := filepath.Abs(path)
	if err != nil {
		return nil, fmt.Errorf("create matrix directory: %w", err)
	}
	d := &Dir{path: path, file: f, Index: x}
	d.made, _ = results.FirstMissing(path)
	if err := os.MkdirAll(filepath.Dir(path), 0o777); err != nil {
		return nil, fmt.Errorf("create matrix directory: %w", err)
	}
	if err := os.Mkdir(path, 0o777); errors.Is(err, fs.ErrExist) {
		return nil, fmt.Errorf("create matrix directory %s: it exists; a matrix never overwrites another (--resume continues one)", path)
	} else if err != nil {
		return nil, fmt.Errorf("create matrix directory: %w", err)
	}
	return d, d.writeStart()
}

// writeStart writes what a matrix has before its first run. The index comes last.
func (d *Dir) writeStart() error {
	if err := d.makeDirs(); err != nil {
		return fmt.Errorf("create matrix directory: %w", err)
	}
	if err := results.WriteFile(d.Path(index.MatrixFile), d.file.Text); err != nil {
		return err
	}
	return d.writeIndex()
}

// makeDirs makes the directories that runs need, unless they exist.
func (d *Dir) makeDirs() error {
	if err := os.MkdirAll(d.Path(index.CellsDir), 0o777); err != nil {
		return err
	}
	return os.MkdirAll(d.Path(index.LogsDir), 0o777)
}

// writeIndex settles the index and writes it.
func (d *Dir) writeIndex() error {
	d.Index.Settle()
	b, err := encodeIndex(*d.Index)
	if err != nil {
		return fmt.Errorf("write %s: %w", index.IndexFile, err)
	}
	return results.WriteFile(d.Path(index.IndexFile), b)
}

// encodeIndex returns index.json. It encodes one cell at a time, because json.MarshalIndent would need several times
// the file's size in memory.
func encodeIndex(x index.Index) ([]byte, error) {
	const cellsKey = "\n \"cells\": ["
	cells := x.Cells
	separator := []byte("\n  ")
	x.Cells = []*index.Cell{}
	frame, err := json.MarshalIndent(x, "", " ")
	if err != nil {
		return nil, err
	}
	head, tail, _ := bytes.Cut(frame, []byte(cellsKey))
	parts := [][]byte{head, []byte(cellsKey)}
	for _, c := range cells {
		b, err := json.MarshalIndent(c, "  ", " ")
		if err != nil {
			return nil, err
		}
		parts = append(parts, separator, b)
		separator = []byte(",\n  ")
	}
	if len(cells) > 0 {
		parts = append(parts, []byte("\n "))
	}
	return bytes.Join(append(parts, tail, []byte("\n")), nil), nil
}

// saveProgress writes the index. A large one waits until that takes at most 2 % of the session's time, which would
// otherwise grow with the square of the cells.
func (d *Dir) saveProgress() error {
	const smallIndex = 100 // cells
	began := time.Now()
	if len(d.Index.Cells) > smallIndex && began.Before(d.nextSave) {
		return nil
	}
	err := d.writeIndex()
	d.nextSave = began.Add(50 * time.Since(began))
	return err
}

// Write writes the index and every file that is rendered from it.
func (d *Dir) Write() error {
	if err := d.writeIndex(); err != nil {
		return err
	}
	d.readFigures()
	var pages []report.File
	if e := ExtensionOf(d.Index); e != nil {
		pages = e.Render(d.path, d.Index).Files
	} else {
		pages = report.Files(report.NewTable(d.Index, d.file.Figures(), d.path))
	}
	for _, f := range pages {
		b, err := f.Render(d.Index)
		if err == nil {
			err = results.WriteFile(d.Path(f.Name), b)
		}
		if err != nil {
			return fmt.Errorf("write %s: %w", f.Name, err)
		}
	}
	return files.GiveToOwner(d.made, filepath.Dir(d.made))
}

// maxDrawingBytes bounds the figures that the page embeds beside the overview. It links to all of them.
const maxDrawingBytes = 2 << 20

// readFigures reads the figures that the page shows, and the captions of all.
func (d *Dir) readFigures() {
	x := d.Index
	size := 0
	x.Drawings = map[string][]byte{}
	x.Captions = map[string]string{}
	for _, name := range x.Figures {
		path := d.Path(results.PlotsDir, filepath.Base(name))
		caption, _ := results.ReadRegular(strings.TrimSuffix(path, ".svg") + ".caption.txt") // old figures have none
		x.Captions[name] = string(caption)
		if slices.Contains(x.Hidden, name) {
			continue
		}
		svg, err := results.ReadRegular(path)
		size += len(svg)
		if err == nil && (size <= maxDrawingBytes || plotspec.IsOverview(name)) {
			x.Drawings[name] = svg
		}
	}
}
