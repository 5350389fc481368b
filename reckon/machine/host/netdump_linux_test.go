package host

import (
	"io/fs"
	"testing"

	"github.com/stretchr/testify/assert"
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
		assert.Equal(t, tc.wantCalls, got[0], "%+v", tc)
		assert.ErrorIs(t, err, tc.err, "%+v", tc)
	}
}
