package capture_test

import (
	"context"
	"encoding/binary"
	"fmt"
	"io"
	"net"
	"net/netip"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon/link"
	"github.com/reckon-bench/reckon/reckon/link/userspace"
	"github.com/reckon-bench/reckon/reckon/machine/capture"
	"github.com/reckon-bench/reckon/reckon/machine/host"
	"github.com/reckon-bench/reckon/reckon/machine/hosttest"
)

func TestMain(m *testing.M) { hosttest.Main(m) }

// lab is two hosts on a fabric, n1 with a socket that sends to one of n2.
type lab struct {
	hub    *host.Host
	hosts  []*host.Host
	fabric *userspace.Fabric
	dir    string
	out    net.Conn
	in     *net.UDPConn
}

func newLab(t *testing.T) *lab {
	t.Helper()
	hosttest.Need(t)
	hub, err := host.New("hub")
	require.NoError(t, err)
	l := &lab{hub: hub, dir: t.TempDir()}
	t.Cleanup(func() { hub.Close() })
	l.fabric, err = userspace.Start(hub, 1, io.Discard)
	require.NoError(t, err)
	t.Cleanup(func() { l.fabric.Close() })
	l.hosts, err = host.Star(hub, []host.StarHost{{Name: "n1", Addr: n1}, {Name: "n2", Addr: n2}})
	require.NoError(t, err)
	t.Cleanup(func() { host.CloseAll(l.hosts) })
	require.NoError(t, l.fabric.Attach(t.Context(), []host.Port{l.hosts[0].Port(), l.hosts[1].Port()}))
	err = l.hosts[1].Do(func() error {
		l.in, err = net.ListenUDP("udp4", &net.UDPAddr{Port: 9})
		return err
	})
	require.NoError(t, err)
	t.Cleanup(func() { l.in.Close() })
	l.out, err = l.hosts[0].Dial(t.Context(), "udp4", netip.AddrPortFrom(n2, 9).String())
	require.NoError(t, err)
	t.Cleanup(func() { l.out.Close() })
	return l
}

var n1, n2 = netip.MustParseAddr("10.1.0.1"), netip.MustParseAddr("10.1.0.2")

func (l *lab) capture(t *testing.T, limit int64) *capture.Capture {
	t.Helper()
	var sources []capture.Source
	for _, h := range l.hosts {
		f, err := os.Create(filepath.Join(l.dir, h.Name()+".pcapng"))
		require.NoError(t, err)
		sources = append(sources, capture.Source{Host: h, File: f})
	}
	c, err := capture.Start(l.hub, capture.Config{Head: head, Limit: limit, Drops: true}, sources)
	require.NoError(t, err)
	return c
}

// send sends the text from n1 to n2, and waits for it there unless it will be lost.
func (l *lab) send(t *testing.T, text string, arrives bool) {
	t.Helper()
	_, err := l.out.Write([]byte(text))
	require.NoError(t, err)
	if !arrives {
		return
	}
	l.in.SetReadDeadline(time.Now().Add(10 * time.Second))
	buf := make([]byte, 2000)
	n, err := l.in.Read(buf)
	require.NoError(t, err)
	require.Equal(t, text, string(buf[:n]))
}

// read lists the packets of a host's file: direction, payload, comments without their times.
func (l *lab) read(t *testing.T, name string) (packets []string) {
	t.Helper()
	file, err := os.ReadFile(filepath.Join(l.dir, name+".pcapng"))
	require.NoError(t, err)
	blocks(t, file)
	for ; len(file) > 0; file = file[binary.LittleEndian.Uint32(file[4:]):] {
		if binary.LittleEndian.Uint32(file) != 6 {
			continue
		}
		n := binary.LittleEndian.Uint32(file[20:])
		data := file[28 : 28+n]
		const udp = 14 + 20 + 8
		packet := fmt.Sprintf("%.20s", data[udp:])
		for o := file[28+(n+3)/4*4:]; ; {
			code := binary.LittleEndian.Uint16(o)
			length := binary.LittleEndian.Uint16(o[2:])
			value := string(o[4 : 4+length])
			if code == 0 {
				break
			}
			if code == 2 {
				packet = map[byte]string{1: "in ", 2: "out "}[value[0]] + packet
			} else {
				_, text, timed := strings.Cut(value, " UTC  ")
				if !timed {
					text = value
				}
				packet += "; " + text
			}
			o = o[4+(length+3)/4*4:]
		}
		packets = append(packets, packet)
	}
	return packets
}

// Every packet is in the files of both hosts, in order. Events of the run are comments on the first
// packet after them, and packets sent into a cut are marked as lost.
func TestCapture(t *testing.T) {
	l := newLab(t)
	links, err := link.NewNet(t.Context(), l.fabric, link.Matrix{})
	require.NoError(t, err)
	c := l.capture(t, 1<<20)
	l.send(t, "one", true)
	c.Note(time.Now(), "struck leader: killed n2")
	c.Note(time.Now(), "n1 leads term 3")
	l.send(t, "two", true)

	cut := []link.Path{{From: "n1", To: "n2"}}
	heal, err := links.Degrade(t.Context(), link.Matrix{cut[0]: {Cut: true}})
	require.NoError(t, err)
	c.Cut(time.Now(), cut)
	l.send(t, "three", false)
	c.Cut(time.Now(), nil)
	require.NoError(t, heal(context.Background()))
	l.send(t, "four", true)
	c.Note(time.Now(), "phase done")

	accounts, err := c.Close()
	require.NoError(t, err)
	const noted = "; struck leader: killed n2; n1 leads term 3"
	if d := cmp.Diff([]string{"out one", "out two" + noted, "out three; lost: n1>n2 is cut", "out four"}, l.read(t, "n1")); d != "" {
		t.Errorf("n1: %s", d)
	}
	if d := cmp.Diff([]string{"in one", "in two" + noted, "in four"}, l.read(t, "n2")); d != "" {
		t.Errorf("n2: %s", d)
	}
	if assert.Len(t, accounts, 2) {
		assert.Equal(t, uint64(4), accounts[0].Packets)
		assert.Equal(t, uint64(3), accounts[1].Packets)
		assert.Zero(t, accounts[0].Dropped)
	}
	// Notes after the last packet are kept.
	b, err := os.ReadFile(filepath.Join(l.dir, "n2.pcapng"))
	assert.NoError(t, err, "the last note is missing")
	assert.Contains(t, string(b), "phase done", "the last note is missing")
	again, err := c.Close()
	assert.Nil(t, again, "closed again")
	assert.NoError(t, err, "closed again")
}

