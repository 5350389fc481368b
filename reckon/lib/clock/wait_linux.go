package clock

import (
	"context"
	"os"
	"runtime"
	"syscall"
	"time"

	"golang.org/x/sys/unix"
)

// The runtime's timers count in whole milliseconds while it is idle (golang/go#53824), so they
// serve only for the first part of a wait. A timerfd covers the part up to coarse before the end,
// and the last fine is spent yielding to other goroutines, since no sleep is that short.
const (
	coarse = 2 * time.Millisecond
	fine   = 20 * time.Microsecond
)

// Waiter returns a function that waits until an instant of the clock, or until ctx ends. The
// function is not safe for concurrent use.
func Waiter(clock *Monotonic) func(ctx context.Context, until time.Duration) {
	t := newTimer()
	return func(ctx context.Context, until time.Duration) { sleep(ctx, clock, t, until) }
}

// WaitUntil waits until the clock reads until, as exactly as a Waiter does, or until ctx ends,
// whose error it then returns.
func WaitUntil(ctx context.Context, clock *Monotonic, until time.Duration) error {
	t := newTimer()
	defer t.close()
	sleep(ctx, clock, t, until)
	return ctx.Err()
}

// sleep waits until an instant of the clock, or until ctx ends.
func sleep(ctx context.Context, clock *Monotonic, timer timer, until time.Duration) {
	for ctx.Err() == nil {
		switch left := until - clock.Now(); {
		case left <= 0:
			return
		case left < fine:
			runtime.Gosched()
		case left < coarse:
			timer.sleep(clock.Epoch() + until)
		default:
			t := time.NewTimer(left - coarse)
			select {
			case <-t.C:
			case <-ctx.Done():
				t.Stop()
			}
		}
	}
}

// A timer is a timerfd that the runtime polls like a connection. Its goroutine gives up thread and
// core while it waits, and is woken by the thread that then goes on with what it does. A sleep
// in clock_nanosleep(2) would keep a P of the runtime from the operations just begun, until
// the runtime takes it away: with a wait for every operation that costs more CPU than the
// operations.
type timer struct {
	file *os.File
	conn syscall.RawConn // of the file
}

// newTimer returns a timer. Where the process may open no more files, the timer waits in whole
// milliseconds; the resulting lag is measured like any other.
func newTimer() timer {
	fd, err := unix.TimerfdCreate(unix.CLOCK_MONOTONIC, unix.TFD_NONBLOCK|unix.TFD_CLOEXEC)
	if err != nil {
		return timer{}
	}
	file := os.NewFile(uintptr(fd), "timer")
	conn, err := file.SyscallConn()
	if err != nil {
		_ = file.Close()
		return timer{}
	}
	return timer{file, conn}
}

// sleep returns at that instant of CLOCK_MONOTONIC, or earlier. One system call sets the timer; nobody reads
// it once it has expired, since setting it again makes it wait anew.
func (t timer) sleep(until time.Duration) {
	armed := false
	if t.file != nil {
		_ = t.conn.Read(func(fd uintptr) (over bool) { // an error only wakes the caller early
			if armed {
				return true
			}
			spec := unix.ItimerSpec{Value: unix.NsecToTimespec(int64(until))}
			armed = unix.TimerfdSettime(int(fd), unix.TFD_TIMER_ABSTIME, &spec, nil) == nil
			return !armed
		})
	}
	if !armed {
		time.Sleep(fine)
	}
}

func (t timer) close() { _ = t.file.Close() } // of nil, an error
