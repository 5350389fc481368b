package disk

import (
	"bytes"
	"errors"
	"fmt"
	"slices"
	"time"

	"golang.org/x/sys/unix"

	"github.com/reckon-bench/reckon/reckon/machine/files"
	"github.com/reckon-bench/reckon/workloads/data/damage"
	"github.com/reckon-bench/reckon/workloads/data/stream"
	"github.com/reckon-bench/reckon/workloads/data/tree"
)

func unixTime(t unix.Timespec) time.Time { return time.Unix(t.Sec, t.Nsec).UTC() }

// A comparer holds one worker's buffers and tracer for comparing file contents.
type comparer struct {
	tracer    *damage.Tracer
	file      files.UncachedReader
	got, want []byte
	wrong     damage.Extents
}

func newComparer(t *damage.Tracer) *comparer {
	return &comparer{tracer: t, got: make([]byte, bufferSize), want: make([]byte, bufferSize)}
}

// checkFile verifies a regular file. It returns the damage and the number of bytes compared.
func (c *checker) checkFile(
	r *comparer, in *sharedDir, e tree.Entry, path string, st *unix.Stat_t,
) (found []damage.Damage, compared int64) {
	found, primary := c.checkHardLinks(e, path, st)
	if len(found) == 0 && !primary {
		return nil, 0 // the file is verified through another of its names
	}
	fail := func(what string, err error) ([]damage.Damage, int64) {
		return append(found, damage.Damage{
			Path: path, Kind: damage.Failed, What: fmt.Sprintf("%s: %v", what, err),
		}), compared
	}
	const openFlags = unix.O_RDONLY | unix.O_NOFOLLOW | unix.O_CLOEXEC | unix.O_NONBLOCK
	fd, err := unix.Openat(in.fd, e.Name, openFlags|unix.O_NOATIME, 0)
	if errors.Is(err, unix.EPERM) { // only the owner may use O_NOATIME
		fd, err = unix.Openat(in.fd, e.Name, openFlags, 0)
	}
	if err != nil {
		return fail("open", err)
	}
	defer unix.Close(fd)
	v, err := c.view.File(e)
	if err != nil {
		return fail("make", err)
	}
	if st.Size != v.Size() {
		problem := "truncated"
		if st.Size > v.Size() {
			problem = "too long"
		}
		found = append(found, damage.Damage{
			Path: path, Kind: damage.Size,
			What: fmt.Sprintf("%s: has %d bytes, want %d", problem, st.Size, v.Size()),
		})
	}
	r.file.Cached = c.opts.Cached
	r.file.Reset(fd, st.Size)
	if compared, err = r.compare(v, min(st.Size, v.Size())); err != nil {
		return fail("read", err)
	}
	c.opts.Progress.bytes.Add(v.Size())
	f := damage.File{Path: path, Entry: e, Generation: c.view.Generation(), Want: v, Compared: min(st.Size, v.Size())}
	for _, x := range r.wrong {
		d, err := f.Explain(r.tracer, &r.file, x)
		if err != nil {
			return fail("read", err)
		}
		found = append(found, d...)
	}
	if !c.opts.NoHoles {
		found = append(found, c.holes.verify(fd, path, st, v, r.wrong)...)
	}
	a := c.view.Attributes(e)
	if !c.opts.NoXattrs {
		found = append(found, c.checkXattrs(fd, path, a.Xattrs)...)
	}
	return append(found, c.checkAttributes(path, st, a, false)...), compared
}

// compare reads the first n bytes of c.file, and records in c.wrong where they differ from v.
func (c *comparer) compare(v *stream.View, n int64) (done int64, err error) {
	c.wrong = c.wrong[:0]
	for done < n {
		size := min(n-done, int64(len(c.want)))
		got := c.got[:size]
		want := c.want[:size]
		if _, err := c.file.ReadAt(got, done); err != nil {
			return done, err
		}
		if _, err := v.ReadAt(want, done); err != nil {
			return done, err
		}
		if !bytes.Equal(got, want) {
			c.wrong.Compare(got, want, done)
		}
		done += size
	}
	return done, nil
}

// reportCachedReads notes in the report if files could not be read from their device.
func (c *checker) reportCachedReads() {
	for _, r := range c.comparers {
		note := "contents on the device (" + r.file.Limitation + ")"
		if r.file.Limitation != "" && !slices.Contains(c.report.Skipped, note) {
			c.report.Skipped = append(c.report.Skipped, note)
		}
	}
}
