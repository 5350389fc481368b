package simplify

import (
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestAlike(t *testing.T) {
	const (
		crash  = "n1 ended by itself: exit status 2, after: panic: runtime error: invalid memory address or nil pointer dereference"
		again  = "n3 ended by itself: exit status 2, after: panic: runtime error: invalid memory address or nil pointer dereference"
		slow   = "50s after the load, with every process running and every fault healed: n2 does not serve: a linearizable get through it alone is not answered"
		denied = "c1/36's txn get m1/*, put m1/5=m0000002k6, put m1/9=m0000002k7 failed (through n1: etcdserver: permission denied), so it must never take effect, but m0000002k6 was written at revision 657"
		other  = "c1/57's write m1/1=m0000002he failed (through n2: etcdserver: permission denied), so it must never take effect, but m0000002he was written at revision 645"
	)
	for _, c := range []struct {
		a, b string
		want bool
	}{{crash, again, true}, {denied, other, true}, {crash, slow, false}, {slow, denied, false}} {
		assert.Equal(t, c.want, IsSameFailure(c.a, c.b), "%.40q and %.40q", c.a, c.b)
		assert.Equal(t, c.want, IsSameFailure(c.b, c.a), "%.40q and %.40q", c.a, c.b)
	}
}
