package cluster

import (
	"bytes"
	"context"
	"errors"
	"net"
	"net/netip"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"github.com/vishvananda/netlink"
	"golang.org/x/sys/unix"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/link"
	"github.com/reckon-bench/reckon/reckon/machine/capture"
	"github.com/reckon-bench/reckon/reckon/machine/host"
	"github.com/reckon-bench/reckon/reckon/machine/testenv"
)

// cut cuts the paths as injection i and returns its heal.
func (l *linkLab) cut(i int, mode reckon.CutMode, paths ...link.Path) (heal func()) {
	l.Helper()
	h, err := l.links.Cut(l.Context(), labInjection{l, i}, paths, mode)
	if err != nil {
		l.Fatal(err)
	}
	return l.took(i, h)
}

// took records that injection i took effect and returns its heal.
func (l *linkLab) took(i int, h func(context.Context) error) (heal func()) {
	data := map[string]float64{"strike": float64(i)}
	l.Event(history.Event{Kind: history.Injected, Data: data})
	return func() {
		l.Helper()
		if err := h(l.Context()); err != nil {
			l.Fatal(err)
		}
		l.Event(history.Event{Kind: history.Healed, Data: data})
	}
}

// isolated returns every path from and to the host.
func isolated(name string) []link.Path {
	var others []string
	for _, n := range []string{"n1", "n2", "n3"} {
		if n != name {
			others = append(others, n)
		}
	}
	return link.Cut([]string{name}, others).Paths()
}

// connect joins two hosts by TCP, and returns both ends.
func (l *linkLab) connect(from, to string) (a, b net.Conn) {
	l.Helper()
	var listener net.Listener
	address := netip.AddrPortFrom(l.hosts[to].Port().Addr, 7000).String()
	if err := l.hosts[to].Do(func() (err error) { listener, err = net.Listen("tcp", address); return err }); err != nil {
		l.Fatal(err)
	}
	defer listener.Close()
	a, err := l.hosts[from].Dial(l.Context(), "tcp", address)
	if err == nil {
		b, err = listener.Accept()
	}
	if err != nil {
		l.Fatal(err)
	}
	l.Cleanup(func() { a.Close(); b.Close() })
	return a, b
}

// A connection that uses a path that is cut by reset ends at both ends at once; by drop, it learns
// nothing. Others live on.
func TestCutByReset(t *testing.T) {
	t.Parallel()
	if err := host.CanReset(); err != nil {
		testenv.Skip(t, err)
	}
	l := newLabOf(t, wires, honest)
	l.survey(wires)
	a, b := l.connect("n1", "n2")
	c, d := l.connect("n1", "n3")
	heal := l.cut(0, reckon.Drop, path("n1", "n2"), path("n2", "n1"))
	for _, end := range []net.Conn{a, b} {
		require.NoError(t, end.SetReadDeadline(time.Now()))
		if _, err := end.Read(make([]byte, 1)); !errors.Is(err, context.DeadlineExceeded) && !isTimeout(err) {
			t.Errorf("after a drop a read says %v", err)
		}
		require.NoError(t, end.SetReadDeadline(time.Time{}))
	}
	heal()
	heal = l.cut(1, reckon.Reset, path("n2", "n1")) // one way is enough: no connection lives on half a path
	for _, end := range []net.Conn{a, b} {
		// The end that is reset first says so to the other, which may hear it before its own turn.
		if _, err := end.Read(make([]byte, 1)); !errors.Is(err, syscall.ECONNABORTED) && !errors.Is(err, syscall.ECONNRESET) {
			t.Errorf("after a reset a read says %v", err)
		}
	}
	if _, err := c.Write([]byte("x")); err != nil {
		t.Errorf("a connection beside the cut: %v", err)
	}
	if _, err := d.Read(make([]byte, 1)); err != nil {
		t.Errorf("a connection beside the cut: %v", err)
	}
	heal()
	why, injections := l.verdict()
	if len(why) > 0 {
		t.Errorf("found out: %q", why)
	}
	seen := strings.Join(injections[1].Seen, "\n")
	assert.Contains(t, seen, "of connections were reset at 2 hosts, and none is left", "seen")
	assert.True(t, injections[1].Verified, "seen")
}

