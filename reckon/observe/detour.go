package observe

import (
	"context"
	"net"
	"net/netip"
	"sync"

	"github.com/reckon-bench/reckon/reckon"
)

// A detour keeps a client's connections away from members that have stalled. Keep-alives would need many seconds to
// notice a stall. It is safe for concurrent use, and the zero value avoids no member.
type detour struct {
	mu     sync.Mutex
	routes map[netip.Addr]route
}

// A route is the way to one member. Its context ends when the member stalls.
type route struct {
	ctx   context.Context
	close context.CancelFunc
}

// routeTo returns the member's route. With reopen, it replaces one that is closed.
func (d *detour) routeTo(member netip.Addr, reopen bool) route {
	d.mu.Lock()
	defer d.mu.Unlock()
	r, known := d.routes[member]
	if !known || (reopen && r.ctx.Err() != nil) {
		if d.routes == nil {
			d.routes = map[netip.Addr]route{}
		}
		r.ctx, r.close = context.WithCancel(context.Background())
		d.routes[member] = r
	}
	return r
}

// setStalled closes the connections to a stalled member and refuses new ones, until it is called with false.
func (d *detour) setStalled(member netip.Addr, stalled bool) {
	if r := d.routeTo(member, !stalled); stalled {
		r.close()
	}
}

// wrap returns a dial function whose connections the detour controls.
func (d *detour) wrap(dial reckon.Dial) reckon.Dial {
	return func(ctx context.Context, network, address string) (net.Conn, error) {
		to, err := netip.ParseAddrPort(address)
		if err != nil {
			return nil, err
		}
		r := d.routeTo(to.Addr(), false)
		if err := r.ctx.Err(); err != nil {
			return nil, err
		}
		ctx, cancel := context.WithCancel(ctx)
		defer cancel()
		defer context.AfterFunc(r.ctx, cancel)() // a TLS handshake may hang
		conn, err := dial(ctx, network, address)
		if err == nil {
			context.AfterFunc(r.ctx, func() { conn.Close() })
		}
		return conn, err
	}
}
