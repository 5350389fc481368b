package kibishii

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"strconv"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/sys/unix"

	"github.com/reckon-bench/reckon/reckon/machine/files"
)

// A file is an open file of the tree. Several workers may share it.
type file struct {
	dir       *dir
	name      string
	fd        int
	stat      files.UncachedFile // of a verify
	bytesDone atomic.Int64       // bytes written or read
	refs      atomic.Int32       // reference count: one for each unfinished job, and one while jobs are being queued

	unwrittenBlocks atomic.Int64 // bad blocks of a snapshot that only lack writes

	mu           sync.Mutex
	incomplete   bool   // a job stopped early
	firstBad     int64  // the lowest bad block, if there is one
	blockProblem string // what is wrong with that block
	found        string // what that block contains instead
	badBlocks    int64  // number of bad blocks
	fileProblem  string // what is wrong with the file as a whole

	otherPassBlocks int64 // bad blocks that are intact, but from otherPasses
	otherPasses     *PassRange
}

func (f *file) path() string { return f.dir.path + f.name }

func fileName(i int64) string { return "file" + strconv.FormatInt(i, 10) }

const (
	fileFlags = unix.O_NOFOLLOW | unix.O_NONBLOCK | unix.O_CLOEXEC // opening a named pipe must not block

	// minFsyncBytes is the length from which a file gets an fsync of its own.
	minFsyncBytes = 1 << 20
)

// open opens the file for the command. It returns false without an error if the file is damaged, and records that.
func (t *tree) open(f *file) (bool, error) {
	if t.cmd == CmdGenerate {
		err := t.create(f)
		return err == nil, err
	}
	problem, err := t.openToRead(f)
	if problem != "" {
		t.progress.addBadFile(f.path(), problem, "", t.spec.Length)
	}
	return problem == "" && err == nil, err
}

// create opens the file for writing. An existing file is reused, and truncated if it is too long.
func (t *tree) create(f *file) error {
	flags := unix.O_WRONLY | fileFlags
	if t.options.syncBlocks {
		flags |= unix.O_SYNC
	}
	createNew := func() (err error) {
		f.fd, err = retryEINTR(func() (int, error) {
			return unix.Openat(f.dir.fd, f.name, flags|unix.O_CREAT|unix.O_EXCL, 0o666)
		})
		return err
	}
	err := createNew()
	if err == nil {
		return nil
	}
	if !errors.Is(err, unix.EEXIST) {
		return fmt.Errorf("create file %s: %w", f.path(), err)
	}
	f.fd, err = retryEINTR(func() (int, error) { return unix.Openat(f.dir.fd, f.name, flags, 0) })
	if err != nil {
		return fmt.Errorf("open file %s: %s", f.path(), describeOpenError(f.dir.fd, f.name, unix.S_IFREG, err))
	}
	linked, err := t.truncateExisting(f)
	if err == nil && linked { // its other links, perhaps in a backup, must keep their content
		if err := unix.Close(f.fd); err != nil {
			return fmt.Errorf("replace file %s, which has several links: %w", f.path(), err)
		}
		if err := unix.Unlinkat(f.dir.fd, f.name, 0); err != nil {
			return fmt.Errorf("replace file %s, which has several links: %w", f.path(), err)
		}
		if err := createNew(); err != nil {
			return fmt.Errorf("replace file %s, which has several links: %w", f.path(), err)
		}
	}
	if err != nil {
		unix.Close(f.fd)
		return fmt.Errorf("open file %s: %w", f.path(), err)
	}
	return nil
}

// truncateExisting cuts an existing file to the length in the Spec. If the file has other hard links, it only reports
// that.
func (t *tree) truncateExisting(f *file) (linked bool, err error) {
	var st unix.Stat_t
	if err := unix.Fstat(f.fd, &st); err != nil {
		return false, err
	}
	switch {
	case st.Mode&unix.S_IFMT != unix.S_IFREG:
		return false, errors.New(typeMismatch(st.Mode&unix.S_IFMT, unix.S_IFREG))
	case st.Nlink > 1:
		return true, nil
	case st.Size > t.spec.Length:
		return false, unix.Ftruncate(f.fd, t.spec.Length)
	}
	return false, nil
}

