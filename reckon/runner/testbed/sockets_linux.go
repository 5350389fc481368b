package testbed

import (
	"fmt"
	"net/netip"

	"github.com/vishvananda/netlink"
	"golang.org/x/sys/unix"

	"github.com/reckon-bench/reckon/reckon/link"
	"github.com/reckon-bench/reckon/reckon/machine/host"
	"github.com/reckon-bench/reckon/reckon/machine/resources"
)

// setTCPBuffers gives the hosts the largest buffers under netem. Other fabrics keep those of a new host.
func (t *Testbed) setTCPBuffers() error {
	if t.Fabric.Name != "netem" {
		_, t.sendBuffer = resources.TCPBuffers()
		return nil
	}
	t.sendBuffer = resources.MaxBuffer
	for _, h := range t.Hosts {
		if err := h.Do(func() error { return resources.SetTCPBuffers(t.sendBuffer, t.sendBuffer) }); err != nil {
			return err
		}
	}
	return nil
}

// deadTimeouts is how many retransmission timeouts in a row show that a connection carries nothing, for example because
// a fault drops it. Its bytes are lost rather than slow.
const deadTimeouts = 2

// A socketSampler reads the state of the hosts' TCP sockets through sock_diag(7), as ss -ti does. That needs no
// privileges.
type socketSampler struct {
	handles map[string]*netlink.Handle // by host
	names   map[netip.Addr]string      // of the hosts
	last    map[socketID]socketCounters

	smallBuffer uint64 // the limit of the send buffers if it is less than root's; otherwise 0
}

type socketID struct {
	host   string
	cookie [2]uint32
}

type socketCounters struct {
	sent, retransmitted uint32 // segments; these wrap around
	bufferLimited       uint64 // microseconds in which only its full send buffer kept the socket from sending
}

// newSocketSampler opens a netlink socket on every host. It fails if the kernel lacks sock_diag.
func (t *Testbed) newSocketSampler() (*socketSampler, error) {
	s := &socketSampler{handles: map[string]*netlink.Handle{}, names: map[netip.Addr]string{}}
	if t.sendBuffer < resources.MaxBuffer {
		s.smallBuffer = uint64(t.sendBuffer)
	}
	for _, h := range t.Plan.Hosts {
		s.names[h.Addr] = h.Name
		err := t.Hosts[h.Name].Do(func() error {
			handle, err := netlink.NewHandle(unix.NETLINK_INET_DIAG)
			if err == nil {
				s.handles[h.Name] = handle
			}
			return err
		})
		if err != nil {
			s.close()
			return nil, fmt.Errorf("open sock_diag on %s: %w", h.Name, err)
		}
	}
	return s, nil
}

func (s *socketSampler) close() {
	for _, handle := range s.handles {
		handle.Close()
	}
}

// sample returns the state of the sockets on each path between two hosts.
func (s *socketSampler) sample() (map[link.Path]link.Sockets, error) {
	byHost := map[string][]*netlink.InetDiagTCPInfoResp{}
	for host, handle := range s.handles {
		sockets, err := listSockets(handle)
		if err != nil {
			return nil, fmt.Errorf("list the sockets of %s: %w", host, err)
		}
		byHost[host] = sockets
	}
	return s.sumByPath(byHost), nil
}

// sumByPath adds up the sockets of each path. It counts segments since its last call.
func (s *socketSampler) sumByPath(byHost map[string][]*netlink.InetDiagTCPInfoResp) map[link.Path]link.Sockets {
	paths := map[link.Path]link.Sockets{}
	counts := make(map[socketID]socketCounters, len(s.last))
	for from, sockets := range byHost {
		for _, socket := range sockets {
			remote, _ := netip.AddrFromSlice(socket.InetDiagMsg.ID.Destination)
			to := s.names[remote.Unmap()]
			info := socket.TCPInfo
			// Nobody waits for what is left in a socket that its program has closed.
			if to == "" || to == from || info == nil || info.State != unix.BPF_TCP_ESTABLISHED {
				continue
			}
			id := socketID{from, socket.InetDiagMsg.ID.Cookie}
			path := link.Path{From: from, To: to}
			counts[id] = socketCounters{info.Data_segs_out, info.Total_retrans, info.Sndbuf_limited}
			sum := paths[path]
			if info.Retransmits < deadTimeouts {
				sum.Unsent += uint64(info.Notsent_bytes)
			}
			sum.Segments += uint64(counts[id].sent - s.last[id].sent)
			sum.Retransmitted += uint64(counts[id].retransmitted - s.last[id].retransmitted)
			if counts[id].bufferLimited > s.last[id].bufferLimited {
				sum.FullBuffer = s.smallBuffer
			}
			paths[path] = sum
		}
	}
	s.last = counts
	return paths
}

// listSockets returns the TCP sockets of the handle's host. Those of programs that listen on both families appear under
// IPv6, with mapped addresses.
func listSockets(handle *netlink.Handle) (all []*netlink.InetDiagTCPInfoResp, _ error) {
	for _, family := range []uint8{unix.AF_INET, unix.AF_INET6} {
		sockets, err := host.DumpConsistently(func() ([]*netlink.InetDiagTCPInfoResp, error) {
			return handle.SocketDiagTCPInfo(family)
		})
		if err != nil {
			return nil, err
		}
		all = append(all, sockets...)
	}
	return all, nil
}