// What a reset sends into the cut is marked as lost in captures.
func TestCapturesMarkResets(t *testing.T) {
	t.Parallel()
	if err := host.CanReset(); err != nil {
		testenv.Skip(t, err)
	}
	l := newLabOf(t, wires, honest)
	l.verifier.Fabric = uncounted{l.verifier.Fabric} // so that it sends no probes, which would be lost too
	l.links.Packets = &capture.Set{}
	f, err := os.Create(filepath.Join(t.TempDir(), "n1.pcapng"))
	require.NoError(t, err)
	head := capture.Head{Interface: "eth0", Names: map[netip.Addr]string{}}
	for name, h := range l.hosts {
		head.Names[h.Port().Addr] = name
	}
	sources := []capture.Source{{Host: l.hosts["n1"], File: f}}
	k, err := capture.Start(l.hosts["n3"], capture.Config{Head: head, Limit: 1 << 20}, sources)
	require.NoError(t, err)
	l.links.Packets.Add(k, l.net)
	l.connect("n1", "n2")
	l.cut(0, reckon.Reset, path("n1", "n2"), path("n2", "n1"))
	_, err = k.Close()
	require.NoError(t, err)
	b, err := os.ReadFile(f.Name())
	assert.NoError(t, err)
	assert.True(t, bytes.Contains(b, []byte("lost: n1>n2 is cut")), "no packet is marked, %v", err)
}

// uncounted is a fabric whose counters cannot be read.
type uncounted struct{ link.Fabric }

func (uncounted) Counters(context.Context) (map[link.Path]link.Counters, error) {
	return nil, errors.ErrUnsupported
}

// The end of the load may cancel a cut while the heal of the one before it is being verified.
func TestCancelledCutNeverReachesTheFabric(t *testing.T) {
	t.Parallel()
	var cuts atomic.Int32
	l := newLabOf(t, wires, func(_ link.Path, s link.Shape) link.Shape {
		if s.Cut {
			cuts.Add(1)
		}
		return s
	})
	ctx, cancel := context.WithCancelCause(t.Context())
	loadEnded := errors.New("the load ended")
	cancel(loadEnded)
	_, err := l.links.Cut(ctx, labInjection{l, 0}, []link.Path{n1n2}, reckon.Drop)
	assert.ErrorIs(t, err, loadEnded)
	assert.Zero(t, cuts.Load())
}

// A cut that is cancelled while the fabric applies it may drop the probes of an earlier heal.
func TestCutThatIsTakenBackCountsAsAChange(t *testing.T) {
	t.Parallel()
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	v := hostlessVerifier(t, link.Shape{})
	var err error
	v.Net, err = link.NewNet(ctx, cancelledByCut{cancel: cancel}, link.Matrix{})
	require.NoError(t, err)
	before := v.snapshot()
	_, err = NewLinks(LinksConfig{Net: v.Net, Verifier: v}).Cut(ctx, labInjection{}, []link.Path{n1n2}, reckon.Drop)
	unchanged := v.unchangedSince(before, n1n2)
	assert.Error(t, err)
	assert.False(t, unchanged)
}

// cancelledByCut is a fabric whose caller gives up while it applies a cut of n1>n2.
type cancelledByCut struct {
	link.Fabric
	cancel func()
}

func (c cancelledByCut) Apply(ctx context.Context, m link.Matrix) error {
	if m[n1n2].Cut {
		c.cancel()
	}
	return ctx.Err()
}

func isTimeout(err error) bool {
	var n net.Error
	return errors.As(err, &n) && n.Timeout()
}

// carriers is a fabric that counts nothing of what is sent to a host that is down, as a kernel's
// does.
type carriers struct {
	link.Fabric
	downs *host.Holds

	mu   sync.Mutex
	last map[link.Path]link.Counters
}

func (c *carriers) Counters(ctx context.Context) (map[link.Path]link.Counters, error) {
	now, err := c.Fabric.Counters(ctx)
	c.mu.Lock()
	defer c.mu.Unlock()
	down := c.downs.Held()
	for p := range now {
		if down[p.To] {
			now[p] = c.last[p]
		}
	}
	c.last = now
	return now, err
}

// An interface that is down carries nothing, whoever sends from there is told, and Links says so;
// when the last who holds it down lets go, all is as before.
func TestCutByLinkDown(t *testing.T) {
	t.Run("counted", func(t *testing.T) { testLinkDown(t, newLabOf(t, wires, honest)) })
	t.Run("not counted", func(t *testing.T) {
		l := newLabOf(t, wires, honest)
		l.verifier.Fabric = &carriers{Fabric: l.verifier.Fabric, downs: l.links.Downs}
		testLinkDown(t, l)
	})
}

