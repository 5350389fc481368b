// Package volume gives each node of a cluster its own disk: an ext4 file system in a file, on a loop device. Cutting
// its power makes the kernel lose unflushed data, as on a real machine. With reckon's block device between the file and
// the kernel, it supports every reckon.DiskFaultKind.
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

	"github.com/reckon-bench/reckon/reckon/machine/files"
)

// Images is the directory, within a run's data, that holds the nodes' disk images.
const Images = "disks"

// Recording returns the path of the file that records the node's disk writes, in the directory images.
func Recording(images, member string) string { return filepath.Join(images, member+".requests") }

// Config says where a volume is.
type Config struct {
	Image string // the disk image; New creates it as a sparse file if it does not exist
	At    string // the directory on which the file system is mounted
	// Device is the directory in which reckon's block device is served; "" for no block device.
	Device string
	Record string          // the file in which the device records all requests; "": none
	Seed   uint64          // seeds the device's random choices
	Log    io.Writer       // receives the device's error output
	Failed func(err error) // called if the device exits unexpectedly
	// Syncfs says that the disk's user syncs the whole file system. That would also save the unflushed file whose loss
	// confirms a power cut, so only a failing write confirms it.
	Syncfs bool
}

// A Volume is a disk with a file system. It is safe for concurrent use. A nil Volume stands for a directory on the
// machine's disk: it is always on, and supports no faults.
type Volume struct {
	Config
	server *deviceServer // nil without a block device

	mu           sync.Mutex // held while the disk is used, which blocks during a stall
	on           bool       // it is mounted
	lied         bool       // the last power cut may have lost flushed data
	flushed      witness
	fillers      []string // the files that keep the disk full
	staleFillers []string // files to be removed once it is mounted

	ordering sync.Mutex // serialises orders to the block device; never held while waiting for the disk
	flaws    []*deviceFlaw
	log      []deviceExtent // where the store's log was found last; changed only while mu is held too
	off      bool           // the block device has no power
}

// unmounting is held while a volume is being unmounted. No block device may start meanwhile, because its process starts
// with a copy of all mounts.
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
		server, err := startDevice(c.Image, c.Device, c.Seed, c.Log)
		unmounting.RUnlock()
		if err != nil {
			return nil, fmt.Errorf("serve a disk: %w", err)
		}
		v.server = server
		if c.Failed != nil {
			go v.watchServer()
		}
		if c.Record != "" {
			if err := v.server.Order(deviceOrders{Record: &c.Record}); err != nil {
				return nil, errors.Join(fmt.Errorf("record a disk: %w", err), v.Close())
			}
		}
	}
	_, err := v.On()
	if err == nil {
		err = os.MkdirAll(v.Dir(), 0o755)
	}
	if err == nil { // a member need not flush anything, and the power may be cut before the kernel does
		err = files.Sync(v.At)
	}
	if err != nil {
		return nil, errors.Join(fmt.Errorf("make a disk: %w", err), v.Close())
	}
	return v, nil
}

// watchServer calls v.Failed if the block device exits unexpectedly.
func (v *Volume) watchServer() {
	if err := v.server.Err(); err != nil {
		v.Failed(fmt.Errorf("%s: %w", v.Image, err))
	}
}

// Dir returns the directory for the member's data.
func (v *Volume) Dir() string { return filepath.Join(v.At, "data") }

// backingFile returns the file behind the loop device.
func (v *Volume) backingFile() string {
	if v.server != nil {
		return DeviceFile(v.Device)
	}
	return v.Image
}

// configure calls change with the ordering lock held, sends the resulting state to the block device, and returns once
// it is in effect.
func (v *Volume) configure(change func()) error {
	v.ordering.Lock()
	defer v.ordering.Unlock()
	change()
	if v.server == nil {
		return nil
	}
	o := deviceOrders{Off: v.off, Log: v.log}
	for _, f := range v.flaws {
		o.Flaws = append(o.Flaws, *f)
	}
	return v.server.Order(o)
}

// setPower switches the block device on or off.
func (v *Volume) setPower(on bool) error { return v.configure(func() { v.off = !on }) }

// hasFault reports whether any of the disk's faults matches.
func (v *Volume) hasFault(match func(*deviceFlaw) bool) bool {
	v.ordering.Lock()
	defer v.ordering.Unlock()
	return slices.ContainsFunc(v.flaws, match)
}

// awaitUnstalled waits until no fault stalls the disk. The end of a stall may depend on the caller, so the wait is
// bounded.
func (v *Volume) awaitUnstalled() error {
	for deadline := time.Now().Add(checkTime); v.hasFault(isStall); time.Sleep(time.Millisecond) {
		if time.Now().After(deadline) {
			return fmt.Errorf("its disk is stalled, and has not responded for %v", checkTime)
		}
	}
	return nil
}

// On mounts the file system if the power is off, and returns what it observed. Data that was flushed before the power
// cut must be there, and unflushed data must be gone. If the disk is stalled, On waits for up to five seconds. It then
// returns an error, which makes the run inconclusive.
func (v *Volume) On() (seen string, err error) {
	if v == nil {
		return "", nil
	}
	v.mu.Lock()
	defer v.mu.Unlock()
	if v.on {
		return "", nil
	}
	if err := v.awaitUnstalled(); err != nil {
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

// mount switches the block device on and mounts the file system.
func (v *Volume) mount() error {
	if err := v.setPower(true); err != nil {
		return err
	}
	if err := mount(v.backingFile(), v.At); err != nil {
		return fmt.Errorf("mount %s: %w", v.Image, err)
	}
	v.on = true
	if err := v.restoreFillers(); err != nil {
		return err
	}
	return v.flushed.open(v.At)
}

// Cut cuts the power of the disk and of the process that uses it, and returns what it observed. stop freezes the
// process first, so that it does nothing once its disk fails: the kernel may then report success for a flush that was
// in progress and did not complete. kill ends the process. Both are nil if no process is running.
func (v *Volume) Cut(stop, kill func() error) (seen string, err error) {
	if v == nil {
		return "", errors.New("cut the power: it has no disk of its own (--disk fs)")
	}
	if stop == nil {
		nothing := func() error { return nil }
		stop = nothing
		kill = nothing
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
	v.lied = v.hasFault(losesFlushes)
	if !v.Syncfs && !v.hasFault(isStall) { // a write to a stalled disk would block
		if err := v.flushed.writeUnflushed(v.At); err != nil {
			return "", err
		}
	}
	if err := errors.Join(stop(), v.setPower(false), shutDown(root), kill()); err != nil {
		return "", fmt.Errorf("cut the power: %w", err)
	}
	failed := v.flushed.flush()
	if failed == nil {
		return "", errors.New("cut the power: its disk can still be written")
	}
	root.Close()
	return fmt.Sprintf(", and a write to its disk fails (%v)", bareErrno(failed)), v.unmount()
}

// bareErrno returns the errno in err, without the file name, or err if it has none.
func bareErrno(err error) error {
	if errno, ok := errors.AsType[syscall.Errno](err); ok {
		return errno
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
		err = errors.Join(v.configure(v.clearFaults), v.unmount())
	}
	if v.server != nil {
		v.server.Stop()
	}
	return err
}

// Release ends all faults and restores power, so that no process stays blocked on the disk.
func (v *Volume) Release() {
	if v == nil || v.server == nil {
		return
	}
	_ = v.configure(v.clearFaults) // this fails only if the device has exited, which also unblocks them
}

// clearFaults removes all faults and restores power. It is an argument for configure.
func (v *Volume) clearFaults() {
	v.flaws = nil
	v.off = false
}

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
