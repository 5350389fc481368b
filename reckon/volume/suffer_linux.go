package volume

import (
	"encoding/binary"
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

	"github.com/reckon-bench/reckon/internal/flushtime"
	"github.com/reckon-bench/reckon/reckon/blockdev"
	"github.com/reckon-bench/reckon/reckon/disk"
)

// loses reports whether the flaw may have a power cut lose what was flushed.
func loses(f *blockdev.Flaw) bool { return f.Kind == disk.Lying }

// stalls reports whether nothing is answered.
func stalls(f *blockdev.Flaw) bool { return f.Kind == disk.Stalled }

// Suffer has the disk suffer the trouble until end is called. stop ends the process that uses the disk; it
// is called where the disk must be mounted anew, and the process started again afterwards. Both return what
// was observed by other means than those that have the disk suffer.
func (v *Volume) Suffer(t disk.Trouble, stop func() error) (end func() (seen string, err error), seen string, err error) {
	if v == nil || v.server == nil && t.Needs() == disk.Block {
		return nil, "", fmt.Errorf("%v: it has no disk that can suffer that (--disk %s)", t, t.Needs())
	}
	v.mu.Lock()
	defer v.mu.Unlock()
	if !v.on {
		return nil, "", fmt.Errorf("%v: its power is off", t)
	}
	if t.Kind == disk.Full {
		return v.fill()
	}
	f := &blockdev.Flaw{Trouble: t}
	c := &check{v: v, flaw: f}
	if t.AtRest() {
		if err := c.aim(); err != nil {
			return nil, "", err
		}
		if err := errors.Join(stop(), v.unmount()); err != nil {
			return nil, "", err
		}
	}
	if isMeasured(f) {
		if err := v.responds(); err != nil {
			return nil, "", err
		}
		if err := v.flushed.flush(); err != nil { // so that its file has a block
			return nil, "", err
		}
		if err := v.locateLog(); err != nil {
			return nil, "", err
		}
		go v.followLog(f)
	}
	err = v.order(func() { v.flaws = append(v.flaws, f) })
	if err == nil && !v.on {
		err = v.mount()
	}
	if err == nil {
		seen, err = c.suffers()
	}
	end = func() (string, error) { return v.cure(c, stop) }
	if err != nil {
		return nil, "", errors.Join(err, v.mend(f))
	}
	return end, seen, nil
}

// mend has the disk be without the flaw.
func (v *Volume) mend(f *blockdev.Flaw) error {
	return v.order(func() { v.flaws = slices.DeleteFunc(v.flaws, func(x *blockdev.Flaw) bool { return x == f }) })
}

// cure ends the flaw, and mounts the file system anew where it may hold what came of it.
func (v *Volume) cure(c *check, stop func() error) (seen string, err error) {
	if stalls(c.flaw) { // whoever holds mu may be waiting for the disk
		if err := v.mend(c.flaw); err != nil {
			return "", err
		}
	}
	v.mu.Lock()
	defer v.mu.Unlock()
	if err := v.mend(c.flaw); err != nil {
		return "", err
	}
	if !v.on {
		return "its power is off", nil
	}
	anew := c.flaw.AtRest()
	if c.flaw.Kind == disk.Failing {
		anew = v.flushed.commitJournal() != nil // the file system gave up
	}
	if anew {
		if err := errors.Join(stop(), v.unmount(), v.mount()); err != nil {
			return "", err
		}
	}
	return c.cured()
}

// A check observes a flaw from outside of the block device.
type check struct {
	v    *Volume
	flaw *blockdev.Flaw
	file string     // that holds what is wrong at rest
	at   int64      // where in it
	was  byte       // what it held there
	hung chan error // a flush that does not return, or takes its time
	of   *os.File   // what that flushes
}

const (
	hangs     = 250 * time.Millisecond // for how long, at most, a flush is watched that must not return
	checkTime = 5 * time.Second        // bounds how long it takes to observe something
	failTries = 1000                   // how often a request is tried that fails now and then
)

// suffers returns what shows that the disk suffers, or an error where nothing does.
func (c *check) suffers() (seen string, err error) {
	switch c.flaw.Kind {
	case disk.Slow:
		if isMeasured(c.flaw) {
			return c.drawsTimes()
		}
		return c.flushHangs(min(hangs, c.flaw.Delay))
	case disk.Stalled:
		return c.flushHangs(hangs)
	case disk.Failing:
		for range failTries {
			if err := c.request(); err != nil {
				return fmt.Sprintf("a request fails (%v)", unwrapped(err)), nil
			}
		}
		return "", fmt.Errorf("none of %d requests fails", failTries)
	case disk.Lying:
		return c.lies()
	case disk.Tearing:
		return "nothing to be seen before the power is cut", nil
	}
	return c.atRest()
}

