package kibishii

import (
	"cmp"
	"context"
	"fmt"
	"runtime"
	"strconv"
	"sync"
	"sync/atomic"

	"golang.org/x/sys/unix"
)

// Generate writes the tree below root, which must be an existing directory, and overwrites existing files. If it
// returns no error, the tree is on disk: each file of at least 1 MiB gets an fsync, and one syncfs at the end covers
// the rest. Other entries below root are left alone, and Verify reports them as extra.
func Generate(ctx context.Context, root string, s Spec, o Options) (Result, error) {
	return runWithProgress(ctx, CmdGenerate, root, s, o)
}

// Verify reads the tree below root and compares it with what Generate writes. The Result lists the damage. An error
// means that verification could not finish, and the Result is then not a success.
func Verify(ctx context.Context, root string, s Spec, o Options) (Result, error) {
	return runWithProgress(ctx, CmdVerify, root, s, o)
}

// Sync returns when everything that was written to the root's file system is on disk.
func Sync(root string) error {
	top, err := openRoot(root)
	if err != nil {
		return err
	}
	defer top.release()
	return top.syncRoot(root)
}

// syncRoot syncs the file system of d, which is the root with that path.
func (d *dir) syncRoot(path string) error {
	if err := unix.Syncfs(d.fd); err != nil {
		return fmt.Errorf("sync the file system of %s: %w", path, err)
	}
	return nil
}

// runWithProgress runs the command, and records its beginning and end in the Progress.
func runWithProgress(ctx context.Context, cmd Command, root string, s Spec, o Options) (Result, error) {
	p := o.Progress
	if p == nil {
		p = new(Progress)
	}
	p.begin(cmd)
	err := runCommand(ctx, cmd, root, s, o, p)
	p.end(err)
	return p.Result(), err
}

func runCommand(ctx context.Context, cmd Command, root string, s Spec, o Options, p *Progress) error {
	if err := o.Validate(s); err != nil {
		return err
	}
	p.setTotal(s.Size())
	if o.Workers <= 0 {
		o.Workers = min(max(minWorkers, 2*runtime.GOMAXPROCS(0)), maxWorkers)
	}
	top, err := openRoot(root)
	if err != nil {
		return err
	}
	defer top.release()
	if o.OptionalIdentity && (!o.Identity.fitsInto(s) || (cmd == CmdVerify && top.lacksIdentity(s))) {
		o.Identity = Identity{}
	}
	t := &tree{cmd: cmd, spec: s, options: o, progress: p, jobs: make(chan job, o.Workers)}
	t.cache = newBlockCache(s, o.Identity.maxLineLen(s), o.Workers)
	if err := t.run(ctx, top); err != nil {
		return err
	}
	if cmd == CmdVerify {
		p.update(func(r *Result) { r.Identity = o.Identity != Identity{} })
		return nil
	}
	return top.syncRoot(root)
}

// Limits of the default number of workers. There are more workers than cores, because they wait for the disk. Each
// holds an open file and one or two buffers.
const (
	minWorkers = 8
	maxWorkers = 64
)

// A tree is the state of one generate or verify. One goroutine walks it and opens its directories, and workers process
// its files. No list of all directories or files is ever built.
type tree struct {
	cmd           Command
	spec          Spec
	options       Options
	progress      *Progress
	cache         *blockCache
	jobs          chan job
	cancel        context.CancelFunc
	mu            sync.Mutex
	err           error       // the first error
	noatimeDenied atomic.Bool // O_NOATIME is not allowed
}

// A job is a unit of work for one worker: the files [from, to) of dir or, if file is set, its blocks [from, to).
type job struct {
	dir      *dir
	file     *file
	from, to int64
}