// openToRead opens the file and checks its type and length. It returns the damage as problem. An error means that this
// process is out of resources.
func (t *tree) openToRead(f *file) (problem string, err error) {
	flags := unix.O_RDONLY | fileFlags
	if !t.noatimeDenied.Load() {
		flags |= unix.O_NOATIME
	}
	if !t.options.Cached {
		flags |= unix.O_DIRECT
	}
	open := func() (int, error) { return unix.Openat(f.dir.fd, f.name, flags, 0) }
	f.fd, err = retryEINTR(open)
	if errors.Is(err, unix.EPERM) && flags&unix.O_NOATIME != 0 { // it is somebody else's file
		t.noatimeDenied.Store(true)
		flags &^= unix.O_NOATIME
		f.fd, err = retryEINTR(open)
	}
	if err != nil && flags&unix.O_DIRECT != 0 { // a refusal of direct I/O is no damage
		flags &^= unix.O_DIRECT
		f.fd, err = retryEINTR(open)
	}
	if err != nil {
		if isOutOfResources(err) {
			return "", fmt.Errorf("open file %s: %w", f.path(), err)
		}
		return describeOpenError(f.dir.fd, f.name, unix.S_IFREG, err), nil
	}
	if f.stat, err = files.UncachedStat(f.fd, flags); err != nil {
		problem = describeUnreadable(err)
	} else if f.stat.Type != unix.S_IFREG {
		problem = typeMismatch(f.stat.Type, unix.S_IFREG)
	} else if f.stat.Size != t.spec.Length {
		problem = fmt.Sprintf("length %d, want %d", f.stat.Size, t.spec.Length)
		if t.options.Snapshot && f.stat.Size < t.spec.Length {
			t.progress.addUnwrittenFile()
		}
	}
	if problem != "" {
		unix.Close(f.fd)
	}
	return problem, nil
}

// releaseFile drops a reference. The last one closes the file and records its result. finished says whether the caller
// did all of its work on the file.
func (t *tree) releaseFile(f *file, finished bool) error {
	if !finished {
		f.mu.Lock()
		f.incomplete = true
		f.mu.Unlock()
	}
	if f.refs.Add(-1) > 0 {
		return nil
	}
	found := f.evidence()
	var err error
	if t.cmd == CmdGenerate && !f.incomplete && t.spec.Length >= minFsyncBytes {
		_, err = retryEINTR(func() (int, error) { return 0, unix.Fsync(f.fd) })
	}
	closeErr := unix.Close(f.fd)
	if err = cmp.Or(err, closeErr); err != nil && t.cmd == CmdGenerate {
		return fmt.Errorf("sync file %s: %w", f.path(), err)
	}
	if f.incomplete {
		return nil
	}
	unread := t.spec.Length - f.bytesDone.Load()
	if problem := f.describeDamage(); problem != "" {
		t.progress.addBadFile(f.path(), problem, found, unread)
		if f.fileProblem == "" && f.unwrittenBlocks.Load() == f.badBlocks {
			t.progress.addUnwrittenFile()
		}
		if f.otherPassBlocks == t.spec.blockCount() {
			t.progress.update(func(r *Result) {
				r.OtherPassFiles = r.OtherPassFiles + 1
				r.OtherPasses = r.OtherPasses.Union(f.otherPasses)
			})
		}
	} else {
		t.progress.addGoodFile(t.cmd)
	}
	return nil
}

// recordBadBlock counts a bad block. It keeps the details of the lowest one, and calls found only for that.
func (f *file) recordBadBlock(n int64, what string, found func() string) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.badBlocks++; f.badBlocks == 1 || n < f.firstBad {
		f.firstBad, f.blockProblem, f.found = n, what, found()
	}
}

func (f *file) recordOtherPass(pass int32) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.otherPassBlocks = f.otherPassBlocks + 1
	f.otherPasses = f.otherPasses.With(pass)
}

// evidence describes what the first bad block contains, and when the file was last written. It returns "" if no block
// is bad.
func (f *file) evidence() string {
	var st unix.Stat_t
	if f.badBlocks == 0 || unix.Fstat(f.fd, &st) != nil {
		return ""
	}
	when := describeModTime(time.Unix(st.Mtim.Unix()), time.Now())
	if f.found == "" {
		return when
	}
	return f.found + "; " + when
}

// recordProblem records what is wrong with the file as a whole.
func (f *file) recordProblem(what string) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.fileProblem = what
}

// describeDamage summarizes what is wrong with the file. It returns "" if the file is intact.
func (f *file) describeDamage() string {
	switch {
	case f.fileProblem != "":
		return f.fileProblem
	case f.badBlocks > 1:
		return fmt.Sprintf("%s, and %d more blocks", f.blockProblem, f.badBlocks-1)
	}
	return f.blockProblem
}

// writeAt writes all of p. A full disk first causes a short write, and returns its error only on the next call.
func writeAt(fd int, p []byte, offset int64) error {
	for len(p) > 0 {
		n, err := retryEINTR(func() (int, error) { return unix.Pwrite(fd, p, offset) })
		if err != nil {
			return err
		}
		if n == 0 {
			return io.ErrShortWrite
		}
		p = p[n:]
		offset = offset + int64(n)
	}
	return nil
}
