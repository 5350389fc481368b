// Package connection has the addresses and timeouts that the built-in stores share, so that their results compare.
package connection

import (
	"net/netip"
	"time"

	"github.com/reckon-bench/reckon/reckon"
)

// Every store listens where etcd does, on its host's address.
const (
	clientPort = 2379
	peerPort   = 2380
)

// Timeouts of a client's connections.
const (
	// KeepaliveTimeout is how long a ping, or (as TCP_USER_TIMEOUT) any sent byte, may remain
	// unacknowledged before the connection is closed and the member excluded from balancing. It is
	// below the usual time-out of an operation, and far above any round trip.
	KeepaliveTimeout = 3 * time.Second
	// ConnectTimeout limits one attempt to connect. A SYN that a cut dropped is sent again by a new
	// attempt after this time, instead of after TCP's growing intervals.
	ConnectTimeout = 2 * time.Second
)

// ClientAddress returns the address at which the member serves clients.
func ClientAddress(m reckon.Member) string { return netip.AddrPortFrom(m.Addr, clientPort).String() }

// PeerAddress returns the address at which the member serves other members.
func PeerAddress(m reckon.Member) string { return netip.AddrPortFrom(m.Addr, peerPort).String() }

// ClientURL returns the member's client URL without TLS.
func ClientURL(m reckon.Member) string { return "http://" + ClientAddress(m) }
