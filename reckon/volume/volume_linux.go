// Package volume gives members of a cluster disks of their own: an ext4 file system in a file, on a
// loop device. Its power can be cut, so that the kernel loses what was not flushed, as it does when a
// machine loses its power. With a block device of reckon's own between the file and the kernel, it can
// suffer whatever package disk names.
//
// A volume is mounted in the mount namespace of the process that makes it. When the last process
// there ends, however it does, the kernel unmounts the file system and releases the loop device.
package volume

import (
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"syscall"
	"time"

	"golang.org/x/sys/unix"

	"github.com/reckon-bench/reckon/internal/directory"
	"github.com/reckon-bench/reckon/reckon/blockdev"
)

// Images is the name, among the data that a run keeps, of the directory of the disks that members have of
// their own.
const Images = "disks"

// Recording returns the file in that directory that has what the member wrote to its disk.
func Recording(images, member string) string { return filepath.Join(images, member+".requests") }

// Config says where a volume is.
type Config struct {
	Image string // the file that holds the disk's blocks; New makes it, sparse, where it is not there
	At    string // the directory on which the file system is mounted
	// Device is the directory in which a block device of reckon's own is served; "": there is none.
	Device string
	Record string          // the file in which the device records all requests; "": none
	Seed   uint64          // of what the device draws
	Log    io.Writer       // for what the device complains about
	Failed func(err error) // is called if the device ends by itself
}

// A Volume is a disk with a file system. It is safe for concurrent use. A nil Volume stands for a
// directory on the disk of the machine: it is always on, and nothing can be done to it.
type Volume struct {
	Config
	server *blockdev.Server // nil: there is no block device of reckon's own

	mu      sync.Mutex // is held while the disk is used, which may take as long as it stalls
	on      bool       // it is mounted
	lied    bool       // when its power was cut last, the disk may have lost what was flushed
	flushed witness
	useless []string // files to be removed once it is mounted

	ordering sync.Mutex // of the block device; nobody who holds it waits for the disk
	flaws    []*blockdev.Flaw
	log      []blockdev.Extent // where the store's log was found last; changed only while mu is held too
	off      bool              // the block device has no power
}

// unmounting is held while a volume is unmounted. No block device may start meanwhile, because it does so with a copy of all
// that is mounted.
var unmounting sync.RWMutex

// New makes a volume and mounts it.
func New(c Config) (*Volume, error) {
	v := &Volume{Config: c}
	if _, err := os.Stat(c.Image); err != nil {
		if err := Format(c.Image); err != nil {
			return nil, fmt.Errorf("make a disk: %w", err)
		}
	}
	if c.Device != "" {
		unmounting.RLock()
		server, err := blockdev.Start(c.Image, c.Device, c.Seed, c.Log)
		unmounting.RUnlock()
		if err != nil {
			return nil, fmt.Errorf("serve a disk: %w", err)
		}
		v.server = server
		if c.Failed != nil {
			go v.watch()
		}
		if c.Record != "" {
			if err := v.server.Order(blockdev.Orders{Record: &c.Record}); err != nil {
				return nil, errors.Join(fmt.Errorf("record a disk: %w", err), v.Close())
			}
		}
	}
	_, err := v.On()
	if err == nil {
		err = os.MkdirAll(v.Dir(), 0o755)
	}
	if err == nil { // a member need not flush anything, and the power may be cut before the kernel does
		err = directory.Sync(v.At)
	}
	if err != nil {
		return nil, errors.Join(fmt.Errorf("make a disk: %w", err), v.Close())
	}
	return v, nil
}

// watch reports a block device that ends by itself.
func (v *Volume) watch() {
	if err := v.server.Err(); err != nil {
		v.Failed(fmt.Errorf("%s: %w", v.Image, err))
	}
}

// Dir returns the directory for the member's data.
func (v *Volume) Dir() string { return filepath.Join(v.At, "data") }

// backing returns the file of which the kernel makes a loop device.
func (v *Volume) backing() string {
	if v.server != nil {
		return blockdev.File(v.Device)
	}
	return v.Image
}

// order changes what the block device is to do, and returns when it does that.
func (v *Volume) order(change func()) error {
	v.ordering.Lock()
	defer v.ordering.Unlock()
	change()
	if v.server == nil {
		return nil
	}
	o := blockdev.Orders{Off: v.off, Log: v.log}
	for _, f := range v.flaws {
		o.Troubles = append(o.Troubles, *f)
	}
	return v.server.Order(o)
}

// power gives the block device power, or takes it.
func (v *Volume) power(on bool) error { return v.order(func() { v.off = !on }) }

