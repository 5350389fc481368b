package testenv

import (
	"errors"
	"fmt"
	"net"
	"os"
	"syscall"
	"testing"
)

// LoopbackNet returns the first three parts of an address, "127.20.3." for example. The 254 addresses that begin with
// them are the test's own until it ends.
func LoopbackNet(t testing.TB) string {
	t.Helper()
	for i := range 50_000 {
		n := (os.Getpid() + i) % 50_000
		prefix := fmt.Sprintf("127.%d.%d.", 20+n/250, n%250)
		// A name of the kernel's, not of a file: it is free as soon as its process has ended.
		l, err := net.Listen("unix", "@reckon-test-"+prefix)
		if errors.Is(err, syscall.EADDRINUSE) {
			continue
		}
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { l.Close() })
		if etcd, err := net.Listen("tcp", prefix+"1:2379"); err == nil {
			etcd.Close()
		} else { // the log of a test is shown where it fails
			t.Logf("no etcd can start, as something listens on all addresses (ss -ltnp 'sport = 2379'): %v", err)
		}
		return prefix
	}
	t.Fatal("all loopback addresses are in use by tests")
	return ""
}
