// Package client is the simulated client of a store: it takes the members in turn, repeats what is
// safe to repeat, gives up in time, and records history.Op as the real clients do
// (systems/etcd/client.go).
package client

import (
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/sim/loop"
	"github.com/reckon-bench/reckon/reckon/sim/network"
	"github.com/reckon-bench/reckon/reckon/sim/node"
)

// How a client holds its connections: as the real one does, see there.
const (
	synAgain       = time.Second // as TCP does
	shortestRetry  = 25 * time.Millisecond
	longestRetry   = 100 * time.Millisecond
	connectTimeout = 2 * time.Second
	repeatPause    = 25 * time.Millisecond // of etcd's client, each time a majority of the members has refused a read
)

// A Client is one client process on a host of its own. It is used from within events of its loop.
type Client struct {
	loop    *loop.Loop
	net     *network.Network
	host    int
	timeout time.Duration // of an operation
	conns   []*conn
	next    int // whose turn it is
	ids     uint64
	calls   map[uint64]*call
	waiting []*call // for a connection
	timed   []*call // all calls, in the order in which they time out
	memory  sightings
	streams map[uint64]*stream
	locks   int // operations that wait for a lock, or have one

	keepalive keepalive
}

// conn is the connection to one member.
type conn struct {
	member   int
	up       bool
	tries    int
	retrying bool          // a new attempt is planned
	asked    time.Duration // when the present attempt began
	silent   time.Duration // since when it owes an answer; below 0: it does not
	heard    time.Duration // when anything came last

	unsent []network.Packet // written while it was down: the ends of its watches, which the member must still learn of
}

// call is an operation under way.
type call struct {
	id      uint64
	due     time.Duration // when it times out
	ask     *history.Op   // the operation as it is sent
	op      history.Op
	only    int // the member that it must go through, or -1
	conn    *conn
	sent    bool
	over    bool
	refused int // how often
	done    func(history.Op)
}

// New makes a client on the host of that number that uses the members, by theirs, and gives an
// operation up after the timeout.
func New(l *loop.Loop, n *network.Network, host int, members []int, timeout time.Duration) *Client {
	c := &Client{loop: l, net: n, host: host, timeout: timeout, calls: map[uint64]*call{}, streams: map[uint64]*stream{}, memory: newSightings()}
	c.keepalive = defaultKeepalive
	for _, m := range members {
		c.conns = append(c.conns, &conn{member: m, silent: -1})
	}
	n.Receive(host, c.receive)
	for _, x := range c.conns {
		c.connect(x)
	}
	return c
}

// SetTimeout sets the timeout of later operations. It may be shortened only while none is under way.
func (c *Client) SetTimeout(timeout time.Duration) {
	if timeout < c.timeout {
		c.timed = nil // the next call needs an earlier timer
	}
	c.timeout = timeout
}

// Do runs the operation and calls done with its outcome. Its Due stays; Call is now. One that names a
// member in Via goes through that.
func (c *Client) Do(op history.Op, done func(history.Op)) {
	only := -1
	if op.Via != "" {
		only = c.net.Number(op.Via)
		op.Via = ""
	}
	if op.Lock != "" {
		c.doUnderLock(op, only, done)
		return
	}
	c.do(op, only, done)
}

// DoThrough is Do through the member of that number alone.
func (c *Client) DoThrough(member int, op history.Op, done func(history.Op)) { c.do(op, member, done) }

func (c *Client) do(op history.Op, only int, done func(history.Op)) *call {
	c.ids++
	x := &call{id: c.ids, due: c.loop.Now() + c.timeout, op: op, only: only, done: done}
	x.op.Call = c.loop.Now()
	x.op.Outcome = history.Unknown
	x.ask = c.memory.fill(&x.op)
	c.calls[x.id] = x
	c.timed = append(c.timed, x)
	if len(c.timed) == 1 {
		c.time()
	}
	c.assign(x)
	return x
}

