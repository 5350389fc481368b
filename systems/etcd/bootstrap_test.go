package etcd

import (
	"context"
	"fmt"
	"net"
	"net/http"
	"net/http/httptest"
	"net/netip"
	"sync/atomic"
	"syscall"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/reckon-bench/reckon/reckon"
)

// etcd sorts its peers' URLs as text, in which 10.0.0.10:2380 precedes 10.0.0.1:2380.
func TestFirstMemberIsTheOneThatPeersAskFirst(t *testing.T) {
	for size, want := range map[int]string{1: "n1", 3: "n1", 9: "n1", 10: "n10", 31: "n10", 100: "n100"} {
		var members []reckon.Member
		for i := 1; i <= size; i++ {
			addr := netip.AddrFrom4([4]byte{10, 0, 0, byte(i)})
			members = append(members, reckon.Member{Name: fmt.Sprint("n", i), Addr: addr})
		}
		if got := new(etcd).FirstMember(members).Name; got != want {
			t.Errorf("%d members: got %s, want %s", size, got, want)
		}
	}
}

func TestAwaitPeerServer(t *testing.T) {
	for _, tc := range []struct {
		name                string
		failures            int
		err                 error
		interrupt           bool
		wantDials, wantGets int32
	}{
		{name: "it serves", wantDials: 1, wantGets: 1},
		{name: "it does not listen yet", failures: 3, err: syscall.ECONNREFUSED, wantDials: 4, wantGets: 1},
		{name: "it cannot be asked", failures: 3, err: syscall.ENETUNREACH, wantDials: 1},
		{name: "it has exited", failures: 3, err: syscall.ECONNREFUSED, interrupt: true, wantDials: 1},
	} {
		t.Run(tc.name, func(t *testing.T) {
			var dials, gets atomic.Int32
			server := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) { gets.Add(1) }))
			defer server.Close()
			ctx, cancel := context.WithCancel(t.Context())
			defer cancel()
			dial := func(ctx context.Context, network, _ string) (net.Conn, error) {
				if int(dials.Add(1)) > tc.failures {
					return new(net.Dialer).DialContext(ctx, network, server.Listener.Addr().String())
				}
				if tc.interrupt {
					cancel()
				}
				return nil, fmt.Errorf("host n1: %w", tc.err)
			}
			new(etcd).AwaitPeerServer(ctx, reckon.Member{Name: "n1", Addr: netip.MustParseAddr("127.0.0.1")}, dial)
			assert.Equal(t, tc.wantDials, dials.Load())
			assert.Equal(t, tc.wantGets, gets.Load())
		})
	}
}
