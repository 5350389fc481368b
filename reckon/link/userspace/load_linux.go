package userspace

import (
	"bytes"
	"runtime"
	"strconv"

	"golang.org/x/sys/unix"
)

// loadReader reads the number of runnable threads from /proc/loadavg.
type loadReader struct {
	fd   int // negative where there is no such file
	cpus int
	buf  [128]byte
}

func openLoad() *loadReader {
	fd, err := unix.Open("/proc/loadavg", unix.O_RDONLY|unix.O_CLOEXEC, 0)
	if err != nil {
		fd = -1
	}
	return &loadReader{fd: fd, cpus: runtime.NumCPU()}
}

// cpusContended reports whether there are more runnable threads, the caller included, than CPUs. It returns false if
// the file cannot be read.
func (l *loadReader) cpusContended() bool {
	n, err := unix.Pread(l.fd, l.buf[:], 0)
	return err == nil && runnableThreads(l.buf[:n]) > l.cpus
}

// runnableThreads returns the number of threads that are ready to run, from a line such as
// "0.52 0.58 0.59 3/602 12345".
func runnableThreads(line []byte) int {
	before, _, _ := bytes.Cut(line, []byte{'/'})
	n, _ := strconv.Atoi(string(before[bytes.LastIndexByte(before, ' ')+1:]))
	return n
}
