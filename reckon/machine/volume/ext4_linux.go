package volume

import (
	"bytes"
	"compress/gzip"
	_ "embed"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"

	"golang.org/x/sys/unix"
)

// Size is how large a volume is, in bytes.
const Size = 8 << 30

// template has the non-zero blocks of an empty ext4 file system, each preceded by its number, so that reckon does not
// need mke2fs at run time. `go test ./reckon/machine/volume -run Template -update` generates it with mke2fs.
//
//go:embed ext4.gz
var template []byte

const block = 4096

// Format makes the image of an empty file system.
func Format(image string) error {
	f, err := os.OpenFile(image, os.O_CREATE|os.O_EXCL|os.O_WRONLY, 0o600)
	if err != nil {
		return err
	}
	return errors.Join(writeTemplate(f), f.Close())
}

func writeTemplate(f *os.File) error {
	if err := f.Truncate(Size); err != nil {
		return err
	}
	z, err := gzip.NewReader(bytes.NewReader(template))
	if err != nil {
		return err
	}
	var b [4 + block]byte
	for {
		if _, err := io.ReadFull(z, b[:]); err == io.EOF {
			return nil
		} else if err != nil {
			return err
		}
		if _, err := f.WriteAt(b[4:], int64(binary.BigEndian.Uint32(b[:]))*block); err != nil {
			return err
		}
	}
}

// mountOptions skips the initialisation of the inode tables, which are already zero.
const mountOptions = "noinit_itable"

// mount mounts the image through a loop device, which the kernel releases once it is unused.
func mount(image, at string) error {
	dev, err := attach(image)
	if err != nil {
		return err
	}
	defer dev.Close() // the mount keeps the device
	return unix.Mount(dev.Name(), at, "ext4", unix.MS_NOATIME|unix.MS_NOSUID|unix.MS_NODEV, mountOptions)
}

// attachTries limits the attempts to get a loop device: another process may take a free one first.
const attachTries = 100

// attach returns a loop device for the image. The device lasts while something has it open.
func attach(image string) (*os.File, error) {
	file, err := os.OpenFile(image, os.O_RDWR, 0)
	if err != nil {
		return nil, err
	}
	defer file.Close()
	control, err := os.OpenFile("/dev/loop-control", os.O_RDWR, 0)
	if err != nil {
		return nil, err
	}
	defer control.Close()
	for range attachTries {
		n, err := unix.IoctlRetInt(int(control.Fd()), unix.LOOP_CTL_GET_FREE)
		if err != nil {
			return nil, fmt.Errorf("find a free loop device: %w", err)
		}
		dev, err := loopDevice(n)
		if err != nil {
			return nil, err
		}
		config := unix.LoopConfig{Fd: uint32(file.Fd()), Info: unix.LoopInfo64{Flags: unix.LO_FLAGS_AUTOCLEAR}}
		err = unix.IoctlLoopConfigure(int(dev.Fd()), &config)
		if err == nil {
			return dev, nil
		}
		dev.Close()
		if !errors.Is(err, unix.EBUSY) {
			return nil, fmt.Errorf("configure %s: %w", dev.Name(), err)
		}
	}
	return nil, errors.New("every loop device that was free was taken by others")
}

// loopDevice opens loop device n. The kernel adds devices when all are in use, but a container's /dev does not show
// them, so a missing device file is created.
func loopDevice(n int) (*os.File, error) {
	const major = 7
	name := fmt.Sprintf("/dev/loop%d", n)
	dev, err := os.OpenFile(name, os.O_RDWR, 0)
	if errors.Is(err, fs.ErrNotExist) && unix.Mknod(name, unix.S_IFBLK|0o600, int(unix.Mkdev(major, uint32(n)))) == nil {
		return os.OpenFile(name, os.O_RDWR, 0)
	}
	return dev, err
}

// EXT4_IOC_SHUTDOWN from the kernel's fs/ext4/ext4.h, and its flag that prevents all further writes, even to the
// journal.
const (
	iocShutdown = 0x8004587d
	noLogFlush  = 2
)

// shutDown stops the file system at once, as a power failure does.
func shutDown(root *os.File) error {
	if err := unix.IoctlSetPointerInt(int(root.Fd()), iocShutdown, noLogFlush); err != nil {
		return fmt.Errorf("shut down the file system: %w", err)
	}
	return nil
}
