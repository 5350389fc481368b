package userspace_test

import (
	"context"
	"fmt"
	"os"
	"strconv"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"golang.org/x/sys/unix"

	"github.com/reckon-bench/reckon/reckon/link"
	"github.com/reckon-bench/reckon/reckon/link/userspace"
)

// pinToOneCPU restricts all threads of the process to the first CPU that it may use.
func pinToOneCPU(t *testing.T, pid int) {
	t.Helper()
	var allowed, one unix.CPUSet
	require.NoError(t, unix.SchedGetaffinity(pid, &allowed))
	for cpu := 0; one.Count() == 0; cpu++ {
		if allowed.IsSet(cpu) {
			one.Set(cpu)
		}
	}
	threads, err := os.ReadDir(fmt.Sprintf("/proc/%d/task", pid))
	require.NoError(t, err)
	for _, thread := range threads {
		id, _ := strconv.Atoi(thread.Name()) // all names are numbers
		require.NoError(t, unix.SchedSetaffinity(id, &one))
	}
}

// A real-time thread that never sleeps keeps its CPU from the switch's other threads, which read the requests.
func TestAFloodedSwitchOnOneCPUTakesRequests(t *testing.T) {
	l := newLab(t, 1, 2)
	pinToOneCPU(t, userspace.PID(l.fabric))
	l.apply(n12(link.Shape{Delay: time.Millisecond, Duplicate: 1}))
	c := l.udp("n1")
	to := l.addr("n2")
	l.udp("n2")
	// The switch needs far longer for the segments of a datagram than the sender does for the whole.
	raw, err := c.SyscallConn()
	require.NoError(t, err)
	failed := raw.Control(func(fd uintptr) {
		err = unix.SetsockoptInt(int(fd), unix.SOL_UDP, unix.UDP_SEGMENT, 16)
	})
	require.NoError(t, failed)
	require.NoError(t, err)
	flood, stop := context.WithTimeout(t.Context(), patience/2)
	var sender sync.WaitGroup
	defer sender.Wait()
	defer stop()
	datagram := make([]byte, 1024)
	sender.Go(func() {
		for flood.Err() == nil {
			_, _ = c.WriteToUDPAddrPort(datagram, to) // the counters show what was sent
		}
	})
	l.await("the switch is flooded", func() bool { return l.counters(there).Packets > 10_000 })
	if flood.Err() != nil {
		t.Error("the switch answered only after the flood")
	}
}
