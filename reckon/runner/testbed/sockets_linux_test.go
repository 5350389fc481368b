package testbed

import (
	"fmt"
	"maps"
	"math"
	"net"
	"net/netip"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/vishvananda/netlink"
	"golang.org/x/sys/unix"

	"github.com/reckon-bench/reckon/reckon/link"
	"github.com/reckon-bench/reckon/reckon/machine/host"
	"github.com/reckon-bench/reckon/reckon/machine/hosttest"
	"github.com/reckon-bench/reckon/reckon/machine/testenv"
	"github.com/reckon-bench/reckon/reckon/plan"
)

// A listener that reads nothing makes the sender's socket fill up.
func TestSocketSampleHasTheUnsentBytesOfEachPath(t *testing.T) {
	bed := twoNodes(t, "userspace", link.CongestionHost)
	sampler, err := bed.newSocketSampler()
	if err != nil {
		testenv.SkipIfRefused(t, err)
	}
	defer sampler.close()
	var listener net.Listener // of both families, so that its sockets are listed under IPv6
	require.NoError(t, bed.Hosts["n2"].Do(func() (err error) { listener, err = net.Listen("tcp", ":80"); return err }))
	defer listener.Close()
	dialed, err := bed.Hosts["n1"].Dial(t.Context(), "tcp", "10.1.0.2:80")
	require.NoError(t, err)
	defer dialed.Close()
	accepted, err := listener.Accept()
	require.NoError(t, err)
	defer accepted.Close()
	forward := link.Path{From: "n1", To: "n2"}
	for _, tc := range []struct {
		conn net.Conn
		path link.Path
	}{{dialed, forward}, {accepted, forward.Back()}} {
		paths, err := sampler.sample()
		require.NoError(t, err, "%s before writing: want no unsent bytes", tc.path)
		require.Zero(t, paths[tc.path].Unsent, "%s before writing: want no unsent bytes", tc.path)
		go tc.conn.Write(make([]byte, 32<<20)) // ends when the connection is closed
		var got link.Sockets
		for deadline := time.Now().Add(30 * time.Second); got.Unsent == 0 || got.Segments == 0; {
			paths, err := sampler.sample()
			require.NoError(t, err, "%s: %+v; want unsent bytes and segments", tc.path, got)
			require.False(t, time.Now().After(deadline),
				"%s: got %+v, %v, want unsent bytes and segments", tc.path, got, err)
			got.Unsent, got.Segments = paths[tc.path].Unsent, got.Segments+paths[tc.path].Segments
		}
	}
}

func TestSocketsAreSummedByPath(t *testing.T) {
	type sockets = []*netlink.InetDiagTCPInfoResp
	type info = netlink.TCPInfo
	const n1, n2, open = "10.1.0.1", "10.1.0.2", unix.BPF_TCP_ESTABLISHED
	socket := func(cookie uint32, to string, state *info) *netlink.InetDiagTCPInfoResp {
		id := netlink.SocketID{Destination: net.ParseIP(to), Cookie: [2]uint32{cookie}} // a mapped address
		return &netlink.InetDiagTCPInfoResp{InetDiagMsg: &netlink.Socket{ID: id}, TCPInfo: state}
	}
	names := map[netip.Addr]string{netip.MustParseAddr(n1): "n1", netip.MustParseAddr(n2): "n2"}
	sampler := &socketSampler{names: names, smallBuffer: 4096}
	for _, step := range []struct {
		name string
		ofN1 sockets
		want link.Sockets
	}{
		{"two sockets", sockets{
			socket(1, n2, &info{State: open, Notsent_bytes: 100, Data_segs_out: 10, Total_retrans: 1}),
			socket(2, n2, &info{State: open, Notsent_bytes: 20, Data_segs_out: math.MaxUint32, Total_retrans: 2}),
		}, link.Sockets{Unsent: 120, Segments: 10 + math.MaxUint32, Retransmitted: 3}},
		{"one timeout, two timeouts, and a counter that wraps", sockets{
			socket(1, n2, &info{State: open, Notsent_bytes: 100, Data_segs_out: 15, Total_retrans: 2, Retransmits: 1}),
			socket(2, n2, &info{State: open, Notsent_bytes: 20, Data_segs_out: 1, Total_retrans: 4, Retransmits: 2}),
		}, link.Sockets{Unsent: 100, Segments: 7, Retransmitted: 3}},
		{"a full buffer, and sockets that do not count", sockets{
			socket(1, n2, &info{State: open, Data_segs_out: 16, Total_retrans: 2, Sndbuf_limited: 9}),
			socket(2, n2, &info{State: unix.BPF_TCP_FIN_WAIT1, Notsent_bytes: 20}),
			socket(3, n2, nil),
			socket(4, n1, &info{State: open, Notsent_bytes: 20}),
			socket(5, "127.0.0.1", &info{State: open, Notsent_bytes: 20}),
		}, link.Sockets{Segments: 1, FullBuffer: 4096}},
		{"a buffer that was full only before", sockets{
			socket(1, n2, &info{State: open, Data_segs_out: 16, Total_retrans: 2, Sndbuf_limited: 9}),
		}, link.Sockets{}},
	} {
		got := sampler.sumByPath(map[string]sockets{"n1": step.ofN1})
		if want := (map[link.Path]link.Sockets{{From: "n1", To: "n2"}: step.want}); !maps.Equal(got, want) {
			t.Errorf("%s: got %+v, want %+v", step.name, got, want)
		}
	}
}

// BenchmarkSocketSample measures one sample of five nodes and a client. A run takes two a second. A node of such a
// cluster has about 30 connections, and up to 60 closed ones from the requests for its metrics.
func BenchmarkSocketSample(b *testing.B) {
	hosttest.Need(b)
	for _, sockets := range []int{0, 30, 90, 900} {
		b.Run(fmt.Sprint(sockets, " sockets per host"), func(b *testing.B) {
			bed := &Testbed{Plan: &plan.Plan{}, Hosts: map[string]*host.Host{}}
			for _, name := range []string{"n1", "n2", "n3", "n4", "n5", "c1"} {
				bed.Hosts[name] = hostWithSockets(b, name, sockets)
				bed.Plan.Hosts = append(bed.Plan.Hosts, plan.Host{Name: name})
			}
			sampler, err := bed.newSocketSampler()
			require.NoError(b, err)
			defer sampler.close()
			for b.Loop() {
				_, err := sampler.sample()
				require.NoError(b, err)
			}
		})
	}
}

// hostWithSockets returns a host with connections to itself. Each has two sockets.
func hostWithSockets(b *testing.B, name string, sockets int) *host.Host {
	h, err := host.New(name)
	require.NoError(b, err)
	b.Cleanup(func() { h.Close() })
	var listener net.Listener
	require.NoError(b, h.Do(func() (err error) { listener, err = net.Listen("tcp", "127.0.0.1:0"); return err }))
	b.Cleanup(func() { listener.Close() })
	for range sockets / 2 {
		conn, err := h.Dial(b.Context(), "tcp", listener.Addr().String())
		require.NoError(b, err)
		b.Cleanup(func() { conn.Close() })
	}
	return h
}
