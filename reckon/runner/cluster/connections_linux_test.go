package cluster

import (
	"errors"
	"io"
	"net"
	"net/netip"
	"os"
	"slices"
	"syscall"
	"testing"
	"time"

	"github.com/reckon-bench/reckon/reckon/link"
	"github.com/reckon-bench/reckon/reckon/link/userspace"
	"github.com/reckon-bench/reckon/reckon/machine/host"
	"github.com/reckon-bench/reckon/reckon/machine/hosttest"
	"github.com/reckon-bench/reckon/reckon/worker"
)

var (
	ab, ac, cb = link.Path{From: "a", To: "b"}, link.Path{From: "a", To: "c"}, link.Path{From: "c", To: "b"}
	allPaths   = []link.Path{ab, ab.Back(), ac, ac.Back(), cb, cb.Back()}
	selections = [][]link.Path{{ab}, {ab, ab.Back()}, {ab, ac}, {ab, cb}, allPaths}
)

// A lab is three hosts with an echo server on each.
type lab struct {
	*testing.T
	*Connections
	fabric link.Fabric
}

func (l lab) must(err error) {
	l.Helper()
	if err != nil {
		l.Fatal(err)
	}
}

func newLab(t *testing.T) lab {
	hosttest.Need(t)
	l := lab{T: t}
	hub, err := host.New("hub")
	l.must(err)
	t.Cleanup(func() { hub.Close() })
	fabric, err := userspace.Start(hub, 1, os.Stderr)
	l.must(err)
	t.Cleanup(func() { fabric.Close() })
	byName := map[string]*host.Host{}
	for i, name := range []string{"a", "b", "c"} {
		made, err := host.Star(hub, []host.StarHost{{Name: name, Addr: netip.AddrFrom4([4]byte{10, 1, 0, byte(i + 1)})}})
		l.must(err)
		h := made[0]
		t.Cleanup(func() { h.Close() })
		l.must(fabric.Attach(t.Context(), []host.Port{h.Port()}))
		var server net.Listener
		l.must(h.Do(func() (err error) { server, err = net.Listen("tcp", ":7"); return err }))
		t.Cleanup(func() { server.Close() })
		go serveEcho(server)
		byName[name] = h
	}
	l.Connections, l.fabric = newConnections(byName), fabric
	return l
}

func serveEcho(server net.Listener) {
	for c, err := server.Accept(); err == nil; c, err = server.Accept() {
		go func() { io.Copy(c, c); c.Close() }()
	}
}

func (l lab) server(name string) netip.AddrPort {
	return netip.AddrPortFrom(l.hosts[name].Port().Addr, 7)
}

// connect returns a connection that has been seen to work. local may be nil.
func (l lab) connect(from string, local net.Addr, to netip.AddrPort) (c net.Conn) {
	l.Helper()
	l.must(l.hosts[from].Do(func() (err error) {
		c, err = (&net.Dialer{LocalAddr: local, Timeout: 30 * time.Second}).Dial("tcp", to.String())
		return err
	}))
	l.Cleanup(func() { c.Close() })
	l.wantEcho(c, nil)
	return c
}

func (l lab) connectAll() map[link.Path]net.Conn {
	all := map[link.Path]net.Conn{}
	for _, p := range allPaths {
		all[p] = l.connect(p.From, nil, l.server(p.To))
	}
	return all
}

var errSilence = os.ErrDeadlineExceeded

// wantEcho sends a byte, and expects it back or else the error.
func (l lab) wantEcho(c net.Conn, want error) {
	l.Helper()
	_, err := c.Write([]byte{1})
	if err == nil {
		patience := 30 * time.Second
		if want == errSilence {
			patience = 50 * time.Millisecond
		}
		l.must(c.SetReadDeadline(time.Now().Add(patience)))
		_, err = c.Read(make([]byte, 1))
	}
	if !errors.Is(err, want) {
		l.Errorf("%v to %v: %v, want %v", c.LocalAddr(), c.RemoteAddr(), err, want)
	}
}

// wantOnly expects the error on the selected paths, and an echo on the others.
func (l lab) wantOnly(open map[link.Path]net.Conn, selected []link.Path, want error) {
	l.Helper()
	for p, c := range open {
		if slices.Contains(selected, p) {
			l.wantEcho(c, want)
		} else {
			l.wantEcho(c, nil)
		}
	}
}

func TestDropSilencesOnlyTheSelectedConnections(t *testing.T) {
	l := newLab(t)
	if _, err := l.Drop(allPaths); !errors.Is(err, errNoConnection) {
		t.Errorf("without connections: %v", err)
	}
	for _, paths := range selections { // each round also shows that new connections work
		open := l.connectAll()
		verify, err := l.Drop(paths)
		l.must(err)
		l.wantOnly(open, paths, errSilence)
		_, err = verify()
		l.must(err)
	}
}

