package testenv

import (
	"testing"
	"time"

	"github.com/hanwen/go-fuse/v2/fuse"
)

// unmountTimeout is how long a mount may stay busy after its test has ended.
const unmountTimeout = time.Minute

// UnmountFUSE unmounts s when the test ends, and retries while the mount is busy. A process that another test
// forks holds this test's open files until it calls exec.
func UnmountFUSE(t testing.TB, s *fuse.Server) {
	t.Cleanup(func() {
		err := s.Unmount()
		for began := time.Now(); err != nil && time.Since(began) < unmountTimeout; err = s.Unmount() {
			time.Sleep(10 * time.Millisecond)
		}
		if err != nil {
			t.Errorf("unmount: %v", err)
		}
	})
}
