package host_test

import (
	"context"
	"errors"
	"io"
	"net"
	"net/netip"
	"os"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon/link/userspace"
	"github.com/reckon-bench/reckon/reckon/machine/host"
	"github.com/reckon-bench/reckon/reckon/machine/hosttest"
	"github.com/reckon-bench/reckon/reckon/worker"
)

// newHosts returns a server that echoes TCP and UDP at its port 7, and two clients.
func newHosts(t *testing.T) (server, a, b *host.Host) {
	hosttest.Need(t)
	hub, err := host.New("hub")
	require.NoError(t, err)
	t.Cleanup(func() { hub.Close() })
	fabric, err := userspace.Start(hub, 1, os.Stderr)
	require.NoError(t, err)
	t.Cleanup(func() { fabric.Close() })
	var seats []host.StarHost
	for i, name := range []string{"server", "a", "b"} {
		seats = append(seats, host.StarHost{Name: name, Addr: netip.AddrFrom4([4]byte{10, 1, 0, byte(i + 1)})})
	}
	hosts, err := host.Star(hub, seats)
	require.NoError(t, err)
	for _, h := range hosts {
		t.Cleanup(func() { h.Close() })
		require.NoError(t, fabric.Attach(t.Context(), []host.Port{h.Port()}))
	}
	serveEcho(t, hosts[0])
	return hosts[0], hosts[1], hosts[2]
}

func serveEcho(t *testing.T, h *host.Host) {
	var tcp net.Listener
	var udp net.PacketConn
	require.NoError(t, h.Do(func() (err error) { tcp, err = net.Listen("tcp4", ":7"); return err }))
	require.NoError(t, h.Do(func() (err error) { udp, err = net.ListenPacket("udp4", ":7"); return err }))
	t.Cleanup(func() { tcp.Close(); udp.Close() })
	go func() {
		for c, err := tcp.Accept(); err == nil; c, err = tcp.Accept() {
			go func() { io.Copy(c, c); c.Close() }()
		}
	}()
	go func() {
		b := make([]byte, 1)
		for _, from, err := udp.ReadFrom(b); err == nil; _, from, err = udp.ReadFrom(b) {
			udp.WriteTo(b, from)
		}
	}()
}

var (
	echoAddr   = netip.MustParseAddrPort("10.1.0.1:7")
	errSilence = errors.New("silence")
)

// expect runs try, and expects it to end with want. It waits only briefly if it expects silence.
func expect(t *testing.T, what string, want error, try func(context.Context) error) {
	t.Helper()
	patience := time.Minute
	if want == errSilence {
		patience = 50 * time.Millisecond
	}
	ctx, cancel := context.WithTimeout(t.Context(), patience)
	defer cancel()
	got := try(ctx)
	if errors.Is(got, os.ErrDeadlineExceeded) || errors.Is(got, context.DeadlineExceeded) {
		got = errSilence
	}
	if !errors.Is(got, want) {
		t.Fatalf("%s: got %v, want %v", what, got, want)
	}
}

func echo(ctx context.Context, c net.Conn) error {
	deadline, _ := ctx.Deadline()
	_, err := c.Write([]byte{1})
	if err = errors.Join(err, c.SetReadDeadline(deadline)); err == nil {
		_, err = c.Read(make([]byte, 1))
	}
	return err
}

func expectEcho(t *testing.T, c net.Conn, want error) {
	t.Helper()
	expect(t, "echo to "+c.LocalAddr().String(), want, func(ctx context.Context) error { return echo(ctx, c) })
}

// connect opens a connection and sends a byte through it. It expects the echo, or else the error.
func connect(t *testing.T, from *host.Host, network string, to netip.AddrPort, want error) (c net.Conn) {
	t.Helper()
	expect(t, network+" from "+from.Name()+" to "+to.String(), want, func(ctx context.Context) (err error) {
		if c, err = from.Dial(ctx, network, to.String()); err != nil {
			return err
		}
		t.Cleanup(func() { c.Close() })
		return echo(ctx, c)
	})
	return c
}

func TestRefuseAffectsOnlyNewConnectionsOfItsSources(t *testing.T) {
	server, a, b := newHosts(t)
	const refused = syscall.ECONNREFUSED
	for name, c := range map[string]struct {
		refuse       func() (func() error, error)
		fromA, fromB error
	}{
		"all hosts": {func() (func() error, error) { return host.Refuse(server) }, refused, refused},
		"no source": {func() (func() error, error) { return host.RefuseFrom(server, nil) }, nil, nil},
		"one source": {
			func() (func() error, error) { return host.RefuseFrom(server, []netip.Addr{a.Port().Addr}) },
			refused, nil,
		},
	} {
		t.Run(name, func(t *testing.T) {
			open := connect(t, a, "tcp", echoAddr, nil)
			accept, err := c.refuse()
			require.NoError(t, err)
			connect(t, a, "tcp", echoAddr, c.fromA)
			connect(t, b, "tcp", echoAddr, c.fromB)
			connect(t, server, "tcp", echoAddr, nil)
			connect(t, a, "udp", echoAddr, nil)
			expectEcho(t, open, nil)
			require.NoError(t, accept())
			connect(t, a, "tcp", echoAddr, nil)
		})
	}
}

func TestSilenceLastsUntilItsLastRuleIsRemoved(t *testing.T) {
	server, a, _ := newHosts(t)
	open := connect(t, a, "tcp", echoAddr, nil)
	first, err := host.Silence(server)
	require.NoError(t, err)
	second, err := host.Silence(server)
	require.NoError(t, err)
	require.NoError(t, first())
	expectEcho(t, open, errSilence)
	connect(t, a, "tcp", echoAddr, errSilence)
	connect(t, a, "udp", echoAddr, nil)
	connect(t, server, "tcp", echoAddr, nil)
	require.NoError(t, second())
	connect(t, a, "tcp", echoAddr, nil)
}

// The connection is the last of more than fit into one netlink message, and a later call must keep it.
func TestDropFindsOneConnectionAmongThousands(t *testing.T) {
	server, a, _ := newHosts(t)
	dropped := connect(t, a, "tcp", echoAddr, nil)
	kept := connect(t, a, "tcp", echoAddr, nil)
	var all []host.FilteredConnection
	for port := range uint16(5000) { // below the ephemeral ports
		all = append(all, host.FilteredConnection{Local: echoAddr, Remote: netip.AddrPortFrom(a.Port().Addr, port+1)})
	}
	remote := netip.MustParseAddrPort(dropped.LocalAddr().String())
	require.NoError(t, host.Drop(server, append(all, host.FilteredConnection{Local: echoAddr, Remote: remote})))
	require.NoError(t, host.Drop(server, all[:1]))
	expectEcho(t, dropped, errSilence)
	expectEcho(t, kept, nil)
	connect(t, a, "tcp", echoAddr, nil)
}

func TestRedirectTranslatesOnlyItsProtocolAndPort(t *testing.T) {
	_, a, b := newHosts(t)
	tcp := netip.MustParseAddrPort("127.0.0.1:2379")
	udp := netip.MustParseAddrPort("127.0.0.1:53")
	require.NoError(t, host.Redirect(a, []worker.Redirect{{From: tcp, To: echoAddr}, {From: udp, To: echoAddr, UDP: true}}))
	connect(t, a, "tcp", tcp, nil)
	connect(t, a, "udp", udp, nil)
	connect(t, a, "tcp", udp, syscall.ECONNREFUSED)
	connect(t, a, "udp", tcp, syscall.ECONNREFUSED)
	connect(t, b, "tcp", tcp, syscall.ECONNREFUSED)
}
