package matrix

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/cespare/xxhash/v2"

	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/owner"
)

// An elsewhere is a directory on a local disk in which one cell runs before its record is copied to
// where the matrix keeps it. Members of a store wait for every write to their disk, so a network
// file system below them would change what is measured.
type elsewhere struct {
	dir string // of this cell alone
	run string // the directory that the run makes
}

// newElsewhere makes a directory for the cell below workDir, whose record will be in home. Its name
// follows from home, so that what an attempt left there that was killed is removed by the next.
func newElsewhere(workDir, cell, home string) (*elsewhere, error) {
	dir, err := filepath.Abs(workDir) // as the run will print it
	if err == nil {
		home, err = filepath.Abs(home)
	}
	if err == nil {
		dir = filepath.Join(dir, fmt.Sprintf("reckon-%016x", xxhash.Sum64String(home)))
		err = os.RemoveAll(dir)
	}
	if err == nil {
		err = os.Mkdir(dir, 0o700)
	}
	if err != nil {
		return nil, fmt.Errorf("--work-dir: %w", err)
	}
	return &elsewhere{dir: dir, run: filepath.Join(dir, cell)}, nil
}

// bring copies the run to the new directory home, and removes it here. The summary is copied after
// the record and the report, because a run that has one counts as complete. Where only the data of
// the members cannot be copied the run is complete too, and warn gets the reason. A run of which anything
// could not be copied stays here, and the error or the warning says where.
func (e *elsewhere) bring(home string, warn func(error)) error {
	if _, err := os.Stat(e.run); errors.Is(err, fs.ErrNotExist) { // refused before it recorded anything
		return os.RemoveAll(e.dir)
	}
	if err := e.copy(home); err != nil {
		return e.keep(err)
	}
	var lost error
	if _, err := os.Stat(e.data()); err == nil {
		lost = os.CopyFS(filepath.Join(home, results.ScratchDir), os.DirFS(e.data()))
	}
	if err := owner.Give(home, filepath.Dir(home)); err != nil {
		return e.keep(err)
	}
	if lost != nil {
		warn(e.keep(fmt.Errorf("the data of the members is not complete: %w", lost)))
		return nil
	}
	return os.RemoveAll(e.dir)
}

func (e *elsewhere) data() string    { return filepath.Join(e.dir, "data") }
func (e *elsewhere) summary() string { return filepath.Join(e.dir, results.SummaryFile) }

// keep puts the whole run where no later attempt at the cell removes it.
func (e *elsewhere) keep(why error) error {
	kept, err := os.MkdirTemp(filepath.Dir(e.dir), "kept-*")
	for from, to := range map[string]string{e.data(): results.ScratchDir, e.summary(): results.SummaryFile} {
		if err != nil {
			break
		}
		if err = os.Rename(from, filepath.Join(e.run, to)); errors.Is(err, fs.ErrNotExist) {
			err = nil
		}
	}
	run := filepath.Join(kept, filepath.Base(e.run))
	if err == nil {
		err = os.Rename(e.run, run)
	}
	if err != nil {
		return errors.Join(why, fmt.Errorf("its record is in %s, which the next attempt removes: %w", e.dir, err))
	}
	return errors.Join(fmt.Errorf("%w; the whole run is in %s", why, run), os.Remove(e.dir))
}

// copy copies all but the data of the members.
func (e *elsewhere) copy(home string) error {
	data, summary := e.data(), e.summary()
	for from, to := range map[string]string{results.ScratchDir: data, results.SummaryFile: summary} {
		if err := os.Rename(filepath.Join(e.run, from), to); err != nil && !errors.Is(err, fs.ErrNotExist) {
			return fmt.Errorf("--work-dir: %w", err)
		}
	}
	if err := os.CopyFS(home, os.DirFS(e.run)); err != nil {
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
