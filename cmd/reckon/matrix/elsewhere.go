package matrix

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/cespare/xxhash/v2"

	"github.com/reckon-bench/reckon/reckon/machine/files"
	"github.com/reckon-bench/reckon/reckon/machine/resources"
	"github.com/reckon-bench/reckon/results"
)

// A scratchRun is a directory on a local disk in which one cell runs before its record is copied to the matrix. Nodes
// wait for every write to their disk, so running them on a network file system would change the measurements.
type scratchRun struct {
	dir string // of this cell alone
	run string // the directory that the run makes
}

// newScratchRun creates a directory below workDir for the cell whose record belongs in home. The directory's name is
// derived from home, so that the next attempt removes what a killed attempt left.
func newScratchRun(workDir, cell, home string) (*scratchRun, error) {
	dir, err := filepath.Abs(workDir) // as the run will print it
	if err == nil {
		home, err = filepath.Abs(home)
	}
	e := scratchRunIn(dir, cell, home)
	if err == nil { // first, because it has the only links to the folders in --node-dirs
		err = resources.RemoveScratch(filepath.Join(e.run, results.ScratchDir))
	}
	if err == nil {
		err = os.RemoveAll(e.dir)
		if err == nil {
			err = os.Mkdir(e.dir, 0o700)
		}
	}
	if err != nil {
		return nil, fmt.Errorf("--work-dir: %w", err)
	}
	return e, nil
}

// scratchRunIn returns the cell's place below workDir. Both paths must be absolute.
func scratchRunIn(workDir, cell, home string) *scratchRun {
	dir := filepath.Join(workDir, fmt.Sprintf("reckon-%016x", xxhash.Sum64String(home)))
	return &scratchRun{dir: dir, run: filepath.Join(dir, cell)}
}

// workDirNote returns the file beside a cell's log that has its --work-dir while it runs. A resume finds a killed run
// by it, also without that flag.
func workDirNote(logsDir, cell string) string { return filepath.Join(logsDir, cell+".work-dir") }

// notedScratchRun returns where a killed attempt at the cell ran, or nil.
func notedScratchRun(logsDir, cell, home string) *scratchRun {
	workDir, err := results.ReadRegular(workDirNote(logsDir, cell))
	if err != nil {
		return nil
	}
	return scratchRunIn(string(workDir), cell, home)
}

// moveTo copies the run to the new directory home, and removes the original. It copies the summary after the record
// and the report, because a run with a summary counts as complete.
//
// If only the nodes' data cannot be copied, the run is still complete, and warn gets the reason. After any failure to
// copy, the original is kept, and the error or the warning says where.
func (r *scratchRun) moveTo(home string, warn func(error)) error {
	if _, err := os.Stat(r.run); errors.Is(err, fs.ErrNotExist) { // refused before it recorded anything
		return os.RemoveAll(r.dir)
	}
	if err := r.copyRecord(home); err != nil {
		return r.preserve(err)
	}
	var lost error
	if _, err := os.Stat(r.dataPath()); err == nil {
		lost = files.Copy(filepath.Join(home, results.ScratchDir), r.dataPath(), nil)
	}
	if err := files.GiveToOwner(home, filepath.Dir(home)); err != nil {
		return r.preserve(err)
	}
	if lost != nil {
		warn(r.preserve(fmt.Errorf("the data of the members is not complete: %w", lost)))
		return nil
	}
	return os.RemoveAll(r.dir)
}

func (r *scratchRun) dataPath() string    { return filepath.Join(r.dir, "data") }
func (r *scratchRun) summaryPath() string { return filepath.Join(r.dir, results.SummaryFile) }

// preserve moves the whole run to where no later attempt removes it. It returns why, with the new location added.
func (r *scratchRun) preserve(why error) error {
	kept, err := os.MkdirTemp(filepath.Dir(r.dir), "kept-*")
	for from, to := range map[string]string{r.dataPath(): results.ScratchDir, r.summaryPath(): results.SummaryFile} {
		if err != nil {
			break
		}
		if err = os.Rename(from, filepath.Join(r.run, to)); errors.Is(err, fs.ErrNotExist) {
			err = nil
		}
	}
	run := filepath.Join(kept, filepath.Base(r.run))
	if err == nil {
		err = os.Rename(r.run, run)
	}
	if err != nil {
		return errors.Join(why, fmt.Errorf("its record is in %s, which the next attempt removes: %w", r.dir, err))
	}
	return errors.Join(fmt.Errorf("%w; the whole run is in %s", why, run), os.Remove(r.dir))
}

// copyRecord copies everything except the nodes' data.
func (r *scratchRun) copyRecord(home string) error {
	data := r.dataPath()
	summary := r.summaryPath()
	for from, to := range map[string]string{results.ScratchDir: data, results.SummaryFile: summary} {
		if err := os.Rename(filepath.Join(r.run, from), to); err != nil && !errors.Is(err, fs.ErrNotExist) {
			return fmt.Errorf("--work-dir: %w", err)
		}
	}
	if err := files.Copy(home, r.run, nil); err != nil {
		return fmt.Errorf("copy the run from --work-dir: %w", err)
	}
	b, err := results.ReadRegular(summary)
	if errors.Is(err, fs.ErrNotExist) { // it crashed
		return nil
	}
	if err != nil {
		return err
	}
	return results.WriteFile(filepath.Join(home, results.SummaryFile), b)
}
