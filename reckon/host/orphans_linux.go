package host

import (
	"os"
	"os/signal"
	"strconv"

	"golang.org/x/sys/unix"
)

// ReapOrphans starts to reap the daemons that the kernel passes to this process, as the first of its namespace. A
// program that waits for its daemon to disappear, as Patroni does for PostgreSQL, would wait for a zombie forever.
//
// The exit status of a direct child belongs to whoever waits for it. So it leaves alone whatever could be one: a
// process in the caller's session that shares its process group or leads another. The caller must not give a child a
// new session.
func ReapOrphans() {
	exits := make(chan os.Signal, 1)
	signal.Notify(exits, unix.SIGCHLD)
	go func() {
		for range exits {
			reapEndedOrphans()
		}
	}()
}

func reapEndedOrphans() {
	self, err := readProcStat("/proc/self")
	if err != nil {
		return
	}
	for _, pid := range processIDs() {
		s, err := readProcStat("/proc/" + strconv.Itoa(pid))
		mayBeOwn := s.session == self.session && (s.group == self.group || s.group == pid)
		if err == nil && s.state == 'Z' && s.parent == os.Getpid() && !mayBeOwn {
			_, _ = unix.Wait4(pid, nil, unix.WNOHANG, nil) // if its threads have yet to end, another signal follows
		}
	}
}
