package host

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"strings"

	"golang.org/x/sys/unix"
)

// Docker's defaults. The packages of moby and runc that apply them need cgo or a daemon.
var (
	containerDevices = strings.Fields("null zero full random urandom tty")
	deviceLinks      = map[string]string{
		"fd": "/proc/self/fd", "stdin": "/proc/self/fd/0", "stdout": "/proc/self/fd/1", "stderr": "/proc/self/fd/2",
		"ptmx": "pts/ptmx",
	}
	readOnlyPaths = strings.Fields("/proc/bus /proc/fs /proc/irq /proc/sys /proc/sysrq-trigger")
	maskedPaths   = strings.Fields(`/proc/acpi /proc/asound /proc/interrupts /proc/kcore /proc/keys /proc/latency_stats
		/proc/sched_debug /proc/scsi /proc/timer_list /proc/timer_stats /sys/devices/virtual/powercap /sys/firmware`)
)

// dataOnly are the flags of a mount that has neither programs nor usable devices.
const dataOnly = unix.MS_NOSUID | unix.MS_NODEV | unix.MS_NOEXEC

// mountRoot covers the root's directory, and mounts the root itself at "merged" there, with /proc, /sys and /dev.
func (s containerSpec) mountRoot(root *os.File, _ []share) error {
	if err := coverDir(root); err != nil {
		return err
	}
	err := errors.Join(os.Mkdir("merged", 0o755), unix.Mount(fdPath(root), "merged", "", unix.MS_BIND, ""))
	if err != nil {
		return err
	}
	for _, dir := range []string{"/proc", "/sys", "/dev"} {
		_ = os.Mkdir("merged"+dir, 0o755) // most images have it
		if info, err := os.Lstat("merged" + dir); err != nil || !info.IsDir() {
			return fmt.Errorf("its %s is not a directory", dir)
		}
	}
	if err := mountNew("proc", "/proc", dataOnly, ""); err != nil {
		return explainProc(err)
	}
	if s.Privileged {
		return errors.Join(bind("/sys", "merged/sys"), bind("/dev", "merged/dev"), mountSharedMemory())
	}
	if err := errors.Join(mountSys(), mountDev()); err != nil {
		return err
	}
	return protectKernelFiles()
}

// mountNew mounts a new file system at a directory of the container.
func mountNew(kind, dir string, flags uintptr, options string) error {
	if err := os.MkdirAll("merged"+dir, 0o755); err != nil {
		return err
	}
	if err := unix.Mount(kind, "merged"+dir, kind, flags, options); err != nil {
		return fmt.Errorf("mount %s: %w", dir, err)
	}
	return nil
}

func mountSharedMemory() error {
	return mountNew("tmpfs", "/dev/shm", unix.MS_NOSUID|unix.MS_NODEV, "mode=1777")
}

// mountSys mounts a read-only /sys, with the control groups in which programs look for their limits.
func mountSys() error {
	if mountNew("sysfs", "/sys", dataOnly|unix.MS_RDONLY, "") != nil { // not every user namespace may
		return bindTreeReadOnly("/sys")
	}
	return bindTreeReadOnly("/sys/fs/cgroup")
}

// bindTreeReadOnly shows a directory of the machine in the container, with all mounts below it. Before Linux 5.12,
// which can make them all read-only, it leaves the directory empty.
func bindTreeReadOnly(dir string) error {
	if err := bind(dir, "merged"+dir); errors.Is(err, fs.ErrNotExist) {
		return nil
	} else if err != nil {
		return err
	}
	readOnly := &unix.MountAttr{Attr_set: unix.MOUNT_ATTR_RDONLY}
	if unix.MountSetattr(unix.AT_FDCWD, "merged"+dir, unix.AT_RECURSIVE, readOnly) != nil {
		return unix.Unmount("merged"+dir, unix.MNT_DETACH)
	}
	return nil
}

// mountDev makes the container's /dev. A container may create device files, and Docker's control group keeps it from
// opening them. Here MS_NODEV does that, on every writable mount. So each usable device is a mount of its own.
func mountDev() error {
	if err := mountNew("tmpfs", "/dev", unix.MS_NOSUID|unix.MS_NODEV, "mode=755"); err != nil {
		return err
	}
	err := errors.Join(mountSharedMemory(),
		mountNew("devpts", "/dev/pts", unix.MS_NOSUID|unix.MS_NOEXEC, "newinstance,ptmxmode=0666,mode=0620"))
	for _, name := range containerDevices {
		err = errors.Join(err, mountDevice(name))
	}
	for name, target := range deviceLinks {
		err = errors.Join(err, os.Symlink(target, "merged/dev/"+name))
	}
	return err
}

// mountDevice mounts a copy of the machine's device file. A user namespace cannot make one. It gets the machine's file
// on a read-only mount, which protects its owner and mode.
func mountDevice(name string) error {
	source := "/dev/" + name
	target := "merged/dev/" + name
	var stat unix.Stat_t
	if err := errors.Join(unix.Stat(source, &stat), os.WriteFile(target, nil, 0o644)); err != nil {
		return fmt.Errorf("make %s: %w", source, err)
	}
	if unix.Mknod(name, unix.S_IFCHR, int(stat.Rdev)) != nil {
		return bindReadOnly(source, target)
	}
	return errors.Join(os.Chmod(name, 0o666), bind(name, target))
}

// protectKernelFiles applies readOnlyPaths and maskedPaths, as far as this kernel has them.
func protectKernelFiles() error {
	for _, path := range readOnlyPaths {
		if err := bindReadOnly("merged"+path, "merged"+path); err != nil && !errors.Is(err, fs.ErrNotExist) {
			return err
		}
	}
	for _, path := range maskedPaths {
		info, err := os.Stat("merged" + path)
		if err == nil && info.IsDir() {
			err = mountNew("tmpfs", path, dataOnly|unix.MS_RDONLY, "")
		} else if err == nil {
			err = bind("merged/dev/null", "merged"+path)
		}
		if err != nil && !errors.Is(err, fs.ErrNotExist) {
			return err
		}
	}
	return nil
}
