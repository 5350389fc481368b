package host

import (
	"errors"
	"fmt"
	"net/netip"
	"os"
	"slices"

	"github.com/vishvananda/netlink"
	"github.com/vishvananda/netlink/nl"
	"golang.org/x/sys/unix"
)

// Reset ends every TCP connection between the host and the peers, established or being established,
// as a RST would: whoever reads or writes it gets an error at once. It returns how many there were.
// Each peer gets a RST too if packets pass; if they do not, Reset must be called on the peer as
// well. An error means that some connections may be left.
func (h *Host) Reset(peers ...netip.Addr) (n int, err error) {
	return h.ResetFunc(withPeers(peers))
}

// ResetFunc is like Reset, for the connections that are selected by their addresses.
func (h *Host) ResetFunc(selected func(local, remote netip.AddrPort) bool) (n int, err error) {
	err = h.Do(func() error {
		found, err := sockets(selected)
		if err == nil {
			n, err = reset(found)
		}
		return err
	})
	if err != nil {
		return n, fmt.Errorf("reset connections of %s: %w", h.name, err)
	}
	return n, nil
}

// reset ends the connections among the sockets, which are in the calling thread's namespace, and returns their number.
func reset(found []*netlink.Socket) (n int, err error) {
	found = slices.DeleteFunc(found, func(s *netlink.Socket) bool {
		return s.State == unix.BPF_TCP_LISTEN || s.State == unix.BPF_TCP_TIME_WAIT || s.State == unix.BPF_TCP_CLOSE
	})
	if !canDestroy() {
		if n, err = disconnect(found); err != nil {
			err = fmt.Errorf("the kernel lacks CONFIG_INET_DIAG_DESTROY, and pidfd_getfd, which "+
				"needs Linux 5.6 and CAP_SYS_PTRACE, cannot replace it: %w", err)
		}
		return n, err
	}
	for _, s := range found {
		switch e := destroy(s); {
		case e == nil:
			n++
		case !errors.Is(e, unix.ENOENT): // that connection ended by itself meanwhile
			err = errors.Join(err, e)
		}
	}
	return n, err
}

// Connections returns how many TCP connections the host has with the peers: established ones, and
// those that are being closed by one side. It leaves out those that Reset cannot end on this kernel.
func (h *Host) Connections(peers ...netip.Addr) (n int, err error) {
	err = h.Do(func() error {
		found, err := connections(peers)
		if !canDestroy() {
			found = slices.DeleteFunc(found, func(s *netlink.Socket) bool { return s.INode == 0 })
		}
		for _, s := range found {
			switch s.State {
			case unix.BPF_TCP_ESTABLISHED, unix.BPF_TCP_FIN_WAIT1, unix.BPF_TCP_FIN_WAIT2,
				unix.BPF_TCP_CLOSE_WAIT, unix.BPF_TCP_LAST_ACK, unix.BPF_TCP_CLOSING:
				n++
			}
		}
		return err
	})
	if err != nil {
		return 0, fmt.Errorf("count connections of %s: %w", h.name, err)
	}
	return n, nil
}

// connections returns the TCP sockets in the calling thread's namespace that are connected to one
// of the peers.
func connections(peers []netip.Addr) ([]*netlink.Socket, error) { return sockets(withPeers(peers)) }

func withPeers(peers []netip.Addr) func(local, remote netip.AddrPort) bool {
	return func(_, remote netip.AddrPort) bool { return slices.Contains(peers, remote.Addr()) }
}

// sockets returns the selected TCP sockets of the calling thread's namespace. Sockets of programs that listen on both
// families appear under IPv6, with mapped addresses.
func sockets(selected func(local, remote netip.AddrPort) bool) (found []*netlink.Socket, err error) {
	for _, family := range []uint8{unix.AF_INET, unix.AF_INET6} {
		all, err := DumpConsistently(func() ([]*netlink.Socket, error) { return netlink.SocketDiagTCP(family) })
		if err != nil {
			return nil, fmt.Errorf("list them: %w", err)
		}
		for _, s := range all {
			local, _ := netip.AddrFromSlice(s.ID.Source)
			remote, _ := netip.AddrFromSlice(s.ID.Destination)
			if selected(netip.AddrPortFrom(local.Unmap(), s.ID.SourcePort),
				netip.AddrPortFrom(remote.Unmap(), s.ID.DestinationPort)) {
				found = append(found, s)
			}
		}
	}
	return found, nil
}