// doUntil is do for a step of an operation that times out at the instant.
func (c *Client) doUntil(until time.Duration, op history.Op, only int, done func(history.Op)) {
	x := c.do(op, only, done)
	label := loop.Label{Kind: loop.Timer, Subject: c.host, Content: x.id}
	c.loop.At(max(until, c.loop.Now()), label, func() { c.expire(x) })
}

// time sees to it that the call that times out next does. Most calls are over by then, so one timer
// does for many.
func (c *Client) time() {
	c.loop.At(c.timed[0].due, loop.Label{Kind: loop.Timer, Subject: c.host, Content: c.timed[0].id}, func() {
		now := c.loop.Now()
		for len(c.timed) > 0 && (c.timed[0].over || c.timed[0].due <= now) {
			x := c.timed[0]
			c.timed[0] = nil
			c.timed = c.timed[1:]
			c.expire(x)
		}
		if len(c.timed) > 0 {
			c.time()
		}
	})
}

// assign sends the call to the member whose turn it is, of those that it is connected to.
func (c *Client) assign(x *call) {
	for range c.conns {
		k := c.conns[c.next%len(c.conns)]
		c.next++
		if k.up && (x.only < 0 || x.only == k.member) {
			c.send(x, k)
			return
		}
	}
	x.conn = nil
	c.waiting = append(c.waiting, x)
}

func (c *Client) send(x *call, k *conn) {
	x.conn = k
	x.sent = true
	x.op.Via = c.net.Host(k.member)
	if k.silent < 0 {
		k.silent = c.loop.Now()
	}
	r := &Request{ID: x.id, Op: x.ask, Timeout: x.due - c.loop.Now()}
	c.write(k, network.Packet{Size: r.Size(), Hash: r.Hash(), Payload: r, Expiry: r.Timeout})
}

// write sends a message on the connection. TCP_USER_TIMEOUT is an option of the socket, so it applies to every message.
func (c *Client) write(k *conn, p network.Packet) {
	if !k.up {
		k.unsent = append(k.unsent, p)
		return
	}
	p.From = c.host
	p.To = k.member
	p.Stream = true
	p.Patience = c.keepalive.timeout
	c.net.Send(p)
}

func (c *Client) receive(p network.Packet) {
	i := slices.IndexFunc(c.conns, func(k *conn) bool { return k.member == p.From })
	if i < 0 {
		return
	}
	k := c.conns[i]
	if _, broken := p.Payload.(network.Broken); broken {
		if k.up {
			c.closeConnection(k, "connection timed out")
		}
		return
	}
	k.silent, k.heard = -1, c.loop.Now()
	switch m := p.Payload.(type) {
	case *Response:
		if x := c.calls[m.ID]; x != nil && x.conn == k {
			c.handleResponse(x, m)
		}
	case *WatchResponse:
		if x := c.streams[m.Stream]; x != nil && x.conn == k {
			x.inbox = append(x.inbox, m)
		}
	case node.Welcome:
		if !k.up {
			c.establish(k)
		}
	case node.Closed:
		c.closeConnection(k, "connection closed")
	}
}

// establish begins a new connection. It does not wait behind what the member went on sending to the old one.
func (c *Client) establish(k *conn) {
	k.up = true
	k.tries = 0
	c.net.Reset(c.host, k.member)
	for _, p := range k.unsent {
		c.write(k, p)
	}
	k.unsent = nil
	waiting := c.waiting
	c.waiting = nil
	for _, x := range waiting {
		if c.calls[x.id] == x {
			c.assign(x)
		}
	}
}

func (c *Client) handleResponse(x *call, r *Response) {
	if r.Error != "" && x.op.Kind == history.Read && !r.Definite {
		c.repeat(x)
		return
	}
	switch {
	case r.Error == "":
		c.memory.take(x, r)
		x.op.Outcome, x.op.Member = history.OK, c.net.Host(x.conn.member)
	case r.Definite || x.op.Kind == history.Read:
		x.op.Outcome = history.Failed
	}
	c.end(x, r.Error)
}

