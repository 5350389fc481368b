package disk

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"

	"golang.org/x/sys/unix"

	"github.com/reckon-bench/reckon/workloads/data/damage"
	"github.com/reckon-bench/reckon/workloads/data/tree"
)

// Generate writes the view into dir and labels it. dir must be empty, absent, or hold a part of the same view.
// When Generate returns nil, the whole tree is durable. It does not rewrite files that an interrupted call
// finished.
func Generate(ctx context.Context, dir string, v *tree.View, o Options) error {
	l, err := Prepare(dir, v.Tree().Spec, v.Generation(), o)
	if err != nil {
		return err
	}
	l.Hosts = cmp.Or(o.Hosts, l.Hosts)
	l.Host = cmp.Or(o.Host, l.Host)
	if l.Spec.Holes > 0 && l.Holes {
		if l.Holes, err = reportsHoles(dir); err != nil {
			return err
		}
	}
	resuming := l.Writing != noGeneration
	if l.Writing == noGeneration && l.Generation == noGeneration {
		l.Writing = v.Generation()
		if err := l.write(dir); err != nil {
			return err
		}
	}
	w := &writer{dir: dir, label: l, new: v, opts: o, resuming: resuming}
	return w.write(ctx)
}

// Advance takes the tree in dir to its next generation, and returns that generation. It touches only what
// changes, and resumes an interrupted call.
func Advance(ctx context.Context, dir string, o Options) (int, error) {
	l, err := ReadLabel(dir)
	if err != nil {
		return noGeneration, err
	}
	if l.Generation == noGeneration {
		return noGeneration, fmt.Errorf("advance %s: generation %d is incomplete; run generate again to finish it",
			dir, l.Writing)
	}
	resuming := l.Writing != noGeneration
	if resuming && o.Snapshot != nil {
		return noGeneration, fmt.Errorf("advance %s: generation %d is incomplete; "+
			"run advance without a snapshot to finish it", dir, l.Writing)
	}
	l.Writing = l.Generation + 1
	t, err := tree.New(l.Spec, l.Writing)
	if err != nil {
		return noGeneration, fmt.Errorf("advance %s: %w", dir, err)
	}
	w := &writer{dir: dir, label: l, opts: o, resuming: resuming}
	if w.new, err = t.At(l.Writing); err != nil {
		return noGeneration, err
	}
	if w.old, err = t.At(l.Generation); err != nil {
		return noGeneration, err
	}
	if err := l.write(dir); err != nil {
		return noGeneration, err
	}
	return l.Writing, w.write(ctx)
}

// A writer writes a view into an empty directory, or over the previous generation.
type writer struct {
	dir      string
	root     int
	label    Label
	new, old *tree.View // old is nil for Generate
	resuming bool       // an earlier call was interrupted, and a power failure may have lost some of its writes
	opts     Options
	buffers  [][]byte
}

// write writes the new view, syncs the file system and updates the label.
func (w *writer) write(ctx context.Context) error {
	var err error
	if w.root, err = unix.Open(w.dir, unix.O_RDONLY|unix.O_DIRECTORY|unix.O_CLOEXEC, 0); err != nil {
		return fmt.Errorf("open %s: %w", w.dir, err)
	}
	defer unix.Close(w.root)
	if err := w.runPasses(ctx); err != nil {
		return fmt.Errorf("%w; generation %d is incomplete; run the same command again to resume", err, w.label.Writing)
	}
	if err := unix.Syncfs(w.root); err != nil {
		return fmt.Errorf("sync the file system of %s: %w", w.dir, err)
	}
	w.label.Generation = w.new.Generation()
	w.label.Writing = noGeneration
	return w.label.write(w.dir)
}

// runPasses removes old names, writes the files and creates the hard links.
func (w *writer) runPasses(ctx context.Context) error {
	if w.opts.Progress == nil {
		w.opts.Progress = new(Progress)
	}
	w.opts.Progress.begin(w.new.Totals())
	for range w.opts.workers() {
		w.buffers = append(w.buffers, make([]byte, bufferSize))
	}
	for _, pass := range []func(context.Context) error{w.removeNames, w.writeFiles, w.createHardLinks} {
		if err := pass(ctx); err != nil {
			return err
		}
	}
	return nil
}

// removeNames removes the names that are in the old view but not in the new one.
func (w *writer) removeNames(ctx context.Context) error {
	if w.old == nil {
		return nil
	}
	walk := walk{
		view: w.old, root: w.root, workers: len(w.buffers),
		enter: w.enterExisting,
		pick:  func(e tree.Entry) bool { return !w.new.Has(e) },
		do: func(_ int, in *sharedDir, e tree.Entry) error {
			if err := unix.Unlinkat(in.fd, e.Name, 0); err != nil && !errors.Is(err, unix.ENOENT) {
				return fmt.Errorf("remove %s: %w", damage.Printable(in.pathOf(e.Name)), err)
			}
			return nil
		},
	}
	return walk.run(ctx)
}

