package observe

import (
	"context"
	"errors"
	"io"
	"net"
	"net/netip"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestDetourAvoidsOnlyAStalledMember(t *testing.T) {
	var d detour
	dial := d.wrap(func(context.Context, string, string) (net.Conn, error) {
		conn, far := net.Pipe()
		go func() { _, _ = io.Copy(io.Discard, far) }()
		return conn, nil
	})
	connect := func(address string) net.Conn {
		conn, err := dial(t.Context(), "tcp", address)
		require.NoError(t, err, "dial %s", address)
		t.Cleanup(func() { conn.Close() })
		return conn
	}
	first := connect("10.1.0.1:2379")
	second := connect("10.1.0.2:2379")
	d.setStalled(netip.MustParseAddr("10.1.0.1"), true)
	d.setStalled(netip.MustParseAddr("10.1.0.2"), false)
	if _, err := first.Read(make([]byte, 1)); !errors.Is(err, io.ErrClosedPipe) {
		t.Errorf("read from the stalled member: got %v, want a closed connection", err)
	}
	if _, err := second.Write([]byte("x")); err != nil {
		t.Errorf("write to the other member: got %v, want no error", err)
	}
	if _, err := dial(t.Context(), "tcp", "10.1.0.1:2379"); err == nil {
		t.Error("dial the stalled member: got a connection, want an error")
	}
	d.setStalled(netip.MustParseAddr("10.1.0.1"), false)
	connect("10.1.0.1:2379")
}
