package netem

import "testing"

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
			if want := mtu > 0 && length > mtu; n > 1 || n == 1 != want {
				t.Fatalf("with an MTU of %d, %d filters match %d bytes", mtu, n, length)
			}
		}
	}
}