// canDestroy reports whether the kernel has CONFIG_INET_DIAG_DESTROY. It asks for a socket that cannot exist.
func canDestroy() bool {
	return !errors.Is(destroy(&netlink.Socket{Family: unix.AF_INET}), unix.EOPNOTSUPP)
}

// destroy ends the socket (SOCK_DESTROY of sock_diag(7)). The request includes the socket's cookie:
// without it, the kernel would pick the listening socket of the same port if the connection has
// just ended.
func destroy(s *netlink.Socket) error {
	if os.Getenv("RECKON_TEST_SOCK_DESTROY") == "off" { // what a kernel without it answers
		return unix.EOPNOTSUPP
	}
	req := nl.NewNetlinkRequest(nl.SOCK_DESTROY, unix.NLM_F_ACK)
	req.AddData(destroyRequest{s})
	if _, err := req.Execute(unix.NETLINK_INET_DIAG, 0); err != nil {
		return fmt.Errorf("end the one from %s to %s: %w", s.ID.Source, s.ID.Destination, err)
	}
	return nil
}

// destroyRequest is struct inet_diag_req_v2 of linux/inet_diag.h.
type destroyRequest struct{ s *netlink.Socket }

func (destroyRequest) Len() int { return 56 }

func (r destroyRequest) Serialize() []byte {
	b := make([]byte, r.Len())
	id := r.s.ID
	native := nl.NativeEndian()
	b[0] = r.s.Family
	b[1] = unix.IPPROTO_TCP
	native.PutUint32(b[4:], 1<<r.s.State)
	b[8] = byte(id.SourcePort >> 8)
	b[9] = byte(id.SourcePort)
	b[10] = byte(id.DestinationPort >> 8)
	b[11] = byte(id.DestinationPort)
	source := id.Source.To16()
	destination := id.Destination.To16()
	if r.s.Family == unix.AF_INET {
		source = id.Source.To4()
		destination = id.Destination.To4()
	}
	copy(b[12:28], source)
	copy(b[28:44], destination)
	native.PutUint32(b[44:], id.Interface)
	native.PutUint32(b[48:], id.Cookie[0])
	native.PutUint32(b[52:], id.Cookie[1])
	return b
}

// CanReset resets a connection of its own in a namespace of its own. The error says what is
// missing.
func CanReset() error {
	h, err := New("reset")
	if err != nil {
		return err
	}
	defer h.Close()
	err = h.Do(func() error { // a socket connected to itself needs no second socket
		fd, err := unix.Socket(unix.AF_INET, unix.SOCK_STREAM|unix.SOCK_CLOEXEC, 0)
		if err != nil {
			return err
		}
		defer unix.Close(fd)
		self := &unix.SockaddrInet4{Port: 1, Addr: [4]byte{127, 0, 0, 1}}
		if err := errors.Join(unix.Bind(fd, self), unix.Connect(fd, self)); err != nil {
			return fmt.Errorf("make a connection to reset: %w", err)
		}
		found, err := connections([]netip.Addr{netip.AddrFrom4(self.Addr)})
		if err != nil {
			return err
		}
		if _, err := reset(found); err != nil {
			return err
		}
		_, _, err = unix.Recvfrom(fd, make([]byte, 1), unix.MSG_DONTWAIT)
		if !errors.Is(err, unix.ECONNABORTED) && !errors.Is(err, unix.ECONNRESET) {
			return fmt.Errorf("a connection that was reset reads %v", err)
		}
		return nil
	})
	if err != nil {
		return fmt.Errorf("reset a connection: %w", err)
	}
	return nil
}
