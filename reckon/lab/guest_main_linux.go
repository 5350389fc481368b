package lab

import (
	"archive/tar"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"syscall"
	"time"
	"unsafe"

	"golang.org/x/sys/unix"
)

// GuestMain is the machine's first process: it runs the job, leaves its files in the region and powers
// the machine off.
func GuestMain() {
	r, err := settle()
	if err != nil {
		fmt.Fprintln(os.Stderr, "lab:", err) // to the console
		off()
	}
	awaitHost() // which leaves a job
	go r.work()
	r.beat()
}

// work runs the job and ends the machine.
func (r GuestRegion) work() {
	status, err := r.run()
	if err != nil {
		r.putText(guestStderr, fmt.Appendln(nil, "lab:", err))
		status = lost
	}
	up, idle := uptime()
	r.set(endedTime, uint64(up))
	r.set(idleTime, uint64(idle))
	r.set(endedAs, uint64(status)+1)
	off()
}

// lost is the exit status for a machine whose job, or its files, came to nothing.
const lost = 125

// off ends the machine: QEMU does not reboot.
func off() {
	_ = unix.Reboot(unix.LINUX_REBOOT_CMD_RESTART)
	select {}
}

// modules are loaded before the machine's state is kept, so that no run waits for them. The kernel asks
// for others itself.
var modules = []string{"tun", "veth", "sch_netem", "sch_htb", "sch_ingress", "cls_u32", "cls_flower", "cls_matchall", "cls_bpf", "act_mirred", "act_gact", "inet_diag", "tcp_diag"}

// settle mounts what programs expect, takes hold of the brake and finds the region.
func settle() (GuestRegion, error) {
	for _, m := range []struct{ kind, at string }{
		{"proc", "/proc"}, {"sysfs", "/sys"}, {"devtmpfs", "/dev"}, {"devpts", "/dev/pts"}, {"tmpfs", "/dev/shm"},
		{"tmpfs", "/run"}, {"tmpfs", "/tmp"}, {"cgroup2", "/sys/fs/cgroup"},
	} {
		if err := os.MkdirAll(m.at, 0o755); err != nil {
			return nil, err
		}
		if err := unix.Mount(m.kind, m.at, m.kind, 0, ""); err != nil && !errors.Is(err, unix.EBUSY) {
			return nil, fmt.Errorf("mount %s: %w", m.at, err)
		}
	}
	if err := errors.Join(os.Symlink("/proc/self/fd", "/dev/fd"), unix.Sethostname([]byte("lab")), os.MkdirAll(guestOut, 0o755)); err != nil {
		return nil, err
	}
	if out, err := exec.Command("/bin/busybox", append([]string{"modprobe", "-a"}, modules...)...).CombinedOutput(); err != nil {
		return nil, fmt.Errorf("load the kernel's modules: %w %s", err, out)
	}
	if err := holdBrake(); err != nil {
		return nil, err
	}
	return sharedMemory()
}

// sharedMemory maps the region, which is the memory of a PCI device (ivshmem).
func sharedMemory() (GuestRegion, error) {
	const vendor, product = "0x1af4", "0x1110"
	devices, err := filepath.Glob("/sys/bus/pci/devices/*")
	if err != nil {
		return nil, err
	}
	for _, d := range devices {
		v, _ := os.ReadFile(d + "/vendor")
		p, _ := os.ReadFile(d + "/device")
		if strings.TrimSpace(string(v)) != vendor || strings.TrimSpace(string(p)) != product {
			continue
		}
		if err := os.WriteFile(d+"/enable", []byte("1"), 0); err != nil {
			return nil, err
		}
		f, err := os.OpenFile(d+"/resource2", os.O_RDWR, 0)
		if err != nil {
			return nil, err
		}
		defer f.Close()
		return unix.Mmap(int(f.Fd()), 0, guestSize, unix.PROT_READ|unix.PROT_WRITE, unix.MAP_SHARED)
	}
	return nil, fmt.Errorf("the machine has no device %s:%s", vendor, product)
}

