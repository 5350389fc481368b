package matrix

import (
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"time"

	"github.com/reckon-bench/reckon/cmd/reckon/cli"
	"github.com/reckon-bench/reckon/reckon/machine/files"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/study/archive"
	"github.com/reckon-bench/reckon/results/study/matrix"
	"github.com/reckon-bench/reckon/results/study/matrix/campaign"
	"github.com/reckon-bench/reckon/results/study/matrix/index"
)

// This file copies nights into the directory of --baseline, and deletes old ones there.

// deletedPrefix begins the name of a night while it is deleted. The gate reads no hidden directory.
const deletedPrefix = ".deleted-night-"

var (
	datedName   = regexp.MustCompile(`^\d{8}-\d{6}(-\d+)?$`)
	deletedName = regexp.MustCompile(`^` + regexp.QuoteMeta(deletedPrefix) + `[A-Z2-7]+$`)
)

// datedPath returns an unused path in the history for a night of that time.
func datedPath(history string, t time.Time) string {
	return unusedPath(filepath.Join(history, t.Local().Format(timeInName)))
}

// A storedNight is the head of the index of a matrix in the history.
type storedNight struct {
	File      string          `json:"file"`
	Simulated bool            `json:"simulated"`
	Shard     matrix.Shard    `json:"shard"`
	Started   time.Time       `json:"started"`
	Baseline  *index.Baseline `json:"baseline"`

	path string // below the history
}

// readNights returns the matrices in the history that can be read, the newest first. It follows no link.
func readNights(history string) (nights []storedNight, _ error) {
	matrices, _, err := archive.FindMatrices(history)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	for _, m := range matrices {
		n := storedNight{path: m.Path}
		text, err := results.ReadRegular(filepath.Join(history, m.Path, index.IndexFile))
		if err == nil && json.Unmarshal(text, &n) == nil {
			nights = append(nights, n)
		}
	}
	return nights, err
}

// isDatedNightOf reports whether the night lies directly in the history under a dated name, and has the matrix's file
// and kind of runs.
func (n storedNight) isDatedNightOf(x *index.Index) bool {
	hasSameFile := filepath.Clean(n.File) == filepath.Clean(x.File)
	return datedName.MatchString(n.path) && hasSameFile && n.Simulated == x.Simulated
}

// findCopy returns the path of the copy that copyNight has made of the matrix, or "".
func findCopy(history string, x *index.Index) string {
	nights, _ := readNights(history) // the gate reports a history that cannot be read
	for _, n := range nights {
		isSame := n.isDatedNightOf(x) && n.Started.Equal(x.Started) && n.Shard.String() == x.Shard.String()
		_, err := os.Lstat(filepath.Join(history, n.path, index.PageFile))
		isWhole := err == nil || isDirectory(filepath.Join(history, n.path, index.LogsDir))
		if isSame && !isWhole {
			return filepath.Join(history, n.path)
		}
	}
	return ""
}

// copyNight copies what the gate reads of the night into the history, in place of an earlier copy. None of these files
// is private. It returns the path of the copy.
func copyNight(history string, dir *campaign.Dir) (string, error) {
	if earlier := findCopy(history, dir.Index); earlier != "" {
		if err := deleteNight(earlier); err != nil {
			return "", err
		}
	}
	names := []string{index.MatrixFile, index.IndexFile}
	for _, c := range dir.Index.Cells {
		for _, name := range []string{results.PlanName, results.SummaryFile, results.OutdatedFile} {
			names = append(names, filepath.Join(index.CellsDir, c.Name, name))
		}
	}
	path := datedPath(history, dir.Index.Started)
	return path, cli.CreateWhole(path, func(draft string) error {
		for _, name := range names {
			if err := copyIfPresent(filepath.Join(draft, name), dir.Path(name)); err != nil {
				return err
			}
		}
		return files.GiveToOwner(draft, history)
	})
}

func copyIfPresent(to, from string) error {
	content, err := results.ReadRegular(from)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	if err != nil {
		return err
	}
	if err := os.MkdirAll(filepath.Dir(to), 0o777); err != nil {
		return err
	}
	return os.WriteFile(to, content, 0o666)
}

// deleteOldNights deletes the nights that oldNights selects, unless they are in use. It also finishes the deletions of
// a process that was killed.
func deleteOldNights(history string, tonight *index.Index, keep int) error {
	nights, err := readNights(history)
	if err != nil {
		return err
	}
	entries, err := os.ReadDir(history)
	for _, e := range entries {
		if e.IsDir() && deletedName.MatchString(e.Name()) {
			err = errors.Join(err, os.RemoveAll(filepath.Join(history, e.Name())))
		}
	}
	for _, n := range slices.Backward(oldNights(nights, tonight, keep)) {
		if deleteErr := deleteNight(filepath.Join(history, n.path)); !errors.Is(deleteErr, errNightInUse) {
			err = errors.Join(err, deleteErr)
		}
	}
	return err
}

// oldNights returns tonight's own nights that began before the latest keep of them, and that no gate needs. Shards do
// not count towards keep. Both lists begin with the newest night.
func oldNights(nights []storedNight, tonight *index.Index, keep int) (old []storedNight) {
	if tonight.Shard.Of > 1 || tonight.Unfinished > 0 {
		return nil
	}
	needed := neededNights(nights, tonight)
	for _, n := range nights {
		switch {
		case !n.isDatedNightOf(tonight):
		case keep > 0 && n.Shard.Of > 1:
		case keep > 0:
			keep--
		case n.Started.Before(tonight.Started) && !needed[n.path]:
			old = append(old, n)
		}
	}
	return old
}

// neededNights returns the names of the latest compared night of each job, and of the nights that these and tonight
// need. Another job may name a directory above the history, so only the last element of a path counts.
func neededNights(nights []storedNight, tonight *index.Index) map[string]bool {
	type job struct {
		file      string
		simulated bool
		shard     string
	}
	seen := map[job]bool{}
	paths := slices.Clone(tonight.Baseline.Needed)
	for _, n := range nights {
		j := job{filepath.Clean(n.File), n.Simulated, n.Shard.String()}
		if seen[j] || n.Baseline == nil || n.Baseline.Needed == nil {
			continue
		}
		seen[j] = true
		paths = append(append(paths, n.path), n.Baseline.Needed...)
	}
	needed := map[string]bool{}
	for _, path := range paths {
		needed[filepath.Base(path)] = true
	}
	return needed
}

var errNightInUse = errors.New("the night is in use")

// deleteNight hides the night in one step, and then deletes it.
func deleteNight(path string) error {
	unlock, err := Lock(path)
	if err != nil {
		return fmt.Errorf("%w: %w", errNightInUse, err)
	}
	hidden := filepath.Join(filepath.Dir(path), deletedPrefix+rand.Text())
	err = os.Rename(path, hidden)
	unlock() // NFS cannot remove a directory with an open file
	if err != nil {
		return err
	}
	return os.RemoveAll(hidden)
}
