package host

import (
	"fmt"
	"net"

	"github.com/vishvananda/netlink"
)

// withCable applies change to the host's end of its cable. what names the action in errors.
func (h *Host) withCable(what string, change func(eth0 netlink.Link) error) error {
	eth0, err := h.netlink.LinkByName(Interface)
	if err == nil {
		err = change(eth0)
	}
	if err != nil {
		return fmt.Errorf("%s %s: %w", what, h.name, err)
	}
	return nil
}

// Unplug takes the host's end of its cable down. No packet leaves the host or reaches it, and local
// senders get an error at once. Connections and traffic inside the host are unaffected.
func (h *Host) Unplug() error { return h.withCable("unplug", h.netlink.LinkSetDown) }

// Plug undoes Unplug, and returns when the cable carries packets both ways.
func (h *Host) Plug() error {
	return h.withCable("plug in", func(eth0 netlink.Link) error {
		if err := h.bringUp(eth0); err != nil {
			return err
		}
		return h.hub.awaitCables([]*Host{h})
	})
}

// Plugged reports whether the host's end of its cable is up.
func (h *Host) Plugged() (bool, error) {
	eth0, err := h.netlink.LinkByName(Interface)
	if err != nil {
		return false, fmt.Errorf("read the state of eth0 of %s: %w", h.name, err)
	}
	return eth0.Attrs().Flags&net.FlagUp != 0, nil
}

// SetMAC gives the host's end of its cable another MAC address.
func (h *Host) SetMAC(mac net.HardwareAddr) error {
	return h.withCable("set the MAC address of", func(eth0 netlink.Link) error {
		if err := h.netlink.LinkSetHardwareAddr(eth0, mac); err != nil {
			return err
		}
		return h.bringUp(eth0) // changing the address flushes the neighbour entries
	})
}

// bringUp brings the interface up and restores the neighbour entry and the default route, which the kernel removes when
// an interface goes down. The addresses remain.
func (h *Host) bringUp(eth0 netlink.Link) error {
	if err := h.netlink.LinkSetUp(eth0); err != nil {
		return fmt.Errorf("bring eth0 up: %w", err)
	}
	index := eth0.Attrs().Index
	if err := h.netlink.NeighSet(gatewayNeighbour(index)); err != nil {
		return fmt.Errorf("add the gateway's neighbour entry: %w", err)
	}
	if err := h.netlink.RouteReplace(h.gatewayRoute(index)); err != nil {
		return fmt.Errorf("add the default route: %w", err)
	}
	return nil
}
