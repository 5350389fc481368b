package overhead

import (
	"fmt"
	"os"
	"os/exec"
	"runtime"
	"slices"
	"strconv"
	"testing"
	"time"

	"github.com/moby/sys/reexec"
	"github.com/stretchr/testify/require"
	"golang.org/x/sys/unix"
)

// ballastRole is the name under which this test's binary takes CPU time, and does nothing else.
const ballastRole = "ballast"

func init() { reexec.Register(ballastRole, ballast) }

// ballast takes the share of one core that its argument names, in pieces of a millisecond, until it is killed.
func ballast() {
	share, err := strconv.ParseFloat(os.Args[1], 64)
	if err != nil {
		panic(err)
	}
	runtime.LockOSThread()
	used := func() time.Duration {
		var t unix.Timespec
		_ = unix.ClockGettime(unix.CLOCK_PROCESS_CPUTIME_ID, &t) // cannot fail
		return time.Duration(t.Nano())
	}
	for began, before := time.Now(), used(); ; {
		for due := time.Duration(share * float64(time.Since(began))); used()-before < due; {
		}
		_ = unix.Nanosleep(&unix.Timespec{Nsec: int64(time.Millisecond)}, nil) // a shorter sleep is made up for
	}
}

// ballasted is the control of a run of reckon: the load on loopback, beside a process that takes as much CPU time
// as reckon's processes took more than the plain client. What it lacks to the run's latency is not due to that time.
func ballasted(b *testing.B, l load, plain, run result) result {
	extra := run.of(slices.Concat(client, carrier, runner)).cpu - plain.of(client).cpu
	p := exec.Command("/proc/self/exe")
	p.Args = []string{ballastRole, fmt.Sprint(max(0, extra.Seconds()/l.Seconds))}
	p.SysProcAttr = &unix.SysProcAttr{Pdeathsig: unix.SIGKILL}
	require.NoError(b, p.Start())
	defer func() {
		_ = p.Process.Kill()
		_ = p.Wait()
	}()
	return loopback(b, l)
}