// has reports whether the disk has such a flaw.
func (v *Volume) has(such func(*blockdev.Flaw) bool) bool {
	v.ordering.Lock()
	defer v.ordering.Unlock()
	return slices.ContainsFunc(v.flaws, such)
}

// responds waits for the end of what stalls the disk. That may depend on the caller, so the wait is bounded.
func (v *Volume) responds() error {
	for deadline := time.Now().Add(checkTime); v.has(stalls); time.Sleep(time.Millisecond) {
		if time.Now().After(deadline) {
			return fmt.Errorf("its disk is stalled, and has not responded for %v", checkTime)
		}
	}
	return nil
}

// On mounts the file system where the power is off, and returns what was observed: what had been
// flushed before the power cut must be there, and what had not must be gone.
func (v *Volume) On() (seen string, err error) {
	if v == nil {
		return "", nil
	}
	v.mu.Lock()
	defer v.mu.Unlock()
	if v.on {
		return "", nil
	}
	if err := v.responds(); err != nil {
		return "", err
	}
	begun := time.Now()
	if err := v.mount(); err != nil {
		return "", err
	}
	took := time.Since(begun)
	seen, err = v.flushed.compare(v.At, v.lied)
	if err != nil {
		return "", err
	}
	return fmt.Sprintf(", and its disk is mounted again after %v, %s", took.Round(time.Millisecond), seen), nil
}

// mount mounts the file system.
func (v *Volume) mount() error {
	if err := v.power(true); err != nil {
		return err
	}
	if err := mount(v.backing(), v.At); err != nil {
		return fmt.Errorf("mount %s: %w", v.Image, err)
	}
	v.on = true
	for _, path := range v.useless {
		if err := remove(path); err != nil {
			return err
		}
	}
	v.useless = nil
	return v.flushed.open(v.At)
}

// Cut cuts the power of the disk and of the process that uses it. stop has the process stand still, so
// that it does nothing more once its disk fails: the kernel may tell it then that a flush succeeded which
// was under way and did not. kill ends it. Both are nil where no process runs. Cut returns what was
// observed.
func (v *Volume) Cut(stop, kill func() error) (seen string, err error) {
	if v == nil {
		return "", errors.New("cut the power: it has no disk of its own (--disk fs)")
	}
	if stop == nil {
		nothing := func() error { return nil }
		stop, kill = nothing, nothing
	}
	v.mu.Lock()
	defer v.mu.Unlock()
	if !v.on {
		return ", and its power was off already", kill()
	}
	root, err := os.Open(v.At)
	if err != nil {
		return "", err
	}
	defer root.Close()
	v.lied = v.has(loses)
	if !v.has(stalls) { // where a write would not return
		if err := v.flushed.leave(v.At); err != nil {
			return "", err
		}
	}
	if err := errors.Join(stop(), v.power(false), shutDown(root), kill()); err != nil {
		return "", fmt.Errorf("cut the power: %w", err)
	}
	failed := v.flushed.flush()
	if failed == nil {
		return "", errors.New("cut the power: its disk can still be written")
	}
	root.Close()
	return fmt.Sprintf(", and a write to its disk fails (%v)", unwrapped(failed)), v.unmount()
}

// unwrapped returns the system's own error, without the name of the file.
func unwrapped(err error) error {
	var no syscall.Errno
	if errors.As(err, &no) {
		return no
	}
	return err
}

// Close unmounts the file system, and ends the block device. The image stays.
func (v *Volume) Close() error {
	if v == nil {
		return nil
	}
	v.mu.Lock()
	defer v.mu.Unlock()
	var err error
	if v.on {
		err = errors.Join(v.order(v.well), v.unmount())
	}
	if v.server != nil {
		v.server.Stop()
	}
	return err
}

// Release ends all that keeps a process from using its disk, or from ending.
func (v *Volume) Release() {
	if v == nil || v.server == nil {
		return
	}
	_ = v.order(v.well) // where that fails, the device has ended, which releases them as well
}

// well has the disk have power, and no flaw. It is for order.
func (v *Volume) well() { v.flaws, v.off = nil, false }

// unmountTime bounds how long a process that has ended may still have files open.
const unmountTime = 10 * time.Second

func (v *Volume) unmount() error {
	v.flushed.close()
	unmounting.Lock()
	defer unmounting.Unlock()
	for deadline := time.Now().Add(unmountTime); ; time.Sleep(time.Millisecond) {
		err := unix.Unmount(v.At, 0)
		switch {
		case err == nil:
			v.on = false
			return nil
		case !errors.Is(err, unix.EBUSY) || time.Now().After(deadline):
			return fmt.Errorf("unmount %s: %w", v.At, err)
		}
	}
}
