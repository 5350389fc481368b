package client

import "time"

// keepalive is how a client detects that a member has stopped responding, as gRPC does it.
type keepalive struct {
	every   time.Duration // the silence before a ping; 0: it never pings
	timeout time.Duration // how long a ping, or any sent byte, may remain unacknowledged; 0: until TCP gives up
}

// defaultKeepalive is that of reckon's real clients (systems/etcd/keepalive.go).
var defaultKeepalive = keepalive{every: 10 * time.Second, timeout: 3 * time.Second}

// SetKeepalive sets the silence after which the client pings a connection, and the timeout after which it then closes
// it. If every is 0 it does neither, because gRPC sets TCP_USER_TIMEOUT only together with pings.
func (c *Client) SetKeepalive(every, timeout time.Duration) {
	c.keepalive = keepalive{}
	if every > 0 {
		c.keepalive = keepalive{every, timeout}
	}
}

// hasExpired reports whether a connection is closed whose host acknowledges, but whose program was silent for so long.
func (k keepalive) hasExpired(silence time.Duration) bool {
	return k.every > 0 && silence >= k.every+k.timeout
}
