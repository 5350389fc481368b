package disk

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"sync"

	"golang.org/x/sys/unix"

	"github.com/reckon-bench/reckon/reckon/flags"
	"github.com/reckon-bench/reckon/workloads/data/damage"
	"github.com/reckon-bench/reckon/workloads/data/tree"
)

// CutName is the file in a tree's root that holds the Cut of the last snapshot.
const CutName = damage.CutName

// A Cut records how far an advance had come when a snapshot was taken. The changed files are numbered in the
// order in which the advance starts them. Those below Written, except the ones in Writing, were written and
// synced before the snapshot began, so it must have their new state. Those from Begun on were started after it
// ended, so it must have their old state. The rest were being written.
type Cut struct {
	Generation int     `json:"generation"` // to which the tree was advanced
	Written    int64   `json:"written"`
	Writing    []int64 `json:"writing"`
	Begun      int64   `json:"begun"`
}

// indeterminateFiles returns how many files may be in their old state, their new state, or anything between.
func (c *Cut) indeterminateFiles() int64 { return c.Begun - c.Written + int64(len(c.Writing)) }

// ReadCut returns the record of the last snapshot of the tree in dir.
func ReadCut(dir string) (c Cut, err error) {
	text, err := flags.ReadFile(filepath.Join(dir, CutName), maxLabelBytes)
	if err == nil {
		err = json.Unmarshal(text, &c)
	}
	if err != nil {
		return c, fmt.Errorf("read what was written when the snapshot was taken: %w", err)
	}
	return c, nil
}

// A jobTracker numbers jobs as they are handed out, and tracks which are in progress.
type jobTracker struct {
	mu         sync.Mutex
	next       int64
	inProgress map[int64]bool
	beforeJob  func(n int64) // called with each number before it is handed out
}

func (t *jobTracker) begin() int64 {
	t.beforeJob(t.next) // only begin changes next, and one goroutine calls it
	t.mu.Lock()
	defer t.mu.Unlock()
	t.inProgress[t.next] = true
	t.next++
	return t.next - 1
}

func (t *jobTracker) end(n int64) {
	t.mu.Lock()
	defer t.mu.Unlock()
	delete(t.inProgress, n)
}

// state returns the jobs in progress, and the first number that has not been handed out.
func (t *jobTracker) state() (doing []int64, next int64) {
	t.mu.Lock()
	defer t.mu.Unlock()
	return slices.Sorted(maps.Keys(t.inProgress)), t.next
}

// entryChanged reports whether the entry is new, or differs between the two views.
func entryChanged(old, new *tree.View, e tree.Entry) bool {
	return !old.Has(e) || new.Changed(e) || !sameAttributes(old.Attributes(e), new.Attributes(e))
}

// countChanges returns how many files an advance has to write.
func countChanges(old, new *tree.View) (n int64) {
	for d := range uint64(new.Totals().Directories + 1) {
		for e := range new.Entries(d) {
			if e.Kind != tree.Directory && entryChanged(old, new, e) {
				n++
			}
		}
	}
	return n
}

// scheduleSnapshot returns a tracker that triggers the snapshot once half of the changed files have been
// started. The returned function takes the error of the walk, waits for the snapshot, and records the cut.
func (w *writer) scheduleSnapshot(ctx context.Context) (*jobTracker, func(error) error) {
	half := countChanges(w.old, w.new) / 2
	snapshotErr := make(chan error, 1)
	cut := Cut{Generation: w.new.Generation()}
	o := &jobTracker{inProgress: map[int64]bool{}}
	started := false
	o.beforeJob = func(n int64) {
		if n != half {
			return
		}
		started = true
		cut.Writing, cut.Written = o.state()
		go func() {
			err := unix.Syncfs(w.root)
			if err == nil {
				err = w.opts.Snapshot(ctx)
			}
			_, cut.Begun = o.state()
			snapshotErr <- err
		}()
	}
	return o, func(walkErr error) error {
		if !started && walkErr != nil {
			return walkErr
		}
		if !started {
			o.beforeJob(half) // no file is changed
		}
		if err := cmp.Or(<-snapshotErr, walkErr); err != nil {
			return fmt.Errorf("take a snapshot: %w", err)
		}
		text, err := json.Marshal(cut)
		if err == nil {
			err = os.WriteFile(filepath.Join(w.dir, CutName), append(text, '\n'), 0o644)
		}
		if err != nil {
			return fmt.Errorf("record a snapshot: %w", err)
		}
		return nil
	}
}

