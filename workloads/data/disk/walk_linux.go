package disk

import (
	"context"
	"errors"
	"strings"
	"sync"

	"golang.org/x/sys/unix"

	"github.com/reckon-bench/reckon/workloads/data/tree"
)

// A sharedDir is an open directory that several jobs use. The last release closes it.
type sharedDir struct {
	fd     int
	number uint64
	path   string // relative to the root, "." for it
	mu     sync.Mutex
	users  int
}

func (d *sharedDir) hold() {
	d.mu.Lock()
	d.users++
	d.mu.Unlock()
}

func (d *sharedDir) release() {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.users--; d.users == 0 {
		unix.Close(d.fd)
	}
}

// pathOf returns the path of a name in the directory, relative to the root.
func (d *sharedDir) pathOf(name string) string {
	if d.path == "." {
		return name
	}
	return d.path + "/" + name
}

const dirFlags = unix.O_RDONLY | unix.O_DIRECTORY | unix.O_NOFOLLOW | unix.O_CLOEXEC

// maxPathLen is the longest path that the kernel accepts in one call.
const maxPathLen = unix.PathMax - 1

// openDirectory opens a directory below root. It opens a path longer than maxPathLen in several steps.
func openDirectory(root int, path string) (int, error) {
	base := root
	for len(path) > maxPathLen {
		i := strings.LastIndexByte(path[:maxPathLen], '/')
		fd, err := unix.Openat(base, path[:i], dirFlags, 0)
		if base != root {
			unix.Close(base)
		}
		if err != nil {
			return 0, err
		}
		base = fd
		path = path[i+1:]
	}
	fd, err := unix.Openat(base, path, dirFlags, 0)
	if base != root {
		unix.Close(base)
	}
	return fd, err
}

// A job is a batch of entries of one directory.
type job struct {
	dir     *sharedDir
	entries []tree.Entry
	number  int64 // from the walk's tracker
}

// maxJobEntries is the most entries that one job has.
const maxJobEntries = 64

// A walk visits the entries of a view with several workers.
type walk struct {
	view    *tree.View
	root    int
	workers int
	// enter opens each directory. One goroutine calls it, parents first. Returning false skips the subtree.
	enter func(d tree.Entry, path string) (fd int, ok bool, err error)
	// afterEnter, if not nil, is called with each directory that enter opened.
	afterEnter func(*sharedDir) error
	// onEntry and afterEntries, if not nil, are then called for each entry of the directory, and after the last.
	onEntry      func(tree.Entry)
	afterEntries func(*sharedDir) error
	// pick selects the files and symbolic links to pass to do. If it is nil, all are selected.
	pick func(tree.Entry) bool
	// do is called concurrently for the selected entries, with the index of the calling worker.
	do func(worker int, in *sharedDir, e tree.Entry) error
	// tracker, if not nil, numbers the selected entries, each of which is then a job of its own.
	tracker *jobTracker

	jobs   chan job
	cancel context.CancelCauseFunc
}

// run walks the whole view, and stops at the first error.
func (w *walk) run(ctx context.Context) error {
	ctx, w.cancel = context.WithCancelCause(ctx)
	defer w.cancel(nil)
	w.jobs = make(chan job, w.workers)
	var wg sync.WaitGroup
	for i := range w.workers {
		wg.Go(func() {
			for j := range w.jobs {
				for _, e := range j.entries {
					if ctx.Err() != nil {
						break
					}
					if err := w.do(i, j.dir, e); err != nil {
						w.cancel(err)
					}
				}
				if w.tracker != nil {
					w.tracker.end(j.number)
				}
				j.dir.release()
			}
		})
	}
	if err := w.visitDirectory(ctx, tree.Root); err != nil {
		w.cancel(err)
	}
	close(w.jobs)
	wg.Wait()
	if ctx.Err() != nil {
		if cause := context.Cause(ctx); !errors.Is(cause, context.Canceled) {
			return cause
		}
		return errors.New("interrupted")
	}
	return nil
}

// visitDirectory hands the entries of d to the workers, and then visits its subdirectories.
func (w *walk) visitDirectory(ctx context.Context, d tree.Entry) error {
	path := w.view.Path(d)
	fd, ok, err := w.enter(d, path)
	if err != nil || !ok {
		return err
	}
	in := &sharedDir{fd: fd, number: d.Number, path: path, users: 1}
	if w.afterEnter != nil {
		if err := w.afterEnter(in); err != nil {
			in.release()
			return err
		}
	}
	var entries []tree.Entry
	var directories []tree.Entry
	for e := range w.view.Entries(d.Number) {
		if w.onEntry != nil {
			w.onEntry(e)
		}
		if e.Kind == tree.Directory {
			directories = append(directories, e)
			continue
		}
		if w.pick != nil && !w.pick(e) {
			continue
		}
		if entries = append(entries, e); len(entries) == maxJobEntries || w.tracker != nil {
			w.send(ctx, in, entries)
			entries = nil
		}
	}
	if len(entries) > 0 {
		w.send(ctx, in, entries)
	}
	if w.afterEntries != nil {
		err = w.afterEntries(in)
	}
	in.release() // before descending, so that a deep tree does not use up file descriptors
	if err != nil {
		return err
	}
	for _, e := range directories {
		if ctx.Err() != nil {
			return nil // run returns the cause
		}
		if err := w.visitDirectory(ctx, e); err != nil {
			return err
		}
	}
	return nil
}

// send queues a job, unless the walk has been cancelled.
func (w *walk) send(ctx context.Context, in *sharedDir, entries []tree.Entry) {
	in.hold()
	j := job{dir: in, entries: entries}
	if w.tracker != nil {
		j.number = w.tracker.begin()
	}
	select {
	case w.jobs <- j:
	case <-ctx.Done():
		in.release()
	}
}
