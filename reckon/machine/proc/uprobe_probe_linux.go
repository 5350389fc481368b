package proc

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"os"
	"runtime"
	"strconv"
	"strings"
	"sync/atomic"
	"unsafe"

	"golang.org/x/sys/unix"
)

// pmu says what kind of event a uprobe is on this machine.
const pmu = "/sys/bus/event_source/devices/uprobe/type"

// A Uprobe is attached to a function, in whichever process runs it. Close detaches it, and so does the
// end of this process.
type Uprobe struct{ rings []ring }

// A ring is the kernel's buffer of one CPU's hits: a page of counters, and one of records.
type ring struct {
	fd   int
	data []byte
	read uint64
}

// AttachUprobe attaches a probe to the program's file at the offset. It needs CAP_PERFMON.
func AttachUprobe(path string, offset uint64) (_ *Uprobe, err error) {
	text, err := os.ReadFile(pmu)
	if err != nil {
		return nil, fmt.Errorf("probe %s: this kernel has no uprobes: %w", path, err)
	}
	kind, err := strconv.ParseUint(strings.TrimSpace(string(text)), 10, 32)
	if err != nil {
		return nil, fmt.Errorf("probe %s: %s: %w", path, pmu, err)
	}
	name, err := unix.BytePtrFromString(path)
	if err != nil {
		return nil, fmt.Errorf("probe %s: %w", path, err)
	}
	attr := unix.PerfEventAttr{
		Type: uint32(kind), Size: uint32(unsafe.Sizeof(unix.PerfEventAttr{})), Sample: 1, Wakeup: 1,
		Sample_type: unix.PERF_SAMPLE_TID, Ext1: uint64(uintptr(unsafe.Pointer(name))), Ext2: offset,
	}
	p := &Uprobe{}
	for cpu := range possibleCPUs() {
		fd, err := unix.PerfEventOpen(&attr, -1, cpu, -1, unix.PERF_FLAG_FD_CLOEXEC)
		if errors.Is(err, unix.ENODEV) { // it is offline
			continue
		}
		if err == nil {
			var data []byte
			if data, err = unix.Mmap(fd, 0, 2*os.Getpagesize(), unix.PROT_READ|unix.PROT_WRITE, unix.MAP_SHARED); err == nil {
				p.rings = append(p.rings, ring{fd: fd, data: data})
				continue
			}
			_ = unix.Close(fd)
		}
		p.Close()
		return nil, fmt.Errorf("probe %s at %#x: %w", path, offset, err)
	}
	runtime.KeepAlive(name)
	return p, nil
}

// possibleCPUs returns how many CPUs the machine can have.
func possibleCPUs() int {
	text, err := os.ReadFile("/sys/devices/system/cpu/possible") // "0-3"
	if err != nil {
		return runtime.NumCPU()
	}
	list := strings.FieldsFunc(strings.TrimSpace(string(text)), func(r rune) bool { return r == '-' || r == ',' })
	last, err := strconv.Atoi(list[len(list)-1])
	if err != nil {
		return runtime.NumCPU()
	}
	return last + 1
}

// look is for how many milliseconds a call of poll(2) waits, after which the context is looked at.
const look = 20

// Next waits for a hit, and returns the number of the process that entered the function, as this
// process's PID namespace has it; 0 for one that is not in it.
func (u *Uprobe) Next(ctx context.Context) (pid int, err error) {
	fds := make([]unix.PollFd, len(u.rings))
	for i, r := range u.rings {
		fds[i] = unix.PollFd{Fd: int32(r.fd), Events: unix.POLLIN}
	}
	for ctx.Err() == nil {
		for i := range u.rings {
			if pid, ok := u.rings[i].next(); ok {
				return pid, nil
			}
		}
		if _, err := unix.Poll(fds, look); err != nil && !errors.Is(err, unix.EINTR) {
			return 0, fmt.Errorf("wait for a probe: %w", err)
		}
	}
	return 0, ctx.Err()
}

// next takes the oldest record out of the ring: a header of eight bytes (type, flags, size), and of
// a sample the numbers of the process and the thread.
func (r *ring) next() (pid int, ok bool) {
	page := os.Getpagesize()
	control := (*unix.PerfEventMmapPage)(unsafe.Pointer(&r.data[0]))
	records := r.data[page:]
	for r.read < atomic.LoadUint64(&control.Data_head) {
		at := func(i uint64) uint32 { return binary.NativeEndian.Uint32(records[(r.read+i)%uint64(page):]) } // records are aligned to eight bytes
		kind := at(0)
		size := at(4) >> 16
		process := at(8)
		r.read += uint64(size)
		atomic.StoreUint64(&control.Data_tail, r.read)
		if kind == unix.PERF_RECORD_SAMPLE {
			return int(process), true
		}
	}
	return 0, false
}

// Close detaches the probe.
func (u *Uprobe) Close() {
	for _, r := range u.rings {
		_ = unix.Munmap(r.data)
		_ = unix.Close(r.fd)
	}
	u.rings = nil
}

// CanUprobe returns an error where this machine permits no probe.
func CanUprobe() error {
	path, err := ExecutablePath("")
	if err != nil {
		return err
	}
	offset, err := FindFunction(path, "main.main")
	if err != nil {
		return err
	}
	p, err := AttachUprobe(path, offset)
	if err != nil {
		return err
	}
	p.Close()
	return nil
}