// The packets that the fabric reports as dropped are marked, those and no others, with the reason.
func TestDropsAreMarked(t *testing.T) {
	l := newLab(t)
	there := link.Path{From: "n1", To: "n2"}
	shape := func(s link.Shape) {
		t.Helper()
		require.NoError(t, l.fabric.Apply(t.Context(), link.Matrix{there: s}))
	}
	// counters returns them once so many packets have reached the fabric.
	counters := func(packets uint64) link.Counters {
		t.Helper()
		for deadline := time.Now().Add(time.Minute); ; {
			all, err := l.fabric.Counters(t.Context())
			require.NoError(t, err)
			if all[there].Packets >= packets {
				return all[there]
			}
			if time.Now().After(deadline) {
				t.Fatalf("%d packets have reached the fabric, want %d", all[there].Packets, packets)
			}
		}
	}
	shape(link.Shape{Loss: 0.3})
	_, _, err := l.fabric.Drops(t.Context())
	require.NoError(t, err)   // recording starts here
	capture.HoldUntilClose(t) // a busy machine may report the drops late
	c := l.capture(t, 1<<20)
	// report passes the drops on. The fabric stops recording them a second after it was last asked.
	report := func() {
		t.Helper()
		drops, omitted, err := l.fabric.Drops(t.Context())
		require.NoError(t, err)
		require.Zero(t, omitted)
		c.Drops(drops)
	}
	const sent = 200
	for i := range sent {
		l.send(t, fmt.Sprintf("number %d", i), false)
	}
	report()
	shape(link.Shape{MTU: 1000})
	l.send(t, "large"+strings.Repeat(".", 1000), false)
	shape(link.Shape{Delay: time.Hour})
	l.send(t, "under way", false)
	counters(sent + 2)
	report()
	shape(link.Shape{Cut: true})
	report()
	shape(link.Shape{Rate: 1000}) // whose queue holds 64 full packets
	const slow = 70
	for i := range slow {
		l.send(t, fmt.Sprintf("slow %-1467d", i), false)
	}
	n := counters(sent + 2 + slow)
	report()
	_, err = c.Close()
	require.NoError(t, err)
	arrived := map[string]bool{}
	for _, p := range l.read(t, "n2") {
		arrived[strings.TrimPrefix(p, "in ")] = true
	}
	comments := map[string]uint64{}
	for _, p := range l.read(t, "n1") {
		payload, comment, marked := strings.Cut(strings.TrimPrefix(p, "out "), "; ")
		if marked {
			comments[comment]++
		}
		if strings.HasPrefix(payload, "number") && marked == arrived[payload] {
			t.Errorf("%q: marked as lost %v, arrived %v", payload, marked, arrived[payload])
		}
	}
	want := map[string]uint64{
		"lost: n1>n2 is lossy": n.Lost - 1, "lost: n1>n2 drops packets above its MTU": 1,
		"lost: n1>n2 has a full queue": n.Overflow, "lost: n1>n2 was cut while the packet was under way": 1,
	}
	d := cmp.Diff(want, comments)
	assert.Empty(t, d, "counted %+v, marked", n)
	assert.GreaterOrEqual(t, n.Lost, uint64(2), "counted %+v, marked", n)
	assert.NotZero(t, n.Overflow, "counted %+v, marked", n)
}

// A capture whose file is full lets the packets pass and counts them.
func TestCaptureIsFull(t *testing.T) {
	l := newLab(t)
	c := l.capture(t, capture.LeastLimit)
	const sent = 100
	for i := range sent {
		l.send(t, fmt.Sprintf("%d %s", i, strings.Repeat(".", 1200)), true)
	}
	accounts, err := c.Close()
	require.NoError(t, err)
	for _, a := range accounts {
		assert.NotZero(t, a.Packets, "%+v", a)
		assert.NotZero(t, a.Unwritten, "%+v", a)
		assert.Equal(t, uint64(sent), a.Packets+a.Unwritten+a.Dropped, "%+v", a)
		assert.LessOrEqual(t, a.Bytes, int64(capture.LeastLimit), "%+v", a)
	}
}

// If the interface does not exist the error says so, and no process is left.
func TestCaptureRefuses(t *testing.T) {
	l := newLab(t)
	f, err := os.Create(filepath.Join(l.dir, "x"))
	require.NoError(t, err)
	h := head
	h.Interface = "eth7"
	_, err = capture.Start(l.hub, capture.Config{Head: h, Limit: 1 << 20}, []capture.Source{{Host: l.hosts[0], File: f}})
	assert.ErrorContains(t, err, "at n1: find interface eth7: no such device")
}
