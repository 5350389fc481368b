package campaign

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/study/matrix/index"
)

// journalFile exists while a revision is applied. Writing it commits the revision.
const journalFile = ".revision.json"

// A journal is what is left to do of a revision. Each step can be repeated, so the next session completes one that was
// killed.
type journal struct {
	// Steps are done in order. Within one, no move's source is another's target.
	Steps [][]move `json:"steps"`
	// Files are written after the steps, by their paths.
	Files map[string][]byte `json:"files"`
}

// A move renames a file or directory, if it exists. Its paths are below the matrix's directory.
type move struct {
	From string `json:"from"`
	To   string `json:"to"`
}

// cellMoves returns the moves of all that belongs to a cell, from one matrix directory and name to another.
func cellMoves(fromDir, from, toDir, to string) (all []move) {
	for _, part := range []struct{ dir, suffix string }{
		{index.CellsDir, ""}, {index.AsideDir, ""}, {index.LogsDir, ".log"},
	} {
		all = append(all,
			move{filepath.Join(fromDir, part.dir, from+part.suffix), filepath.Join(toDir, part.dir, to+part.suffix)})
	}
	return all
}

func (j *journal) write(dir string) error {
	b, err := json.Marshal(j)
	if err != nil {
		return err
	}
	return results.WriteFile(filepath.Join(dir, journalFile), b)
}

// replayJournal completes the revision of the matrix in dir, if one is under way. It calls changed after every change,
// and stops if that returns an error.
func replayJournal(dir string, changed func() error) error {
	b, err := results.ReadRegular(filepath.Join(dir, journalFile))
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	var j journal
	if err == nil {
		err = json.Unmarshal(b, &j)
	}
	if err == nil {
		err = j.replay(dir, changed)
	}
	if err != nil {
		return fmt.Errorf("revise matrix directory %s: %w", dir, err)
	}
	return nil
}

func (j *journal) replay(dir string, changed func() error) error {
	root, err := os.OpenRoot(dir)
	if err != nil {
		return err
	}
	defer root.Close()
	for len(j.Steps) > 0 {
		for _, m := range j.Steps[0] {
			if _, err := root.Lstat(m.From); errors.Is(err, fs.ErrNotExist) {
				continue
			}
			if err := root.MkdirAll(filepath.Dir(m.To), 0o777); err != nil {
				return err
			}
			if err := errors.Join(root.Rename(m.From, m.To), changed()); err != nil {
				return err
			}
		}
		j.Steps = j.Steps[1:]
		if err := errors.Join(j.write(dir), changed()); err != nil {
			return err
		}
	}
	for name, content := range j.Files {
		if err := root.MkdirAll(filepath.Dir(name), 0o777); err != nil {
			return err
		}
		// Files are overwritten in place, because the session holds a lock on matrix.yaml.
		if err := errors.Join(root.WriteFile(name, content, 0o666), changed()); err != nil {
			return err
		}
	}
	return root.Remove(journalFile)
}
