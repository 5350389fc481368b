package host_test

import (
	"errors"
	"net"
	"net/netip"
	"strings"
	"syscall"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon/machine/host"
	"github.com/reckon-bench/reckon/reckon/machine/testenv"
)

// Only another process has the socket, and it is blocked in a read. A connection that waits in the listener's queue
// has no process, and must not count as left over.
func TestResetWithoutSockDestroyWakesAnotherProcess(t *testing.T) {
	t.Setenv("RECKON_TEST_SOCK_DESTROY", "off")
	n1 := newHost(t, "n1")
	if err := host.CanReset(); err != nil {
		testenv.SkipIfRefused(t, err)
	}
	must := func(err error) {
		t.Helper()
		require.NoError(t, err)
	}
	server := netip.MustParseAddrPort("127.0.0.2:80")
	var l net.Listener
	must(n1.Do(func() (err error) { l, err = net.Listen("tcp", server.String()); return err }))
	defer l.Close()
	client, err := n1.Dial(t.Context(), "tcp", server.String())
	must(err)
	served, err := l.Accept()
	must(err)
	defer served.Close()
	socket, err := client.(*net.TCPConn).File()
	must(err)
	var complaint strings.Builder
	cat, err := n1.Start(host.Command{
		Path: "/bin/cat", Args: []string{"cat"}, Stdin: socket, Stdout: socket, Stderr: &complaint,
	})
	must(errors.Join(err, socket.Close(), client.Close()))
	_, err = served.Write([]byte{1})
	must(err)
	_, err = served.Read(make([]byte, 1)) // cat has started
	must(err)

	n, err := n1.Reset(server.Addr())
	require.Equal(t, 1, n)
	require.NoError(t, err)
	if <-cat.Done(); cat.Err() == nil {
		t.Errorf("cat: got a clean end %q, want an error", &complaint)
	}
	if _, err := served.Read(make([]byte, 1)); !errors.Is(err, syscall.ECONNRESET) {
		t.Errorf("the peer: got %v, want a reset", err)
	}

	queued, err := n1.Dial(t.Context(), "tcp", server.String())
	must(err)
	defer queued.Close()
	n, err = n1.Connections(netip.MustParseAddr("127.0.0.1"))
	assert.Zero(t, n, "with a connection that is not accepted")
	assert.NoError(t, err, "with a connection that is not accepted")
}