// repeat sends a refused read to the next member, as etcd's client repeats what changes nothing.
func (c *Client) repeat(x *call) {
	if x.refused++; x.refused%(len(c.conns)/2+1) != 0 {
		c.assign(x)
		return
	}
	x.conn = nil
	c.loop.After(repeatPause, loop.Label{Kind: loop.Timer, Subject: c.host, Content: x.id}, func() {
		if !x.over {
			c.assign(x)
		}
	})
}

// closeConnection closes the connection: reads go elsewhere, and of writes nobody knows what became.
func (c *Client) closeConnection(k *conn, why string) {
	k.up = false
	k.silent = -1
	c.net.Reset(c.host, k.member)
	for _, s := range c.streams {
		if s.conn == k {
			s.lost = why
		}
	}
	for _, x := range c.on(k) {
		if x.op.Kind == history.Read {
			c.assign(x)
		} else {
			c.end(x, why)
		}
	}
	delay := min(shortestRetry<<min(k.tries, 8), longestRetry)
	k.tries++
	if !k.retrying {
		k.retrying = true
		c.loop.After(delay, loop.Label{Kind: loop.Timer, Subject: c.host}, func() {
			k.retrying = false
			c.connect(k)
		})
	}
}

// on lists the calls that are under way on the connection, the oldest first.
func (c *Client) on(k *conn) (all []*call) {
	for _, x := range c.calls {
		if x.conn == k {
			all = append(all, x)
		}
	}
	slices.SortFunc(all, func(a, b *call) int { return int(a.id) - int(b.id) })
	return all
}

// connect tries to connect, and again where no answer comes.
func (c *Client) connect(k *conn) {
	if k.up {
		return
	}
	now := c.loop.Now()
	k.asked = max(now, 1)
	asked := k.asked
	ask := func() {
		c.net.Send(network.Packet{From: c.host, To: k.member, Size: Head, Payload: node.Hello{}})
	}
	ask()
	c.loop.After(synAgain, loop.Label{Kind: loop.Timer, Subject: c.host}, func() {
		if !k.up && k.asked == asked {
			ask()
		}
	})
	c.loop.After(connectTimeout, loop.Label{Kind: loop.Timer, Subject: c.host}, func() {
		if !k.up && k.asked == asked {
			c.connect(k)
		}
	})
}

// expire gives the call up.
func (c *Client) expire(x *call) {
	if x.over {
		return
	}
	if k := x.conn; k != nil && k.up && k.silent >= 0 && c.keepalive.hasExpired(c.loop.Now()-k.silent) {
		delete(c.calls, x.id)
		c.closeConnection(k, "connection timed out")
		c.calls[x.id] = x
	}
	c.end(x, timedOut)
}

func (c *Client) end(x *call, why string) {
	delete(c.calls, x.id)
	x.over = true
	if len(c.waiting) > 0 {
		c.waiting = slices.DeleteFunc(c.waiting, func(y *call) bool { return y == x })
	}
	x.op.Return = c.loop.Now()
	if why != "" {
		switch {
		case !x.sent:
			x.op.Outcome = history.Failed
			x.op.Error = "never sent: " + why
		case x.op.Kind == history.Read:
			x.op.Outcome = history.Failed
			fallthrough
		default:
			x.op.Error = why
			if x.conn != nil {
				x.op.Error = fmt.Sprintf("through %s: %s", c.net.Host(x.conn.member), why)
			}
		}
	}
	x.done(x.op)
}

// InFlight returns how many operations are under way.
func (c *Client) InFlight() int { return len(c.calls) + c.locks }

// Abandon ends all that is under way, as a simulation that was stopped goes no further.
func (c *Client) Abandon() {
	for _, id := range slices.Sorted(maps.Keys(c.calls)) {
		if x := c.calls[id]; x != nil {
			c.end(x, "the simulation was stopped")
		}
	}
}
