package proc

import (
	"errors"
	"fmt"
	"os"
	"time"

	"golang.org/x/sys/unix"
)

const (
	// writesWithin is how soon a program must write something to a log that nobody reads: one that is
	// silent does not suffer.
	writesWithin = 5 * time.Second
	// logPoll is how often the kernel is asked whether it did.
	logPoll = 10 * time.Millisecond
)

// StopReading leaves the log of the process unread, so that the process stands still once the pipe is full:
// with 64 KiB on Linux (pipe(7)). That something waits there is asked of the kernel.
func (l *LastWords) StopReading(pid int) (over func() (string, error), seen string, err error) {
	l.gate.Lock()
	read := l.gate.Unlock
	for end := time.Now().Add(writesWithin); ; time.Sleep(logPoll) {
		waiting, err := unreadBytes(pid)
		if err == nil && waiting == 0 && time.Now().Before(end) {
			continue
		}
		if err == nil && waiting == 0 {
			err = errors.New("it writes nothing to its log, so that leaving it unread has no effect; etcd does with --etcd-flag log-level=debug")
		}
		if err != nil {
			read()
			return nil, "", err
		}
		break
	}
	return func() (string, error) {
		waited, err := unreadBytes(pid)
		read()
		if err != nil {
			return "its log is read again", nil // the process may have ended
		}
		return fmt.Sprintf("%d bytes had waited, and are read", waited), nil
	}, "what it writes to its log waits to be read", nil
}

// unreadBytes returns how much of the process's standard error waits in its pipe.
func unreadBytes(pid int) (int, error) {
	pipe, err := os.OpenFile(fmt.Sprintf("/proc/%d/fd/2", pid), os.O_RDONLY|unix.O_NONBLOCK, 0)
	if err != nil {
		return 0, fmt.Errorf("ask how much of its log is unread: %w", err)
	}
	defer pipe.Close()
	return unix.IoctlGetInt(int(pipe.Fd()), unix.TIOCINQ)
}
