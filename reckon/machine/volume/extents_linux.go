package volume

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"
	"unsafe"

	"golang.org/x/sys/unix"
)

// Measured fsync times are those of the store's log. The block device sees no files, so the volume tells it where the
// log is.

// isMeasured reports whether the flaw draws the times of fsyncs from measured ones.
func isMeasured(f *deviceFlaw) bool { return f.Times != "" }

// locateEvery is how often the log is located again. etcd allocates a segment long before it writes to it.
const locateEvery = 500 * time.Millisecond

// followLog locates the log again and again, for as long as the disk has the flaw.
func (v *Volume) followLog(flaw *deviceFlaw) {
	for {
		time.Sleep(locateEvery)
		v.mu.Lock()
		follow := v.hasFault(func(f *deviceFlaw) bool { return f == flaw })
		if follow && v.on && !v.hasFault(isStall) {
			_ = v.locateLog() // a disk that fails, or has lost its data, keeps the last extents until the next attempt
		}
		v.mu.Unlock()
		if !follow {
			return
		}
	}
}

// locateLog tells the block device where the log and the witness's file are. The caller holds mu.
func (v *Volume) locateLog() error {
	var all []deviceExtent
	files := 0
	err := filepath.WalkDir(v.Dir(), func(path string, e fs.DirEntry, err error) error {
		// etcd's next segment has the suffix until it is used.
		if err != nil || !e.Type().IsRegular() || !isLogFile(strings.TrimSuffix(path[len(v.At):], ".tmp")) {
			return nil
		}
		f, err := os.Open(path)
		if errors.Is(err, fs.ErrNotExist) {
			return nil
		} else if err != nil {
			return err
		}
		defer f.Close()
		found, err := extents(f)
		all = append(all, found...)
		files = files + 1
		return err
	})
	if err != nil || files == 0 {
		return errors.Join(errNoLog, err)
	}
	witness, err := extents(v.flushed.file)
	if err != nil {
		return err
	}
	if all = append(all, witness...); slices.Equal(all, v.log) {
		return nil // new orders would end the wait of a flush
	}
	return v.configure(func() { v.log = all })
}

// extents returns the file's ranges on its disk, including blocks that are allocated but not yet written.
func extents(f *os.File) (all []deviceExtent, err error) {
	const (
		fiemap  = 0xc020660b // FS_IOC_FIEMAP of linux/fs.h
		unknown = 2          // FIEMAP_EXTENT_UNKNOWN: not allocated yet
	)
	var request struct { // struct fiemap
		start, length           uint64
		flags, mapped, count, _ uint32
		extents                 [64]struct {
			logical, physical, length uint64
			_                         [2]uint64
			flags                     uint32
			_                         [3]uint32
		}
	}
	for {
		request.length = ^uint64(0) - request.start
		request.count = uint32(len(request.extents))
		if _, _, errno := unix.Syscall(unix.SYS_IOCTL, f.Fd(), fiemap, uintptr(unsafe.Pointer(&request))); errno != 0 {
			return nil, fmt.Errorf("find %s on its disk: %w", f.Name(), errno)
		}
		for _, e := range request.extents[:request.mapped] {
			request.start = e.logical + e.length
			// The border between the written and the unwritten part of a segment moves all the time.
			switch last := len(all) - 1; {
			case e.flags&unknown != 0:
			case last >= 0 && all[last].To == int64(e.physical):
				all[last].To += int64(e.length)
			default:
				all = append(all, deviceExtent{From: int64(e.physical), To: int64(e.physical + e.length)})
			}
		}
		if request.mapped < request.count {
			return all, nil
		}
	}
}