// enterExisting opens a directory that must exist.
func (w *writer) enterExisting(_ tree.Entry, path string) (int, bool, error) {
	fd, err := openDirectory(w.root, path)
	if err != nil {
		return 0, false, fmt.Errorf("open directory %s: %w", damage.Printable(path), err)
	}
	return fd, true, nil
}

// writeFiles creates the directories, the symbolic links, and each file under its first name.
func (w *writer) writeFiles(ctx context.Context) error {
	walk := walk{
		view: w.new, root: w.root, workers: len(w.buffers),
		enter: w.ensureDirectory,
		pick:  w.needsWrite,
		do: func(worker int, in *sharedDir, e tree.Entry) error {
			var err error
			switch {
			case e.Kind == tree.Symlink:
				err = w.writeSymlink(in, e)
			case w.new.First(e):
				err = w.writeFile(w.buffers[worker], in, e)
			default:
				return nil // createHardLinks adds it once all first names exist
			}
			if err != nil {
				return fmt.Errorf("write %s: %w", damage.Printable(in.pathOf(e.Name)), err)
			}
			w.opts.Progress.files.Add(1)
			w.opts.Progress.bytes.Add(w.new.Size(e))
			return nil
		},
	}
	if w.opts.Snapshot == nil {
		return walk.run(ctx)
	}
	var finishSnapshot func(error) error
	walk.tracker, finishSnapshot = w.scheduleSnapshot(ctx)
	return finishSnapshot(walk.run(ctx))
}

// needsWrite reports whether the entry may have to be written. If not, it counts the entry as done.
func (w *writer) needsWrite(e tree.Entry) bool {
	if w.old == nil || w.resuming || entryChanged(w.old, w.new, e) {
		return true
	}
	w.opts.Progress.files.Add(1)
	if w.new.First(e) {
		w.opts.Progress.bytes.Add(w.new.Size(e))
	}
	return false
}

func sameAttributes(a, b tree.Attributes) bool {
	sameOwner := a.UID == b.UID && a.GID == b.GID
	return maps.Equal(a.Xattrs, b.Xattrs) && a.Mode == b.Mode && sameOwner && a.Time.Equal(b.Time)
}

// ensureDirectory creates a directory if it is missing, sets its attributes and opens it.
func (w *writer) ensureDirectory(d tree.Entry, path string) (int, bool, error) {
	if d.Number == 0 {
		return w.enterExisting(d, path)
	}
	made := false
	if w.old == nil || w.resuming {
		parent, err := openDirectory(w.root, filepath.Dir(path))
		if err != nil {
			return 0, false, fmt.Errorf("make directory %s: %w", damage.Printable(path), err)
		}
		err = unix.Mkdirat(parent, d.Name, 0o700)
		unix.Close(parent)
		made = err == nil
		if err != nil && !errors.Is(err, unix.EEXIST) {
			return 0, false, fmt.Errorf("make directory %s: %w", damage.Printable(path), err)
		}
	}
	fd, ok, err := w.enterExisting(d, path)
	if err != nil {
		return fd, ok, err
	}
	a := w.new.Attributes(d)
	mayBeUnset := made || w.resuming || w.old == nil
	if mayBeUnset || !sameAttributes(w.old.Attributes(d), a) {
		if w.label.Owners {
			err = unix.Fchown(fd, int(a.UID), int(a.GID))
		}
		if err == nil {
			err = unix.Fchmod(fd, a.Mode)
		}
		if err != nil {
			unix.Close(fd)
			return 0, false, fmt.Errorf("set attributes of %s: %w", damage.Printable(path), err)
		}
	}
	return fd, true, nil
}

// reportsHoles probes whether the directory's file system supports holes and reports them through SEEK_DATA.
func reportsHoles(dir string) (bool, error) {
	f, err := os.CreateTemp(dir, LabelName+".probe-")
	if err != nil {
		return false, fmt.Errorf("probe %s for holes: %w", dir, err)
	}
	defer os.Remove(f.Name())
	defer f.Close()
	const holeSize = 512 << 10
	if _, err := f.WriteAt([]byte{1}, holeSize); err != nil {
		return false, fmt.Errorf("probe %s for holes: %w", dir, err)
	}
	dataStart, err := unix.Seek(int(f.Fd()), 0, unix.SEEK_DATA)
	return err == nil && dataStart > holeSize/2, nil
}