// flushHangs returns an error if a flush returns within the time. It is not waited for, as it may take long.
func (c *check) flushHangs(wait time.Duration) (seen string, err error) {
	w, hung := &c.v.flushed, make(chan error, 1)
	c.hung, c.of = hung, w.file
	go func() { hung <- w.flush() }()
	select {
	case err := <-hung:
		return "", errors.Join(fmt.Errorf("a flush returns within %v", wait), err)
	case <-time.After(wait):
		return fmt.Sprintf("a flush has not returned after %v", wait), nil
	}
}

// drawsTimes flushes until a flush takes as long as the median of the measured times. Every other one must.
func (c *check) drawsTimes() (seen string, err error) {
	const tries = 30 // all fail by chance once in a billion times
	times, err := flushtime.Parse(c.flaw.Times)
	if err != nil {
		return "", err
	}
	for range tries {
		if seen, err = c.flushHangs(min(hangs, times.Quantile(0.5).Truncate(time.Microsecond))); err == nil {
			break
		}
	}
	return seen, err
}

// request makes one of the kind that fails.
func (c *check) request() error {
	if c.flaw.On != disk.Reads {
		return c.v.flushed.flush()
	}
	f, err := os.OpenFile(filepath.Join(c.v.At, flushedFile), os.O_RDONLY|unix.O_DIRECT, 0)
	if err != nil {
		return err
	}
	defer f.Close()
	_, err = f.ReadAt(aligned(), 0)
	if errors.Is(err, unix.EIO) {
		return err
	}
	return nil
}

// aligned returns a block of memory that the kernel can read into without a copy.
func aligned() []byte {
	b := make([]byte, 2*block)
	skip := block - int(uintptr(unsafe.Pointer(&b[0]))%block)
	return b[skip : skip+block]
}

// lies flushes a number, and looks for it on the medium, beneath the block device.
func (c *check) lies() (seen string, err error) {
	if err := c.v.flushed.flush(); err != nil {
		return "", err
	}
	has, err := c.onMedium()
	if err == nil && has >= c.v.flushed.last {
		err = errors.New("what is flushed is on the medium")
	}
	return "what was flushed is not on the medium", err
}

// onMedium returns the witness's number as it is on the medium.
func (c *check) onMedium() (uint64, error) {
	at, err := place(c.v.flushed.file, 0)
	if err != nil {
		return 0, err
	}
	image, err := os.Open(c.v.Image)
	if err != nil {
		return 0, err
	}
	defer image.Close()
	var b [8]byte
	_, err = image.ReadAt(b[:], at)
	return binary.BigEndian.Uint64(b[:]), err
}

// aim finds the store's log, and in it a byte that was written.
func (c *check) aim() error {
	var newest time.Time
	err := filepath.WalkDir(c.v.Dir(), func(path string, e fs.DirEntry, err error) error {
		if err != nil || !e.Type().IsRegular() || !ofLog(path[len(c.v.At):]) {
			return nil // it may have been removed
		}
		if info, err := e.Info(); err == nil && info.ModTime().After(newest) {
			newest, c.file = info.ModTime(), path
		}
		return nil
	})
	if err != nil || c.file == "" {
		return errors.Join(errNoLog, err)
	}
	f, err := os.Open(c.file)
	if err != nil {
		return err
	}
	defer f.Close()
	b := make([]byte, 16*block)
	n, err := f.ReadAt(b, int64(c.flaw.Byte))
	next := slices.IndexFunc(b[:n], func(x byte) bool { return x != 0 })
	if next < 0 {
		return errors.Join(fmt.Errorf("%s has nothing from byte %d on", c.file, c.flaw.Byte), err)
	}
	c.at = int64(c.flaw.Byte + next)
	c.was, c.flaw.Bit = b[next], 1
	c.flaw.At, err = place(f, c.at)
	return err
}

var errNoLog = errors.New("the store has no log (a file in wal, or log-*) on its disk")

// ofLog reports whether a file is one of a store's log: etcd's are in a directory wal, gossip's are
// called log-NUMBER.
func ofLog(path string) bool {
	return (strings.Contains(path, "wal") || strings.HasPrefix(filepath.Base(path), "log-")) && !strings.HasSuffix(path, ".tmp")
}

// place returns where on its disk a byte of the file is.
func place(f *os.File, at int64) (int64, error) {
	number := int32(at / block)
	const fibmap = 1 // FIBMAP of linux/fs.h
	if _, _, no := unix.Syscall(unix.SYS_IOCTL, f.Fd(), fibmap, uintptr(unsafe.Pointer(&number))); no != 0 {
		return 0, fmt.Errorf("find %s on its disk: %w", f.Name(), no)
	}
	if number == 0 {
		return 0, fmt.Errorf("find %s on its disk: it is not there", f.Name())
	}
	return int64(uint32(number))*block + at%block, nil
}

