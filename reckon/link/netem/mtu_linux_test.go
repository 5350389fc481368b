package netem

import (
	"testing"

	"github.com/stretchr/testify/require"
)

// The filters match every length above the MTU, once, and none below.
func TestLengthsAboveTheMTU(t *testing.T) {
	for _, mtu := range []int{0, 68, 1279, 1280, 1400, 1499} {
		for length := range 1 << 16 {
			n := 0
			for _, m := range lengthsAbove(mtu) {
				if uint16(length)&m.mask == m.value {
					n++
				}
			}
			want := mtu > 0 && length > mtu
			require.LessOrEqual(t, n, 1, "with an MTU of %d, %d filters match %d bytes", mtu, n, length)
			require.Equal(t, want, n == 1, "with an MTU of %d, %d filters match %d bytes", mtu, n, length)
		}
	}
}
