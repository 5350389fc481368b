package shell

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestRequestHasTheGivenSize(t *testing.T) {
	const headerBytes = 8
	for _, size := range []int{0, 1, 7, 8, 56} {
		b, err := echoRequest(1, size)
		require.NoError(t, err)
		if got := len(b) - headerBytes; got != size {
			t.Errorf("-s %d: the request has %d bytes of data", size, got)
		}
	}
}

func TestUnwrapSeq(t *testing.T) {
	for _, c := range []struct{ seq, sent, want int }{
		{1, 1, 1},
		{2, 5, 2},
		{65535, 65537, 65535},
		{0, 65537, 65536},
		{1, 65537, 65537},
	} {
		if got := unwrapSeq(c.seq, c.sent); got != c.want {
			t.Errorf("unwrapSeq(%d, %d) = %d, want %d", c.seq, c.sent, got, c.want)
		}
	}
}