// run runs the job and leaves its files in the region.
func (r GuestRegion) run() (status int, err error) {
	j, err := r.job()
	if err != nil {
		return 0, err
	}
	if err := seedKernel(j.Seed); err != nil {
		return 0, err
	}
	group, err := jobCgroup()
	if err != nil {
		return 0, err
	}
	defer group.Close()
	cmd := &exec.Cmd{Path: GuestProgram, Args: j.Args, Dir: guestOut}
	cmd.SysProcAttr = &syscall.SysProcAttr{UseCgroupFD: true, CgroupFD: int(group.Fd())}
	cmd.Env = append([]string{"PATH=/usr/sbin:/usr/bin:/sbin:/bin", "HOME=/root", "TMPDIR=/tmp"}, j.Env...)
	cmd.Stdout = &stream{GuestRegion: r, number: guestStdout}
	cmd.Stderr = &stream{GuestRegion: r, number: guestStderr}
	var exit *exec.ExitError
	switch err := cmd.Run(); {
	case errors.As(err, &exit):
		status = exit.ExitCode()
		if ws := exit.Sys().(syscall.WaitStatus); ws.Signaled() {
			status = 128 + int(ws.Signal())
		}
	case err != nil:
		return 0, err
	}
	return status, r.leave(guestOut)
}

// nodeData is the directory with the data of nodes, which --keep-data keeps.
const nodeData = "run/scratch"

// leave leaves the files below the directory in the region, without the data of nodes if not all fit.
func (r GuestRegion) leave(root string) error {
	f := &regionFiles{GuestRegion: r}
	err := pack(f, root, "")
	if errors.Is(err, errNoRoom) {
		r.putText(guestStderr, fmt.Appendf(nil, "lab: %v: the data of nodes is not kept\n", err))
		f.n = 0
		err = pack(f, root, filepath.Join(root, nodeData))
	}
	if err != nil {
		return fmt.Errorf("bring the files back: %w", err)
	}
	r.set(filesLength, uint64(f.n))
	return nil
}

// jobCgroup makes the cgroup of the job.
func jobCgroup() (*os.File, error) {
	if err := os.Mkdir(jobGroup, 0o755); err != nil {
		return nil, err
	}
	return os.Open(jobGroup)
}

// seedKernel gives the kernel's random numbers a seed, and has them begin again with it.
func seedKernel(seed uint64) error {
	f, err := os.OpenFile("/dev/urandom", os.O_WRONLY, 0)
	if err != nil {
		return err
	}
	defer f.Close()
	const size = 64
	entropy := struct {
		bits, size int32
		buf        [size]byte
	}{8 * size, size, [size]byte{}}
	for i := 0; i < size; i += 8 {
		binary.LittleEndian.PutUint64(entropy.buf[i:], seed+uint64(i))
	}
	if _, _, errno := unix.Syscall(unix.SYS_IOCTL, f.Fd(), unix.RNDADDENTROPY, uintptr(unsafe.Pointer(&entropy))); errno != 0 {
		return fmt.Errorf("seed the kernel: %w", errno)
	}
	if _, _, errno := unix.Syscall(unix.SYS_IOCTL, f.Fd(), unix.RNDRESEEDCRNG, 0); errno != 0 {
		return fmt.Errorf("seed the kernel: %w", errno)
	}
	return nil
}

// a stream passes on what the job writes.
type stream struct {
	GuestRegion
	number uint32
}

// writing keeps frames of the two streams apart.
var writing sync.Mutex

func (s *stream) Write(b []byte) (int, error) {
	writing.Lock()
	defer writing.Unlock()
	s.putText(s.number, b)
	return len(b), nil
}

// pack writes the files below the directory, except for those below without, as a tar archive, in the order of their
// names.
func pack(w io.Writer, root, without string) error {
	t := tar.NewWriter(w)
	err := filepath.WalkDir(root, func(path string, e fs.DirEntry, err error) error {
		if err != nil || path == root {
			return err
		}
		if path == without {
			return fs.SkipDir
		}
		info, err := e.Info()
		if err != nil {
			return err
		}
		target := ""
		if info.Mode()&fs.ModeSymlink != 0 {
			if target, err = os.Readlink(path); err != nil {
				return err
			}
		}
		h, err := tar.FileInfoHeader(info, target)
		if err != nil {
			return nil // a socket
		}
		if h.Name, err = filepath.Rel(root, path); err != nil {
			return err
		}
		if err := t.WriteHeader(h); err != nil || !info.Mode().IsRegular() {
			return err
		}
		f, err := os.Open(path)
		if err != nil {
			return err
		}
		defer f.Close()
		_, err = io.CopyN(t, f, info.Size())
		return err
	})
	return errors.Join(err, t.Close())
}

// uptime returns the time since the machine's start, and how much of it the CPU was idle.
func uptime() (up, idle time.Duration) {
	b, _ := os.ReadFile("/proc/uptime")
	var u, i float64
	_, _ = fmt.Sscan(string(b), &u, &i) // zero where it cannot be read
	return time.Duration(u * 1e9), time.Duration(i * 1e9)
}
