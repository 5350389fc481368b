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
	"github.com/reckon-bench/reckon/workloads/data/trace"
	"github.com/reckon-bench/reckon/workloads/data/tree"
)

// CutName is the name, in a tree's root, of the record of the last snapshot that was taken while
// the tree was changed.
const CutName = damage.CutName

// A Cut says how far an advance had come when a snapshot was taken. The files that it changes are
// numbered in the order in which it takes them up. Those before Written, but for the few in Writing,
// were written and synced before the snapshot began, so it must have them as they are now; those
// from Begun on were taken up after it had ended, so it must have them as they were. Others were
// being written.
type Cut struct {
	Generation int     `json:"generation"` // to which the tree was advanced
	Written    int64   `json:"written"`
	Writing    []int64 `json:"writing"`
	Begun      int64   `json:"begun"`
}

// unsure returns how many files may be as they were, as they are now, or anything between.
func (c *Cut) unsure() int64 { return c.Begun - c.Written + int64(len(c.Writing)) }

// ReadCut returns the record of the last snapshot of the tree in dir.
func ReadCut(dir string) (c Cut, err error) {
	text, err := flags.ReadFile(filepath.Join(dir, CutName), maxLabel)
	if err == nil {
		err = json.Unmarshal(text, &c)
	}
	if err != nil {
		return c, fmt.Errorf("read what was written when the snapshot was taken: %w", err)
	}
	return c, nil
}

// An order numbers jobs as they are given out, and knows which are under way.
type order struct {
	mu      sync.Mutex
	next    int64
	doing   map[int64]bool
	reached func(n int64) // is called with each number before it is given out
}

func (o *order) begin() int64 {
	o.reached(o.next) // only begin changes next, and one goroutine calls it
	o.mu.Lock()
	defer o.mu.Unlock()
	o.doing[o.next] = true
	o.next++
	return o.next - 1
}

func (o *order) end(n int64) {
	o.mu.Lock()
	defer o.mu.Unlock()
	delete(o.doing, n)
}

// state returns which are under way, and the first number that was not given out.
func (o *order) state() (doing []int64, next int64) {
	o.mu.Lock()
	defer o.mu.Unlock()
	return slices.Sorted(maps.Keys(o.doing)), o.next
}

// changes reports whether a file differs between two views, or is new.
func changes(old, new *tree.View, e tree.Entry) bool {
	return !old.Has(e) || new.Changed(e) || !same(old.Attributes(e), new.Attributes(e))
}

// countChanges returns how many files an advance will take up.
func countChanges(old, new *tree.View) (n int64) {
	for d := range uint64(new.Totals().Directories + 1) {
		for e := range new.Entries(d) {
			if e.Kind != tree.Directory && changes(old, new, e) {
				n++
			}
		}
	}
	return n
}

// snapshot has a snapshot taken when half of the changed files have been taken up. The function that
// it returns takes how the advance ended, waits for the snapshot, and records the cut.
func (w *writer) snapshot(ctx context.Context) (*order, func(error) error) {
	half := countChanges(w.old, w.new) / 2
	taken := make(chan error, 1)
	cut := Cut{Generation: w.new.Generation()}
	o := &order{doing: map[int64]bool{}}
	begun := false
	o.reached = func(n int64) {
		if n != half {
			return
		}
		begun = true
		cut.Writing, cut.Written = o.state()
		go func() {
			err := unix.Syncfs(w.root)
			if err == nil {
				err = w.o.Snapshot(ctx)
			}
			_, cut.Begun = o.state()
			taken <- err
		}()
	}
	return o, func(ended error) error {
		if !begun && ended != nil {
			return ended
		}
		if !begun {
			o.reached(half) // no file is changed
		}
		if err := cmp.Or(<-taken, ended); err != nil {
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

// VerifySnapshot compares a snapshot, in dir, with what a tree held when it was taken: the
// generation before the cut's, changed as far as the cut says.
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
	r := &damage.Report{Generation: cut.Generation, Damage: []damage.Damage{}, Skipped: skipped(t, o)}
	if t.Spec.HardLinks > 0 {
		r.Skipped = append(r.Skipped, "files of several names")
	}
	if n := cut.unsure(); n > 0 {
		r.Skipped = append(r.Skipped, fmt.Sprintf("%d files that were being written", n))
	}
	s := &snapshotted{before: before, after: after, cut: cut, root: root}
	holes := newHoles(root)
	for _, view := range []*tree.View{after, before} {
		c := &checker{root: root, view: view, o: o, r: r, holes: holes}
		w := walk{view: after, root: root, workers: o.workers(), enter: s.enter, do: c.entry}
		if view == after {
			w.enter, w.listed, w.pick = s.directories(c), c.extra, s.written()
		} else {
			w.pick, w.do = s.untouched(), s.old(c)
		}
		for range w.workers {
			c.readers = append(c.readers, newReader(trace.New(t)))
		}
		if err := w.run(ctx); err != nil {
			return r, err
		}
	}
	holes.settle(r)
	return r, nil
}

// snapshotted is a snapshot of a tree between two generations.
type snapshotted struct {
	before, after *tree.View
	cut           Cut
	root          int
}

// enter opens a directory. Without it nobody knows how far the advance was elsewhere, since files are
// numbered through all directories.
func (s *snapshotted) enter(_ tree.Entry, path string) (int, bool, error) {
	fd, err := openDirectory(s.root, path)
	if err != nil {
		return 0, false, fmt.Errorf("open directory %s, which all generations have: %w", damage.Printable(path), err)
	}
	return fd, true, nil
}

// directories verifies those, which may have the attributes of either generation.
func (s *snapshotted) directories(c *checker) func(tree.Entry, string) (int, bool, error) {
	return func(d tree.Entry, path string) (int, bool, error) {
		fd, ok, err := s.enter(d, path)
		if err != nil || !same(s.before.Attributes(d), s.after.Attributes(d)) {
			return fd, ok, err
		}
		unix.Close(fd)
		return c.directory(d, path)
	}
}

// numbered calls in with the number of each file that the advance changes, and with -1 for others.
func (s *snapshotted) numbered(in func(n int64) bool) func(tree.Entry) bool {
	next := int64(0)
	return func(e tree.Entry) bool {
		n := int64(-1)
		if changes(s.before, s.after, e) {
			n = next
			next++
		}
		return in(n) && s.after.Links(e) == 1 && (!s.before.Has(e) || s.before.Links(e) == 1)
	}
}

// written picks what is as it is after the advance.
func (s *snapshotted) written() func(tree.Entry) bool {
	return s.numbered(func(n int64) bool { return n < s.cut.Written && !slices.Contains(s.cut.Writing, n) })
}

// untouched picks what the advance took up after the snapshot.
func (s *snapshotted) untouched() func(tree.Entry) bool {
	return s.numbered(func(n int64) bool { return n >= s.cut.Begun })
}

// old verifies what should be as it was before the advance, or not be there.
func (s *snapshotted) old(c *checker) func(int, *folder, tree.Entry) error {
	return func(worker int, in *folder, e tree.Entry) error {
		if s.before.Has(e) {
			return c.entry(worker, in, e)
		}
		var st unix.Stat_t
		if err := unix.Fstatat(in.fd, e.Name, &st, unix.AT_SYMLINK_NOFOLLOW); !errors.Is(err, unix.ENOENT) {
			c.r.Add(damage.Damage{Path: in.at(e.Name), Kind: damage.Extra, What: "was made after the snapshot"})
		} else {
			c.r.Count(1, 0, 0) // it is rightly not there
		}
		return nil
	}
}
