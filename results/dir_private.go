package results

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"time"

	"github.com/reckon-bench/reckon/reckon/apprecord"
	"github.com/reckon-bench/reckon/reckon/check"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/machine/resources"
)

// A privacy says how a file or directory must be treated.
type privacy int

const (
	public   privacy = iota // or missing
	private                 // only --keep-data keeps it
	evidence                // private, but kept because the store violated a guarantee
)

// privacyOf decides whether an entry of a run's directory is private. A run must write all private data below its
// scratch directory.
func privacyOf(path string) privacy {
	if filepath.Base(path) != ScratchDir {
		return public
	}
	run, err := Open(filepath.Dir(path))
	if _, missing := os.Lstat(path); err != nil || missing != nil {
		return public
	}
	plan, _ := run.ReadPlan() // it is written before any data
	if len(plan.Flags["from-snapshot"]) > 0 {
		return private
	}
	if !slices.Contains(strings.Split(plan.Args.Workload, ","), "app") {
		return public
	}
	if s, err := run.ReadSummary(); err == nil && StoreViolated(s) {
		return evidence
	}
	return private
}

// StoreViolated reports whether the store violated a guarantee. An application's failure does not count.
func StoreViolated(s Summary) bool {
	return slices.ContainsFunc(s.Checks, func(c check.Result) bool {
		ofApp := c.Name == apprecord.CheckName || c.Name == apprecord.RulesCheckName
		return c.Verdict == check.Invalid && !c.NotGuaranteed && !ofApp
	})
}

// IsPrivate reports whether the path is an entry of a run's directory that has private data.
func IsPrivate(path string) bool { return privacyOf(path) != public }

// RemovePrivate removes the private data of a run that has ended, also in --node-dirs. An application's data stays if
// the run's summary has a violation by the store. The run need not exist.
func RemovePrivate(run string) error {
	if path := filepath.Join(run, ScratchDir); privacyOf(path) == private {
		if err := removeWhileNodesExit(path); err != nil {
			return fmt.Errorf("remove the private data in %s: %w", path, err)
		}
	}
	return nil
}

// removeWhileNodesExit tries again if files appear meanwhile: nodes outlive a killed run by a moment.
func removeWhileNodesExit(path string) error {
	const maxTries, pause = 50, 100 * time.Millisecond
	for try := 1; ; try++ {
		if err := resources.RemoveScratch(path); !errors.Is(err, syscall.ENOTEMPTY) || try == maxTries {
			return err
		}
		time.Sleep(pause)
	}
}

// PrintPrivate prints a line for each place that has private data of the run in root, or of the runs below it.
func PrintPrivate(w io.Writer, root string) {
	_ = fs.WalkDir(os.DirFS(root), ".", func(name string, entry fs.DirEntry, err error) error {
		if err != nil {
			return nil // the other runs are still listed
		}
		if path := filepath.Join(root, name); IsPrivate(path) {
			for _, place := range append(resources.Folders(path), path) {
				fmt.Fprintln(w, "note: private data is kept in", history.Printable(place))
			}
		}
		if entry.IsDir() && entry.Name() == ScratchDir {
			return fs.SkipDir
		}
		return nil
	})
}
