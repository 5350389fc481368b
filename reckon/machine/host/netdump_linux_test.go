package host

import (
	"errors"
	"io/fs"
	"testing"

	"github.com/vishvananda/netlink"
)

func TestOnlyInterruptedDumpsAreRepeated(t *testing.T) {
	for _, tc := range []struct {
		interruptions, wantCalls int
		err                      error
	}{{0, 1, nil}, {3, 4, nil}, {1, 2, fs.ErrPermission}, {2 * maxTries, maxTries, netlink.ErrDumpInterrupted}} {
		calls := 0
		got, err := DumpConsistently(func() ([]int, error) {
			calls++
			if calls <= tc.interruptions {
				return []int{calls}, netlink.ErrDumpInterrupted
			}
			return []int{calls}, tc.err
		})
		if got[0] != tc.wantCalls || !errors.Is(err, tc.err) {
			t.Errorf("got the result of call %d and %v, want %+v", got[0], err, tc)
		}
	}
}