func testLinkDown(t *testing.T, l *linkLab) {
	t.Parallel()
	l.survey(wires)
	a, b := l.connect("n1", "n2")
	first := l.cut(0, reckon.LinkDown, isolated("n1")...)
	l.verifier.Wait()
	second := l.cut(1, reckon.LinkDown, isolated("n1")...)
	dropped := l.cut(2, reckon.Drop, path("n1", "n2"))
	for _, p := range isolated("n1") {
		if !l.net.Links()[p].Cut {
			t.Errorf("the links say that %s is not cut", p)
		}
	}
	first()
	l.verifier.Wait()
	if _, err := l.hosts["n1"].Dial(t.Context(), "tcp", l.hosts["n2"].Port().Addr.String()+":1"); !errors.Is(err, syscall.ENETUNREACH) {
		t.Errorf("while another injection holds it down, who sends is told %v", err)
	}
	second()
	dropped()
	if _, err := a.Write([]byte("x")); err != nil {
		t.Error(err)
	}
	if _, err := b.Read(make([]byte, 1)); err != nil {
		t.Errorf("a connection does not outlive it: %v", err)
	}
	why, injections := l.verdict()
	if len(why) > 0 {
		t.Errorf("found out: %q", why)
	}
	for i, want := range []string{"eth0 of n1 is down; no probe could even be sent on n1>n2 n1>n3; eth0 of n1 is still held down by another fault; 4 paths are still cut", "eth0 of n1 is down; eth0 of n1 is up again; probes pass", "probes pass n1>n2"} {
		seen := strings.Join(injections[i].Seen, "; ")
		for w := range strings.SplitSeq(want, "; ") {
			if !strings.Contains(seen, w) {
				t.Errorf("injection %d: nobody saw %q in %s", i, w, seen)
			}
		}
		if !injections[i].Verified {
			t.Errorf("injection %d is not verified: %s", i, seen)
		}
	}
}

func TestLinkDownIsForAllPathsOfAHost(t *testing.T) {
	t.Parallel()
	l := newLabOf(t, wires, honest)
	for _, paths := range [][]link.Path{
		{path("n1", "n2"), path("n2", "n1")},
		isolated("n1")[:3],
		slices.Concat(isolated("n1"), []link.Path{path("n2", "n3")}),
	} {
		_, err := l.links.Cut(t.Context(), labInjection{l, 0}, paths, reckon.LinkDown)
		assert.ErrorContains(t, err, "exactly one host", "%v", paths)
	}
	if l.net.Links().String() != wires.String() {
		t.Errorf("a cut that was refused has changed the links:\n%s", l.net.Links())
	}
}

// A cut made where packets are sent turns into an error of the sender's, as an OUTPUT rule does:
// that is no cut.
func TestCutWhichTheSenderIsToldOfIsFoundOut(t *testing.T) {
	for kind, want := range map[int]string{
		unix.RTN_PROHIBIT:    "failed: struck, but probe n1>n2:",
		unix.RTN_UNREACHABLE: "failed: struck, but n1 would not send to n2, though its interface is up",
	} {
		t.Run(want, func(t *testing.T) {
			t.Parallel()
			testSenderIsTold(t, kind, want)
		})
	}
}

func testSenderIsTold(t *testing.T, kind int, want string) {
	l := newLabOf(t, wires, honest)
	l.survey(wires)
	to := &net.IPNet{IP: l.hosts["n2"].Port().Addr.AsSlice(), Mask: net.CIDRMask(32, 32)}
	require.NoError(t, l.hosts["n1"].Netlink().RouteAdd(&netlink.Route{Dst: to, Type: kind}))
	l.cut(0, reckon.Drop, path("n1", "n2"))
	why, _ := l.verdict()
	assert.NotEmpty(t, why)
	assert.Contains(t, strings.Join(why, "\n"), want)
}

// A session at the prompt has no verifier.
func TestLinksWorkWithoutAVerifier(t *testing.T) {
	net := hostlessVerifier(t, link.Shape{}).Net
	links := NewLinks(LinksConfig{Clock: stopped{}, Net: net})
	heal, err := links.Cut(t.Context(), labInjection{lab: &linkLab{}}, []link.Path{n1n2}, reckon.Drop)
	if err == nil {
		err = heal(t.Context())
	}
	if err != nil {
		t.Error(err)
	}
	links.Verifier.countChange(link.CutPaths(n1n2))
	links.Verifier.Wait()
}
