package etcd

import (
	"context"
	"net"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"golang.org/x/sys/unix"
	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"
)

// A client without pings has TCP wait for as long as it does by itself: gRPC makes ten seconds of a time
// of 0, and then closes a connection on which nothing is acknowledged.
func TestNoKeepaliveIsNone(t *testing.T) {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	require.NoError(t, err)
	server := grpc.NewServer()
	go func() { _ = server.Serve(l) }()
	defer server.Stop()
	for _, tc := range []struct {
		keepaliveConfig
		want int // ms of TCP_USER_TIMEOUT (tcp(7)); 0 is the kernel's own
	}{{keepaliveConfig{0, 3 * time.Second}, 0}, {keepaliveConfig{10 * time.Second, 3 * time.Second}, 3000}} {
		conns := make(chan *net.TCPConn, 10)
		c, err := grpc.NewClient("passthrough:"+l.Addr().String(), grpc.WithTransportCredentials(insecure.NewCredentials()), tc.option(),
			grpc.WithContextDialer(func(ctx context.Context, address string) (net.Conn, error) {
				conn, err := new(net.Dialer).DialContext(ctx, "tcp", address)
				if err == nil {
					conns <- conn.(*net.TCPConn)
				}
				return conn, err
			}))
		require.NoError(t, err)
		_ = c.Invoke(t.Context(), "/nothing", nil, nil) // refused, once there is a connection
		raw, err := (<-conns).SyscallConn()
		require.NoError(t, err)
		var got int
		if err := raw.Control(func(fd uintptr) { got, err = unix.GetsockoptInt(int(fd), unix.IPPROTO_TCP, unix.TCP_USER_TIMEOUT) }); err != nil || got != tc.want {
			t.Errorf("--client-keepalive %v: unacknowledged bytes close the connection after %d ms, want %d (%v)", tc.every, got, tc.want, err)
		}
		c.Close()
	}
}