// VerifySnapshot compares the snapshot in dir with the state of the tree when it was taken: the generation
// before the cut's, with the changes that the cut records as written.
func VerifySnapshot(ctx context.Context, dir string, t *tree.Tree, cut Cut, o Options) (*damage.Report, error) {
	after, err := t.At(cut.Generation)
	if err != nil {
		return nil, err
	}
	before, err := t.At(cut.Generation - 1)
	if err != nil {
		return nil, err
	}
	if o.Progress == nil {
		o.Progress = new(Progress)
	}
	o.Progress.begin(after.Totals())
	root, err := unix.Open(dir, unix.O_RDONLY|unix.O_DIRECTORY|unix.O_CLOEXEC, 0)
	if err != nil {
		return nil, fmt.Errorf("verify %s: %w", dir, err)
	}
	defer unix.Close(root)
	r := &damage.Report{Generation: cut.Generation, Damage: []damage.Damage{}, Skipped: skippedChecks(t, o)}
	if t.Spec.HardLinks > 0 {
		r.Skipped = append(r.Skipped, "files of several names")
	}
	if n := cut.indeterminateFiles(); n > 0 {
		r.Skipped = append(r.Skipped, fmt.Sprintf("%d files that were being written", n))
	}
	s := &snapshotCheck{before: before, after: after, cut: cut, root: root}
	holes := newHoleChecker(root)
	for _, view := range []*tree.View{after, before} {
		c := &checker{root: root, view: view, opts: o, report: r, holes: holes}
		w := walk{view: after, root: root, workers: o.workers(), enter: s.enter, do: c.checkEntry}
		if view == after {
			w.enter, w.afterEnter, w.pick = s.directoryChecker(c), c.checkExtraNames, s.pickWritten()
		} else {
			w.pick, w.do = s.pickUntouched(), s.oldStateChecker(c)
		}
		for range w.workers {
			c.comparers = append(c.comparers, newComparer(damage.NewTracer(t)))
		}
		if err := w.run(ctx); err != nil {
			return r, err
		}
		c.reportCachedReads()
	}
	holes.finishReport(r)
	return r, nil
}

// A snapshotCheck verifies a snapshot of a tree between two generations.
type snapshotCheck struct {
	before, after *tree.View
	cut           Cut
	root          int
}

// enter opens a directory. A missing one is an error: files are numbered across all directories, so the cut
// would no longer apply to the others.
func (s *snapshotCheck) enter(_ tree.Entry, path string) (int, bool, error) {
	fd, err := openDirectory(s.root, path)
	if err != nil {
		return 0, false, fmt.Errorf("open directory %s, which all generations have: %w", damage.Printable(path), err)
	}
	return fd, true, nil
}

// directoryChecker returns a walk's enter function that also verifies the directory. It skips that if the
// advance changes the attributes, because the snapshot may have either set.
func (s *snapshotCheck) directoryChecker(c *checker) func(tree.Entry, string) (int, bool, error) {
	return func(d tree.Entry, path string) (int, bool, error) {
		fd, ok, err := s.enter(d, path)
		if err != nil || !sameAttributes(s.before.Attributes(d), s.after.Attributes(d)) {
			return fd, ok, err
		}
		unix.Close(fd)
		return c.checkDirectory(d, path)
	}
}

// pickByNumber returns a walk's pick function that selects the files whose number passes include. Files that
// the advance does not change have the number -1. Files with several names are never picked.
func (s *snapshotCheck) pickByNumber(include func(n int64) bool) func(tree.Entry) bool {
	next := int64(0)
	return func(e tree.Entry) bool {
		n := int64(-1)
		if entryChanged(s.before, s.after, e) {
			n = next
			next++
		}
		if !include(n) || s.after.Links(e) != 1 {
			return false
		}
		return !s.before.Has(e) || s.before.Links(e) == 1
	}
}

// pickWritten picks the files that must be in their new state.
func (s *snapshotCheck) pickWritten() func(tree.Entry) bool {
	return s.pickByNumber(func(n int64) bool { return n < s.cut.Written && !slices.Contains(s.cut.Writing, n) })
}

// pickUntouched picks the files that the advance started after the snapshot.
func (s *snapshotCheck) pickUntouched() func(tree.Entry) bool {
	return s.pickByNumber(func(n int64) bool { return n >= s.cut.Begun })
}

// oldStateChecker returns a walk's do function that verifies that an entry is as it was before the advance. An
// entry that the advance adds must not exist.
func (s *snapshotCheck) oldStateChecker(c *checker) func(int, *sharedDir, tree.Entry) error {
	return func(worker int, in *sharedDir, e tree.Entry) error {
		if s.before.Has(e) {
			return c.checkEntry(worker, in, e)
		}
		var st unix.Stat_t
		if err := unix.Fstatat(in.fd, e.Name, &st, unix.AT_SYMLINK_NOFOLLOW); !errors.Is(err, unix.ENOENT) {
			c.report.Add(damage.Damage{
				Path: in.pathOf(e.Name), Kind: damage.Extra, What: "was made after the snapshot",
			})
		} else {
			c.report.Count(1, 0, 0) // correctly absent
		}
		return nil
	}
}