func (t *tree) run(ctx context.Context, top *dir) error {
	ctx, t.cancel = context.WithCancel(ctx)
	defer t.cancel()
	var wg sync.WaitGroup
	wg.Go(func() {
		defer close(t.jobs)
		t.fail(t.walk(ctx, top, max(t.spec.Levels, 1)))
	})
	for range t.options.Workers {
		w := t.newWorker()
		wg.Go(func() {
			for j := range t.jobs { // drain the queue even after an error, so that everything is closed
				t.fail(w.runJob(ctx, j))
			}
			w.report()
		})
	}
	wg.Wait()
	return t.err
}

// fail stops everything at the first error.
func (t *tree) fail(err error) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if err != nil && t.err == nil {
		t.err = err
		t.cancel()
	}
}

// checkInterrupted returns an error if ctx has ended.
func checkInterrupted(ctx context.Context) error {
	if ctx.Err() != nil {
		return fmt.Errorf("interrupted: %w", context.Cause(ctx))
	}
	return nil
}

// walk visits a directory with that many levels, including its own.
func (t *tree) walk(ctx context.Context, d *dir, levels int) error {
	if !t.options.AllowExtra {
		if err := t.findExtra(ctx, d, levels); err != nil {
			return err
		}
	}
	if err := t.queueFiles(ctx, d); err != nil || levels == 1 {
		return err
	}
	for i := range t.spec.Dirs {
		if err := checkInterrupted(ctx); err != nil {
			return err
		}
		child, err := t.openDir(d, "dir"+strconv.Itoa(i), levels-1)
		if err != nil {
			return err
		}
		if child == nil {
			continue // it is missing, and everything below it
		}
		err = t.walk(ctx, child, levels-1)
		releaseErr := child.release()
		if err := cmp.Or(err, releaseErr); err != nil {
			return err
		}
	}
	return nil
}

const (
	batchFiles        = 64      // the most files in a job
	batchBytes        = 1 << 20 // the most bytes in a job, unless a single file is larger
	minFilesPerWorker = 4       // with fewer files in the tree, workers share large files
	partBytes         = 4 << 20 // the size of a job in a shared file, rounded to whole blocks
)

// queueFiles queues the directory's files for the workers.
func (t *tree) queueFiles(ctx context.Context, d *dir) error {
	if t.spec.Files == 0 {
		return nil
	}
	if t.spec.Length > partBytes && t.spec.Size().Files < int64(minFilesPerWorker*t.options.Workers) {
		return t.queueFileParts(ctx, d)
	}
	batch := int64(batchFiles)
	if t.spec.Length > 0 {
		batch = max(1, min(batch, batchBytes/t.spec.Length))
	}
	for i := int64(0); i < int64(t.spec.Files); i += batch {
		if err := t.send(ctx, job{dir: d, from: i, to: min(i+batch, int64(t.spec.Files))}); err != nil {
			return err
		}
	}
	return nil
}

// queueFileParts splits the directory's files into several jobs each, so that a few large files keep all workers busy.
func (t *tree) queueFileParts(ctx context.Context, d *dir) error {
	blocks := t.spec.blockCount()
	part := max(1, partBytes/t.spec.BlockSize)
	for i := range int64(t.spec.Files) {
		f := &file{dir: d, name: fileName(i)}
		if ok, err := t.open(f); !ok {
			if err != nil {
				return err
			}
			continue
		}
		f.refs.Add(1)
		var err error
		for n := int64(0); n < blocks && err == nil; n += part {
			f.refs.Add(1)
			err = t.send(ctx, job{dir: d, file: f, from: n, to: min(n+part, blocks)})
		}
		releaseErr := t.releaseFile(f, err == nil)
		if err = cmp.Or(err, releaseErr); err != nil {
			return err
		}
	}
	return nil
}

// send waits for a worker to be free. The directory is held until the job is done.
func (t *tree) send(ctx context.Context, j job) error {
	j.dir.refs.Add(1)
	t.jobs <- j // cannot block forever: workers drain the queue even after an error
	return checkInterrupted(ctx)
}
