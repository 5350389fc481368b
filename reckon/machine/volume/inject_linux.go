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

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/lib/flushtime"
)

// losesFlushes reports whether a power cut may lose flushed data under the fault.
func losesFlushes(f *deviceFlaw) bool { return f.Kind == reckon.DiskLying }

// isStall reports whether the fault blocks all requests.
func isStall(f *deviceFlaw) bool { return f.Kind == reckon.DiskStalled }

// Inject injects the disk fault, which lasts until end is called. If the disk must be remounted, Inject or end calls
// stop to end the process that uses it, and the caller restarts that process afterwards. Inject and end both return an
// observation that is independent of the mechanism that injects the fault.
func (v *Volume) Inject(
	t reckon.DiskFault, stop func() error,
) (end func() (seen string, err error), seen string, err error) {
	if v == nil || (v.server == nil && t.Needs() == reckon.DiskBlock) {
		return nil, "", fmt.Errorf("%v: its disk does not support this fault (--disk %s)", t, t.Needs())
	}
	v.mu.Lock()
	defer v.mu.Unlock()
	if !v.on {
		return nil, "", fmt.Errorf("%v: its power is off", t)
	}
	if t.Kind == reckon.DiskFull {
		return v.fill()
	}
	f := &deviceFlaw{DiskFault: t}
	c := &faultCheck{v: v, flaw: f}
	if t.AtRest() {
		if err := c.chooseByte(); err != nil {
			return nil, "", err
		}
		if err := errors.Join(stop(), v.unmount()); err != nil {
			return nil, "", err
		}
	}
	if isMeasured(f) {
		if err := v.awaitUnstalled(); err != nil {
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
	err = v.configure(func() { v.flaws = append(v.flaws, f) })
	if err == nil && !v.on {
		err = v.mount()
	}
	if err == nil {
		seen, err = c.observeFault()
	}
	end = func() (string, error) { return v.heal(c, stop) }
	if err != nil {
		return nil, "", errors.Join(err, v.removeFault(f))
	}
	return end, seen, nil
}

// removeFault takes the fault off the block device.
func (v *Volume) removeFault(f *deviceFlaw) error {
	return v.configure(func() { v.flaws = slices.DeleteFunc(v.flaws, func(x *deviceFlaw) bool { return x == f }) })
}

// heal ends the fault, and remounts the file system if the fault may have left state in it.
func (v *Volume) heal(c *faultCheck, stop func() error) (seen string, err error) {
	if isStall(c.flaw) { // whoever holds mu may be waiting for the disk
		if err := v.removeFault(c.flaw); err != nil {
			return "", err
		}
	}
	v.mu.Lock()
	defer v.mu.Unlock()
	if err := v.removeFault(c.flaw); err != nil {
		return "", err
	}
	if !v.on {
		return "its power is off", nil
	}
	remount := c.flaw.AtRest()
	if c.flaw.Kind == reckon.DiskFailing {
		remount = v.flushed.commitJournal() != nil // ext4 has aborted its journal
	}
	if remount {
		if err := errors.Join(stop(), v.unmount(), v.mount()); err != nil {
			return "", err
		}
	}
	return c.observeHeal()
}

// A faultCheck observes a fault from outside the block device.
type faultCheck struct {
	v           *Volume
	flaw        *deviceFlaw
	damagedFile string     // the file that a bad sector or bit rot damages
	offset      int64      // the offset of the damaged byte in that file
	original    byte       // that byte's value before the damage
	hung        chan error // receives the result of a stalled or slow flush
	hungFile    *os.File   // the file of that flush
}

const (
	hangWait  = 250 * time.Millisecond // the longest wait for a flush that must not return
	checkTime = 5 * time.Second        // the time limit of an observation
	failTries = 1000                   // attempts to observe an intermittent failure
)

// observeFault returns evidence that the fault is in effect, or an error if there is none.
func (c *faultCheck) observeFault() (seen string, err error) {
	switch c.flaw.Kind {
	case reckon.DiskSlow:
		if isMeasured(c.flaw) {
			return c.observeMeasuredDelay()
		}
		return c.observeHungFlush(min(hangWait, c.flaw.Delay))
	case reckon.DiskStalled:
		return c.observeHungFlush(hangWait)
	case reckon.DiskFailing:
		for range failTries {
			if err := c.tryRequest(); err != nil {
				return fmt.Sprintf("a request fails (%v)", bareErrno(err)), nil
			}
		}
		return "", fmt.Errorf("none of %d requests fails", failTries)
	case reckon.DiskLying:
		return c.observeIgnoredFlush()
	case reckon.DiskTearing:
		return "nothing to be seen before the power is cut", nil
	}
	return c.observeDamage()
}

// observeHungFlush starts a flush, and returns an error if it completes within wait. Otherwise the flush stays in
// progress, because it may take long.
func (c *faultCheck) observeHungFlush(wait time.Duration) (seen string, err error) {
	w := &c.v.flushed
	hung := make(chan error, 1)
	c.hung = hung
	c.hungFile = w.file
	go func() { hung <- w.flush() }()
	select {
	case err := <-hung:
		return "", errors.Join(fmt.Errorf("a flush returns within %v", wait), err)
	case <-time.After(wait):
		return fmt.Sprintf("a flush has not returned after %v", wait), nil
	}
}

// observeMeasuredDelay flushes until a flush takes as long as the median of the measured times. On average, half of
// them do.
func (c *faultCheck) observeMeasuredDelay() (seen string, err error) {
	const tries = 30 // all fail by chance once in a billion times
	times, err := flushtime.Parse(c.flaw.Times)
	if err != nil {
		return "", err
	}
	for range tries {
		if seen, err = c.observeHungFlush(min(hangWait, times.Quantile(0.5).Truncate(time.Microsecond))); err == nil {
			break
		}
	}
	return seen, err
}

// tryRequest makes a request of the kind that the fault fails.
func (c *faultCheck) tryRequest() error {
	if c.flaw.On != reckon.DiskReads {
		return c.v.flushed.flush()
	}
	f, err := os.OpenFile(filepath.Join(c.v.At, flushedFile), os.O_RDONLY|unix.O_DIRECT, 0)
	if err != nil {
		return err
	}
	defer f.Close()
	_, err = f.ReadAt(alignedBlock(), 0)
	if errors.Is(err, unix.EIO) {
		return err
	}
	return nil
}

// alignedBlock returns a block of memory that is aligned for direct I/O.
func alignedBlock() []byte {
	b := make([]byte, 2*block)
	skip := block - int(uintptr(unsafe.Pointer(&b[0]))%block)
	return b[skip : skip+block]
}

// observeIgnoredFlush flushes a number, and checks that it is missing from the medium beneath the block device.
func (c *faultCheck) observeIgnoredFlush() (seen string, err error) {
	if err := c.v.flushed.flush(); err != nil {
		return "", err
	}
	has, err := c.numberOnMedium()
	if err == nil && has >= c.v.flushed.last {
		err = errors.New("what is flushed is on the medium")
	}
	return "what was flushed is not on the medium", err
}

// numberOnMedium reads the witness's number from the medium.
func (c *faultCheck) numberOnMedium() (uint64, error) {
	at, err := diskOffset(c.v.flushed.file, 0)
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

// chooseByte selects the byte to damage in the store's newest log file: the first non-zero one from the fault's Byte on.
func (c *faultCheck) chooseByte() error {
	var newest time.Time
	err := filepath.WalkDir(c.v.Dir(), func(path string, e fs.DirEntry, err error) error {
		if err != nil || !e.Type().IsRegular() || !isLogFile(path[len(c.v.At):]) {
			return nil // it may have been removed
		}
		if info, err := e.Info(); err == nil && info.ModTime().After(newest) {
			newest = info.ModTime()
			c.damagedFile = path
		}
		return nil
	})
	if err != nil || c.damagedFile == "" {
		return errors.Join(errNoLog, err)
	}
	f, err := os.Open(c.damagedFile)
	if err != nil {
		return err
	}
	defer f.Close()
	b := make([]byte, 16*block)
	n, err := f.ReadAt(b, int64(c.flaw.Byte))
	next := slices.IndexFunc(b[:n], func(x byte) bool { return x != 0 })
	if next < 0 {
		return errors.Join(fmt.Errorf("%s has nothing from byte %d on", c.damagedFile, c.flaw.Byte), err)
	}
	c.offset = int64(c.flaw.Byte + next)
	c.original = b[next]
	c.flaw.Bit = 1
	c.flaw.At, err = diskOffset(f, c.offset)
	return err
}

var errNoLog = errors.New("the store has no log (a file in wal, or log-*) on its disk")

// isLogFile reports whether the file belongs to a store's log. etcd's log files are in a directory named wal, and
// gossip's are named log-NUMBER.
func isLogFile(path string) bool {
	named := strings.Contains(path, "wal") || strings.HasPrefix(filepath.Base(path), "log-")
	return named && !strings.HasSuffix(path, ".tmp")
}

// diskOffset translates an offset in the file to an offset on its disk.
func diskOffset(f *os.File, at int64) (int64, error) {
	number := int32(at / block)
	const fibmap = 1 // FIBMAP of linux/fs.h
	if _, _, errno := unix.Syscall(unix.SYS_IOCTL, f.Fd(), fibmap, uintptr(unsafe.Pointer(&number))); errno != 0 {
		return 0, fmt.Errorf("find %s on its disk: %w", f.Name(), errno)
	}
	if number == 0 {
		return 0, fmt.Errorf("find %s on its disk: it is not there", f.Name())
	}
	return int64(uint32(number))*block + at%block, nil
}

// readByte reads the byte that chooseByte selected.
func (c *faultCheck) readByte() (byte, error) {
	f, err := os.Open(c.damagedFile)
	if err != nil {
		return 0, err
	}
	defer f.Close()
	var b [1]byte
	_, err = f.ReadAt(b[:], c.offset)
	return b[0], err
}

func (c *faultCheck) observeDamage() (seen string, err error) {
	is, err := c.readByte()
	switch {
	case c.flaw.Kind == reckon.DiskBadSector && errors.Is(err, unix.EIO):
		return fmt.Sprintf("%s cannot be read (%v)", filepath.Base(c.damagedFile), unix.EIO), nil
	case c.flaw.Kind == reckon.DiskRot && err == nil && is != c.original:
		return fmt.Sprintf("byte %d of %s is %#02x and was %#02x",
			c.offset, filepath.Base(c.damagedFile), is, c.original), nil
	}
	return "", errors.Join(fmt.Errorf("byte %d of %s is as it was", c.offset, c.damagedFile), err)
}

// observeHeal returns evidence that the fault has ended.
func (c *faultCheck) observeHeal() (seen string, err error) {
	w := &c.v.flushed
	if k := c.flaw.Kind; (k == reckon.DiskSlow || k == reckon.DiskStalled || k == reckon.DiskTearing) && c.v.hasFault(isStall) {
		return "another fault stalls the disk, so the end of this one could not be observed", nil
	}
	switch c.flaw.Kind {
	case reckon.DiskSlow:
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
	case reckon.DiskStalled:
		if w.file != c.hungFile { // the disk was remounted, which ended that flush
			break
		}
		select {
		case err := <-c.hung:
			return "the flush that hung has returned", err
		case <-time.After(checkTime):
			return "", fmt.Errorf("the flush that hung has not returned after %v", checkTime)
		}
	case reckon.DiskLying:
		if err := w.flush(); err != nil {
			return "", err
		}
		has, err := c.numberOnMedium()
		if err == nil && has < w.last {
			err = errors.New("what is flushed is not on the medium")
		}
		return "what was flushed is on the medium", err
	case reckon.DiskBadSector, reckon.DiskRot:
		is, err := c.readByte()
		if err == nil && is != c.original {
			return fmt.Sprintf("the disk is well, but the store has changed byte %d of %s meanwhile, "+
				"or written it back as it read it", c.offset, filepath.Base(c.damagedFile)), nil
		}
		return filepath.Base(c.damagedFile) + " is as it was", err
	}
	return "a flush succeeds", w.flush()
}
