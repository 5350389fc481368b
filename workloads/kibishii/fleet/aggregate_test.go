package fleet

import (
	"context"
	"net"
	"testing"
	"time"
)

// A slowConn delays each write by longer than the aggregator pauses.
type slowConn struct{ net.Conn }

const slowConnDelay = 2 * minWriteInterval

func (c slowConn) Write(b []byte) (int, error) {
	time.Sleep(slowConnDelay)
	return c.Conn.Write(b)
}

func TestAggregatorPausesAfterASlowWrite(t *testing.T) {
	c := newCluster(t, 1)
	e := c.etcd()
	e.Dial = func(ctx context.Context, network, address string) (net.Conn, error) {
		conn, err := new(net.Dialer).DialContext(ctx, network, address)
		return slowConn{conn}, err
	}
	s, err := e.connect(t.Context())
	c.must(err)
	defer s.close()
	op := new(openOperation)
	begun := time.Now()
	c.must(newAggregator(s).write(t.Context(), "1", op, Standing{Status: running}))
	if got, want := op.nextWrite.Sub(begun), slowConnDelay+minWriteInterval; got < want {
		t.Errorf("the next write may begin %v after this one, want at least %v", got, want)
	}
}
