package volume

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"sync"

	"golang.org/x/sys/unix"

	"github.com/reckon-bench/reckon/reckon/lib/human"
)

// Available returns nil if this process can create volumes, and otherwise an error that says what is missing. The first
// call finds out by creating one.
var Available = sync.OnceValue(func() error { return tryVolume("") })

// BlockAvailable is Available for volumes on a block device of reckon's own.
var BlockAvailable = sync.OnceValue(func() error { return tryVolume("device") })

// tryVolume creates and removes a volume. device names the directory of its block device; "" for none.
func tryVolume(device string) error {
	dir, err := os.MkdirTemp("", "reckon-disk-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(dir)
	at := filepath.Join(dir, "at")
	if err := os.Mkdir(at, 0o700); err != nil {
		return err
	}
	if device != "" {
		fuse, err := os.OpenFile("/dev/fuse", os.O_RDWR, 0)
		if err != nil {
			return explain(err)
		}
		fuse.Close()
		device = filepath.Join(dir, device)
		if err := os.Mkdir(device, 0o700); err != nil {
			return err
		}
	}
	v, err := New(Config{Image: filepath.Join(dir, "image"), At: at, Device: device})
	if err != nil {
		return explain(err)
	}
	return v.Close()
}

// explain adds a remedy to an error from the kernel.
func explain(err error) error {
	container := "a container needs --privileged, or the devices and capabilities that " + human.ManualPage("start/install") + " names"
	switch {
	case errors.Is(err, unix.EPERM), errors.Is(err, unix.EACCES):
		return fmt.Errorf("only root may give members disks of their own, and %s (%w)", container, err)
	case errors.Is(err, unix.ENOENT), errors.Is(err, unix.ENXIO), errors.Is(err, unix.ENODEV):
		return fmt.Errorf("the machine lacks loop devices, ext4 or FUSE (modprobe -a loop ext4 fuse); %s (%w)",
			container, err)
	}
	return err
}
