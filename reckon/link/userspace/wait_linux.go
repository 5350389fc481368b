package userspace

import (
	"fmt"
	"math"
	"time"
	"unsafe"

	"golang.org/x/sys/unix"
)

// wait returns when there may be work: a packet arrived, a packet is due, or a call was made. It ignores the ports if
// the switch will be awake again before any packet must be read, so that one wake-up serves many.
func (s *vswitch) wait(events []unix.EpollEvent) int {
	now := s.clock.now()
	s.spinner.earn(now)
	if s.spinner.shouldSample(now) {
		s.spinner.recordSample(now, s.load.cpusContended())
	}
	alarm, cold := s.wakeTime(now)
	if readBy := s.polled + s.readDelay; max(alarm, now) < readBy {
		return s.waitOn(s.epollNoPorts, events, now, alarm, cold)
	}
	n := s.waitOn(s.epoll, events, now, alarm, cold)
	if n < len(events) {
		s.polled = s.clock.now()
	}
	return n
}

// waitOn sleeps until the epoll instance has an event or the alarm rings. Shortly before a packet is due it only polls.
func (s *vswitch) waitOn(epoll int, events []unix.EpollEvent, now, alarm int64, cold bool) int {
	if alarm <= now || (s.readDelay == 0 && s.spinner.staysAwake(now, s.arrived)) {
		n := epollWait(epoll, events, 0)
		if n == 0 {
			s.spinner.spend(s.clock.now() - now)
		}
		return n
	}
	if alarm < never {
		s.arm(alarm)
	}
	n := epollWait(epoll, events, -1)
	for _, e := range events[:n] {
		if e.Fd == timerEvent && s.armed == alarm && s.clock.now() >= alarm { // each epoll tells of each expiry
			s.onTimer(alarm, cold && n == 1)
		}
	}
	return n
}

// maxCoalescing is how late a packet may leave so that it leaves with others.
const maxCoalescing = int64(100 * time.Microsecond)

const never = int64(math.MaxInt64)

// wakeTime returns when the switch should be awake, and whether it should warm up then.
func (s *vswitch) wakeTime(now int64) (at int64, cold bool) {
	if s.queue.len() == 0 {
		return never, false
	}
	at = s.queue.next() - s.spinner.lead()
	if s.spinner.cpuIsContended() { // one wake-up for all that are due within 1/40 of the shortest delay
		at += min(s.readDelay/20, maxCoalescing)
	}
	cold = now-s.sent > coldAfter && s.spinner.canSpend()
	if cold {
		at -= warmupTime
	}
	return max(at, 1), cold
}

// onTimer records how late the timer woke the switch, and warms up if there is time before the next
// packet is due.
func (s *vswitch) onTimer(alarm int64, warm bool) {
	now := s.clock.now()
	s.spinner.observe(now - alarm)
	if warm && s.queue.next() > now+warmupTime {
		s.warmup.run()
		s.spinner.spend(s.clock.now() - now)
	}
}

// epollWait does not tell the Go runtime that it blocks. Returning through the runtime would cost
// tens of microseconds whenever a packet is due. The other goroutines have a CPU left, and
// the runtime's signals still interrupt the call.
func epollWait(epoll int, events []unix.EpollEvent, timeout int) int {
	n, _, errno := unix.RawSyscall6(unix.SYS_EPOLL_PWAIT, uintptr(epoll), uintptr(unsafe.Pointer(&events[0])),
		uintptr(len(events)), uintptr(timeout), 0, 0)
	switch errno {
	case 0:
		return int(n)
	case unix.EINTR:
		return 0
	}
	panic(fmt.Sprintf("epoll: %v", errno)) // a bug of ours
}

// arm sets the timer to fire at that time of the switch's clock.
func (s *vswitch) arm(at int64) {
	if s.armed == at {
		return
	}
	spec := unix.ItimerSpec{Value: unix.NsecToTimespec(at)}
	if err := unix.TimerfdSettime(s.timer, unix.TFD_TIMER_ABSTIME, &spec, nil); err != nil {
		panic(fmt.Sprintf("set the timer: %v", err)) // a bug of ours
	}
	s.armed = at
}
