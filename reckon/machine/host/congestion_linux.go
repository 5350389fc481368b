package host

import (
	"fmt"
	"net/netip"

	"github.com/vishvananda/netlink"
	"github.com/vishvananda/netlink/nl"
	"golang.org/x/sys/unix"
)

// SetCongestionControl makes the host's later TCP connections to other hosts use the named congestion control. It is
// set on the default route, because a namespace may set the sysctl only to what the machine allows for all users. Call
// it before the host is used.
func (h *Host) SetCongestionControl(name string) error {
	h.congestionControl = name
	return h.withCable("set the congestion control "+name+" on", h.bringUp)
}

// CongestionControls counts the host's established TCP connections to other hosts by their congestion control. The
// error wraps fs.ErrNotExist if the kernel lacks CONFIG_INET_TCP_DIAG.
func (h *Host) CongestionControls() (map[string]int, error) {
	counts := map[string]int{}
	err := h.Do(func() error {
		// Sockets of programs that listen on both families appear under IPv6.
		for _, family := range []uint8{unix.AF_INET, unix.AF_INET6} {
			req := nl.NewNetlinkRequest(nl.SOCK_DIAG_BY_FAMILY, unix.NLM_F_DUMP)
			req.AddData(congestionRequest(family))
			replies, err := DumpConsistently(func() ([][]byte, error) {
				return req.Execute(unix.NETLINK_INET_DIAG, nl.SOCK_DIAG_BY_FAMILY)
			})
			if err != nil {
				return err
			}
			for _, reply := range replies {
				remote, name := parseCongestionReply(reply)
				if name != "" && remote != h.port.Addr && !remote.IsLoopback() {
					counts[name]++
				}
			}
		}
		return nil
	})
	if err != nil {
		return nil, fmt.Errorf("list connections of %s: %w", h.name, err)
	}
	return counts, nil
}

// congestionRequest is the struct inet_diag_req_v2 that asks for the congestion controls of a family's established
// connections. Package netlink does not ask for that attribute.
type congestionRequest uint8

func (congestionRequest) Len() int { return 56 }

func (r congestionRequest) Serialize() []byte {
	b := make([]byte, r.Len())
	b[0] = uint8(r)
	b[1] = unix.IPPROTO_TCP
	b[2] = 1 << (netlink.INET_DIAG_CONG - 1)
	nl.NativeEndian().PutUint32(b[4:], 1<<unix.BPF_TCP_ESTABLISHED)
	return b
}

// parseCongestionReply reads a struct inet_diag_msg and its attributes. The name is "" if they have none.
func parseCongestionReply(b []byte) (remote netip.Addr, name string) {
	const remoteOffset, size = 24, 72
	if len(b) < size {
		return remote, ""
	}
	remote = netip.AddrFrom16([16]byte(b[remoteOffset:])).Unmap()
	if b[0] == unix.AF_INET {
		remote = netip.AddrFrom4([4]byte(b[remoteOffset:]))
	}
	attributes, _ := nl.ParseRouteAttr(b[size:]) // none if they are malformed
	for _, a := range attributes {
		if a.Attr.Type == netlink.INET_DIAG_CONG {
			name = unix.ByteSliceToString(a.Value)
		}
	}
	return remote, name
}
