package host

import (
	"fmt"
	"net/netip"
	"slices"

	"golang.org/x/sys/unix"
)

// Listening returns the addresses at which processes on the host accept TCP connections, in order.
func (h *Host) Listening() (all []netip.AddrPort, err error) {
	err = h.Do(func() error {
		// A listening socket has no peer.
		found, err := connections([]netip.Addr{netip.IPv4Unspecified(), netip.IPv6Unspecified()})
		for _, s := range found {
			if at, ok := netip.AddrFromSlice(s.ID.Source); ok && s.State == unix.BPF_TCP_LISTEN {
				all = append(all, netip.AddrPortFrom(at.Unmap(), s.ID.SourcePort))
			}
		}
		return err
	})
	if err != nil {
		return nil, fmt.Errorf("list where %s listens: %w", h.name, err)
	}
	slices.SortFunc(all, netip.AddrPort.Compare)
	return slices.Compact(all), nil
}
