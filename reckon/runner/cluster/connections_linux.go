package cluster

import (
	"errors"
	"fmt"
	"net"
	"net/netip"
	"sync"

	"github.com/vishvananda/netlink"
	"golang.org/x/sys/unix"

	"github.com/reckon-bench/reckon/reckon/link"
	"github.com/reckon-bench/reckon/reckon/machine/host"
)

// The code in connections*.go refuses, resets and drops the TCP connections between hosts, and verifies each by its
// effect.
//
// A path selects the connections that its first host opens to its second.

// A Connections is the connections between the hosts of a run. It is safe for concurrent use.
type Connections struct {
	hosts map[string]*host.Host
	names map[netip.Addr]string

	mu      sync.Mutex
	refused map[link.Path]int // the number of active faults that refuse the path
}

// newConnections returns the network of the hosts, which are keyed by name.
func newConnections(hosts map[string]*host.Host) *Connections {
	n := &Connections{hosts: hosts, names: map[netip.Addr]string{}, refused: map[link.Path]int{}}
	for name, h := range hosts {
		n.names[h.Port().Addr] = name
	}
	return n
}

// A socket is one end of a connection.
type socket struct {
	host.FilteredConnection
	host, peer     string
	accepted       bool      // the peer opened the connection
	opening        bool      // its handshake is not complete
	cookie         [2]uint32 // distinguishes it from a later socket with the same addresses
	sent, received uint32    // segments
}

// otherEnd returns the connection as the peer sees it.
func (s socket) otherEnd() host.FilteredConnection {
	return host.FilteredConnection{Local: s.Remote, Remote: s.Local}
}

func (s socket) path() link.Path {
	if s.accepted {
		return link.Path{From: s.peer, To: s.host}
	}
	return link.Path{From: s.host, To: s.peer}
}

// socketsOn returns the sockets of the paths' connections. A connection may have only one: the other may be gone, or
// have the address from before host.Redirect.
func (c *Connections) socketsOn(paths []link.Path) (found []socket, err error) {
	selected := map[link.Path]bool{}
	hosts := map[string]bool{}
	for _, p := range paths {
		selected[p] = true
		hosts[p.From] = true
		hosts[p.To] = true
	}
	for name := range hosts {
		all, err := c.socketsOf(name)
		if err != nil {
			return nil, fmt.Errorf("list the connections of %s: %w", name, err)
		}
		for _, s := range all {
			if selected[s.path()] {
				found = append(found, s)
			}
		}
	}
	return found, nil
}

// socketsOf returns the host's connected sockets.
func (c *Connections) socketsOf(name string) (found []socket, err error) {
	var all []*netlink.InetDiagTCPInfoResp
	if err := c.hosts[name].Do(func() (err error) { all, err = dumpSockets(); return err }); err != nil {
		return nil, err
	}
	listening := map[uint16]bool{}
	for _, s := range all {
		if s.InetDiagMsg.State == unix.BPF_TCP_LISTEN {
			listening[s.InetDiagMsg.ID.SourcePort] = true
		}
	}
	for _, s := range all {
		id := s.InetDiagMsg.ID
		state := s.InetDiagMsg.State
		local := addrPort(id.Source, id.SourcePort)
		remote := addrPort(id.Destination, id.DestinationPort)
		if s.TCPInfo == nil || c.names[remote.Addr()] == "" { // a socket in TIME-WAIT has no counters
			continue
		}
		found = append(found, socket{
			Local: local, Remote: remote, host: name, peer: c.names[remote.Addr()],
			accepted: listening[local.Port()], opening: state == unix.BPF_TCP_SYN_SENT,
			cookie: id.Cookie, sent: s.TCPInfo.Segs_out, received: s.TCPInfo.Segs_in,
		})
	}
	return found, nil
}

// dumpSockets returns the TCP sockets of the calling thread's namespace. Programs that listen on both families have
// IPv6 sockets with mapped addresses.
func dumpSockets() ([]*netlink.InetDiagTCPInfoResp, error) {
	return host.DumpConsistently(func() ([]*netlink.InetDiagTCPInfoResp, error) {
		v4, err4 := netlink.SocketDiagTCPInfo(unix.AF_INET)
		v6, err6 := netlink.SocketDiagTCPInfo(unix.AF_INET6)
		return append(v4, v6...), errors.Join(err4, err6)
	})
}

func addrPort(ip net.IP, port uint16) netip.AddrPort {
	a, _ := netip.AddrFromSlice(ip) // the kernel's addresses are valid
	return netip.AddrPortFrom(a.Unmap(), port)
}

var errNoConnection = errors.New("no such connection is open")