// byte reads the byte that is to be wrong.
func (c *check) byte() (byte, error) {
	f, err := os.Open(c.file)
	if err != nil {
		return 0, err
	}
	defer f.Close()
	var b [1]byte
	_, err = f.ReadAt(b[:], c.at)
	return b[0], err
}

func (c *check) atRest() (seen string, err error) {
	is, err := c.byte()
	switch {
	case c.flaw.Kind == disk.BadSector && errors.Is(err, unix.EIO):
		return fmt.Sprintf("%s cannot be read (%v)", filepath.Base(c.file), unix.EIO), nil
	case c.flaw.Kind == disk.Rot && err == nil && is != c.was:
		return fmt.Sprintf("byte %d of %s is %#02x and was %#02x", c.at, filepath.Base(c.file), is, c.was), nil
	}
	return "", errors.Join(fmt.Errorf("byte %d of %s is as it was", c.at, c.file), err)
}

// cured returns what shows that the disk does not suffer any more.
func (c *check) cured() (seen string, err error) {
	w := &c.v.flushed
	if k := c.flaw.Kind; (k == disk.Slow || k == disk.Stalled || k == disk.Tearing) && c.v.has(stalls) {
		return "another fault stalls the disk, so the end of this one could not be observed", nil
	}
	switch c.flaw.Kind {
	case disk.Slow:
		for deadline := time.Now().Add(checkTime); ; {
			begun := time.Now()
			err := w.flush()
			took := time.Since(begun)
			switch {
			case err != nil:
				return "", err
			case took < c.flaw.Delay || isMeasured(c.flaw) || time.Now().After(deadline):
				return fmt.Sprintf("a flush takes %v", took.Round(time.Millisecond)), nil
			}
		}
	case disk.Stalled:
		if w.file != c.of { // the disk has been mounted anew, which ended that flush
			break
		}
		select {
		case err := <-c.hung:
			return "the flush that hung has returned", err
		case <-time.After(checkTime):
			return "", fmt.Errorf("the flush that hung has not returned after %v", checkTime)
		}
	case disk.Lying:
		if err := w.flush(); err != nil {
			return "", err
		}
		has, err := c.onMedium()
		if err == nil && has < w.last {
			err = errors.New("what is flushed is not on the medium")
		}
		return "what was flushed is on the medium", err
	case disk.BadSector, disk.Rot:
		is, err := c.byte()
		if err == nil && is != c.was {
			return fmt.Sprintf("the disk is well, but the store has changed byte %d of %s meanwhile, or written it back as it read it", c.at, filepath.Base(c.file)), nil
		}
		return filepath.Base(c.file) + " is as it was", err
	}
	return "a flush succeeds", w.flush()
}

// fill fills the disk with a file of its own. The caller holds mu.
func (v *Volume) fill() (end func() (string, error), seen string, err error) {
	if err := v.responds(); err != nil {
		return nil, "", err
	}
	f, err := os.CreateTemp(v.At, ".filler-")
	if err != nil {
		return nil, "", err
	}
	defer f.Close()
	for at, step := int64(0), int64(Size); step >= block; {
		if err := unix.Fallocate(int(f.Fd()), 0, at, step); errors.Is(err, unix.ENOSPC) {
			step /= 2
		} else if err != nil {
			return nil, "", errors.Join(err, os.Remove(f.Name()))
		} else {
			at += step
		}
	}
	if err := f.Sync(); err != nil { // so that the disk stays full if its power is cut
		return nil, "", errors.Join(err, os.Remove(f.Name()))
	}
	full := v.writeSome()
	if !errors.Is(full, unix.ENOSPC) {
		return nil, "", errors.Join(errors.New("a file can still be written"), full, os.Remove(f.Name()))
	}
	return func() (string, error) {
		v.mu.Lock()
		defer v.mu.Unlock()
		if !v.on {
			v.useless = append(v.useless, f.Name())
			return "its power is off", nil
		}
		return "a file can be written", errors.Join(remove(f.Name()), v.writeSome())
	}, fmt.Sprintf("a file cannot be written (%v)", unix.ENOSPC), nil
}

// writeSome writes a new file of some blocks, and removes it.
func (v *Volume) writeSome() error {
	path := filepath.Join(v.At, ".probe")
	err := os.WriteFile(path, make([]byte, 16*block), 0o600)
	return errors.Join(err, os.Remove(path))
}