func TestDropWithoutEffectIsNotVerified(t *testing.T) {
	l := newLab(t)
	c := l.connect("a", nil, l.server("b"))
	end := host.FilteredConnection{Local: netip.MustParseAddrPort(c.LocalAddr().String()), Remote: l.server("b")}
	verify, err := l.watchSilence([]link.Path{ab}, map[host.FilteredConnection]string{end: "a"})
	l.must(err)
	l.wantEcho(c, nil)
	if seen, err := verify(); err == nil {
		t.Errorf("a working connection is verified: %s", seen)
	}
}

func TestPortsOfADroppedConnectionCanBeReused(t *testing.T) {
	l := newLab(t)
	c := l.connect("a", nil, l.server("b"))
	_, err := l.Drop([]link.Path{ab})
	l.must(err)
	l.must(errors.Join(c.(*net.TCPConn).SetLinger(0), c.Close())) // b keeps its end
	l.connect("a", c.LocalAddr(), l.server("b"))
}

// Applications reach etcd at localhost, through a translated address.
func TestRedirectedConnectionsAreFound(t *testing.T) {
	l := newLab(t)
	localhost := netip.MustParseAddrPort("127.0.0.1:2379")
	l.must(host.Redirect(l.hosts["a"], []worker.Redirect{{From: localhost, To: l.server("b")}}))
	c := l.connect("a", nil, localhost)
	_, err := l.Reset([]link.Path{ab}, "a")
	l.must(err)
	l.wantEcho(c, syscall.ECONNRESET)

	c = l.connect("a", nil, localhost)
	_, err = l.Drop([]link.Path{ab})
	l.must(err)
	l.wantEcho(c, errSilence)
	_, err = l.Reset([]link.Path{ab}, "b") // its RST does not arrive either
	l.must(err)
	l.wantEcho(c, errSilence)
}

func TestResetEndsOnlyTheSelectedConnections(t *testing.T) {
	l := newLab(t)
	for _, sockDestroy := range []string{"on", "off"} {
		t.Setenv("RECKON_TEST_SOCK_DESTROY", sockDestroy)
		for _, paths := range selections {
			open := l.connectAll()
			_, err := l.Reset(paths, "")
			l.must(err)
			l.wantOnly(open, paths, syscall.ECONNRESET)
		}
	}
}

func (l lab) refuse(paths ...link.Path) (end func()) {
	r, err := l.Refuse(l.Context(), paths, func([]link.Path) map[link.Path]bool { return nil })
	l.must(err)
	return func() {
		_, err := r.End(l.Context())
		l.must(err)
	}
}

func (l lab) wantRefused(paths ...link.Path) {
	l.Helper()
	for _, p := range allPaths {
		if !slices.Contains(paths, p) {
			l.connect(p.From, nil, l.server(p.To))
			continue
		}
		_, err := l.hosts[p.From].Dial(l.Context(), "tcp", l.server(p.To).String())
		if !errors.Is(err, syscall.ECONNREFUSED) {
			l.Errorf("%v: %v, want a refusal", p, err)
		}
	}
}

func TestRefuseKeepsOpenConnections(t *testing.T) {
	l := newLab(t)
	open := l.connectAll()
	for _, paths := range selections {
		end := l.refuse(paths...)
		l.wantRefused(paths...)
		l.wantOnly(open, nil, nil)
		end()
	}
}

func TestOverlappingRefusalsHealIndependently(t *testing.T) {
	l := newLab(t)
	first := l.refuse(ab)
	second := l.refuse(ab, cb)
	third := l.refuse(ab)
	first()
	l.wantRefused(ab, cb)
	second()
	l.wantRefused(ab)
	third()
	l.wantRefused()
}

// With 40 % loss, two SYNs would verify all ten ends in one run of 200.
func TestRefusalIsVerifiedOnALossyLink(t *testing.T) {
	l := newLab(t)
	_, err := link.NewNet(t.Context(), l.fabric, link.Matrix{ab: {Loss: 0.4}, ab.Back(): {Loss: 0.4}})
	l.must(err)
	for range 5 {
		l.refuse(ab)()
	}
}

func TestRefusalWithoutEffectIsNotVerified(t *testing.T) {
	l := newLab(t)
	if p, err := l.dialAny(t.Context(), allPaths, syscall.ECONNREFUSED); err == nil {
		t.Errorf("without a rule: got a refusal on %v, want an error", p)
	}
	_, err := link.NewNet(t.Context(), l.fabric, link.CutPaths(ab))
	l.must(err)
	if p, err := l.dialAny(t.Context(), []link.Path{ab}, syscall.ECONNREFUSED); err == nil {
		t.Errorf("on a cut path: got a refusal on %v, want an error", p)
	}
}
