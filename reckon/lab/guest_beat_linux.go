package lab

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"strings"
	"syscall"
	"time"

	"golang.org/x/sys/unix"
)

// GuestBeat is how often the guest asks whether it is to stop.
const GuestBeat = 10 * time.Millisecond

// jobGroup is the cgroup of everything that the job starts.
const jobGroup = "/sys/fs/cgroup/job"

// beat stops the machine one beat before its clock reaches stopAt, and at the next answers what the host asks.
//
// A run that is stopped must be the run that was not, up to there. So every run asks, and asking takes
// the same instructions whatever the answer is: there is no branch before the machine stands still.
func (r GuestRegion) beat() {
	var now unix.Timespec
	for {
		_ = unix.ClockGettime(unix.CLOCK_REALTIME, &now)
		next := unix.NsecToTimespec(now.Nano() - now.Nano()%int64(GuestBeat) + int64(GuestBeat))
		for errors.Is(unix.ClockNanosleep(unix.CLOCK_REALTIME, unix.TIMER_ABSTIME, &next, nil), unix.EINTR) {
		}
		if r.get(command) != 0 {
			r.converse()
		}
		at := r.get(stopAt)
		due := reached(uint64(next.Nano()+int64(GuestBeat)), at)
		r.set(stopAt, at|due*never) // it stops once
		brake(due)
	}
}

// reached returns 1 if now is at or past the time, and otherwise 0, by the same instructions.
func reached(now, at uint64) uint64 { return (at - now - 1) >> 63 }

// converse answers commands, one after the other, while everything that the job started is frozen.
func (r GuestRegion) converse() {
	err := freeze(true)
	for r.get(command) != 0 {
		line := string(r[commandAt : commandAt+r.get(command)])
		r.set(command, 0)
		status := lost
		if err == nil {
			status, err = r.answer(line)
		}
		if err != nil {
			r.putText(guestComplaints, fmt.Appendln(nil, "lab:", err))
		}
		r.set(answered, uint64(status)+1)
		awaitHost()
	}
	if err := freeze(false); err != nil {
		r.putText(guestStderr, fmt.Appendln(nil, "lab:", err))
	}
}

func (r GuestRegion) answer(line string) (status int, err error) {
	cmd := exec.Command("/bin/sh", "-c", line)
	cmd.Dir = guestOut
	cmd.Stdout = &stream{GuestRegion: r, number: guestAnswers}
	cmd.Stderr = &stream{GuestRegion: r, number: guestComplaints}
	var exit *exec.ExitError
	if err := r.within(GuestPatience, cmd); err != nil && !errors.As(err, &exit) {
		return lost, err
	}
	return cmd.ProcessState.ExitCode() & 0xff, nil
}

// GuestPatience is how long a command may take by the machine's clock, which skips idle time.
const GuestPatience = time.Minute

// within runs the command, and kills it with all that it started once the time is up.
func (r GuestRegion) within(limit time.Duration, cmd *exec.Cmd) error {
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	if err := cmd.Start(); err != nil {
		return err
	}
	end := time.AfterFunc(limit, func() {
		fmt.Fprintf(&stream{GuestRegion: r, number: guestComplaints}, "lab: the command is killed after %v of the machine's time\n", limit)
		_ = unix.Kill(-cmd.Process.Pid, unix.SIGKILL) // it may have ended by now
	})
	defer end.Stop()
	return cmd.Wait()
}

// freeze stops everything that the job started, or lets it go on, and returns when that is so.
func freeze(yes bool) error {
	want := "0"
	if yes {
		want = "1"
	}
	if err := os.WriteFile(jobGroup+"/cgroup.freeze", []byte(want), 0); err != nil {
		return err
	}
	for range 1000 {
		b, err := os.ReadFile(jobGroup + "/cgroup.events")
		if err != nil || strings.Contains(string(b), "frozen "+want) {
			return err
		}
		time.Sleep(time.Millisecond)
	}
	return errors.New("the job's processes do not freeze")
}
