// Package node is a simulated host: a program on a disk, a clock and a network, in the virtual time
// of package loop.
//
// A program is an event handler. It is started on its disk, gets messages, timers and completions
// of disk requests, and sends, writes and sets timers through its Env. It keeps nothing elsewhere,
// so killing it loses exactly what it held in memory.
//
// The node's fault hooks (hook.go, clock.go) kill and restart the program, cut the power, freeze
// it, swaps disks, and skews the clock.
package node

import (
	"fmt"
	"math/rand/v2"
	"runtime/debug"
	"time"

	"github.com/reckon-bench/reckon/reckon/sim/disk"
	"github.com/reckon-bench/reckon/reckon/sim/loop"
	"github.com/reckon-bench/reckon/reckon/sim/network"
)

// State is what a node does.
type State uint8

const (
	Stopped State = iota // no program runs: never started, killed, or ended by itself
	Running
	Off // the power is off
)

func (s State) String() string { return [...]string{"stopped", "running", "off"}[s] }

// A Node is a host with one program. It is used from within events of its loop.
type Node struct {
	ID   int
	Name string
	Disk *disk.Disk
	Clock

	loop    *loop.Loop
	net     *network.Network
	system  System
	state   State
	env     *Env
	program Program
	starts  int
	kills   int
	gaveUp  bool   // the last program ended by itself, and nobody has killed it since
	peers   []bool // hosts that it has connections with
	handled uint64
	ended   []func(error)
	logs    []func(string)
	hookState
}

// New makes a node that is stopped. Its number is its place among the hosts of the network.
func New(l *loop.Loop, n *network.Network, id int, d *disk.Disk, s System) *Node {
	node := &Node{ID: id, Name: n.Host(id), Disk: d, Clock: Clock{loop: l, rate: 1}, loop: l, net: n, system: s, peers: make([]bool, n.Hosts())}
	n.Receive(id, node.receive)
	return node
}

// OnEnd has f called when the program ends by itself, with the reason.
func (n *Node) OnEnd(f func(error)) { n.ended = append(n.ended, f) }

// State returns what the node does.
func (n *Node) State() State { return n.state }

// GaveUp reports whether the last program ended by itself, and was not killed thereafter.
func (n *Node) GaveUp() bool { return n.gaveUp }

// Program returns the running program, or nil.
func (n *Node) Program() Program { return n.program }

// Starts returns how often a program was started.
func (n *Node) Starts() int { return n.starts }

// OnLog has f called with each line that the node's programs log. Programs that are started later
// log; one that runs already does not begin to.
func (n *Node) OnLog(f func(line string)) { n.logs = append(n.logs, f) }

// Handled returns how many events the node's programs have handled.
func (n *Node) Handled() uint64 { return n.handled }

// Start starts the program, by an event that is due after the delay. It does nothing where one runs
// by then, or where the node was killed meanwhile.
func (n *Node) Start(after time.Duration) {
	kills := n.kills
	n.loop.After(after, loop.Label{Kind: loop.Scenario, Subject: n.ID, Content: uint64(n.starts)}, func() {
		if n.state != Running && n.kills == kills {
			n.boot()
		}
	})
}

func (n *Node) boot() {
	n.starts++
	n.state = Running
	env := &Env{node: n, alive: true}
	n.env = env
	defer env.exitOnPanic()
	p, err := n.system.Start(env)
	if err != nil {
		env.Exit(err)
		return
	}
	if env.alive {
		n.program = p
	}
}

// Messages by which hosts open and close connections. A program receives Closed for a peer whose
// program has ended.
type (
	Hello   struct{} // asks for a connection
	Welcome struct{} // confirms it
	Closed  struct{} // refuses it, or has closed it
)

// A Connected message is sent only on a connection that Hello has opened. A host that knows of none resets it.
type Connected interface{ Connected() }

// receive is what the host's kernel does with a packet.
func (n *Node) receive(p network.Packet) {
	if n.state == Off {
		return
	}
	_, closed := p.Payload.(Closed)
	_, hello := p.Payload.(Hello)
	_, connected := p.Payload.(Connected)
	switch {
	case n.program == nil && !closed:
		n.say(p.From, Closed{})
	case n.program == nil:
	case (connected || hello && p.Stream) && !n.peers[p.From]: // the connection is from before a power cut
		n.say(p.From, Closed{})
	case hello:
		n.peers[p.From] = true
		n.say(p.From, Welcome{})
	default:
		n.peers[p.From] = true
		if e := n.env; e.begin() {
			defer e.end()
			n.program.Receive(p.From, p.Payload)
		}
	}
}

func (n *Node) say(to int, payload any) {
	n.net.Send(network.Packet{From: n.ID, To: to, Size: segment, Hash: uint64(n.starts), Payload: payload})
}

// segment is the size of a TCP segment without data.
const segment = 52

// stop ends the program: nothing that it asked for comes back to it.
func (n *Node) stop(s State) {
	if n.env != nil {
		n.env.alive = false
	}
	ran := n.program != nil
	n.state = s
	n.env = nil
	n.program = nil
	n.gaveUp = false
	n.loop.Drop(n.ID)
	for peer, talked := range n.peers {
		if s != Off {
			n.net.Orphan(n.ID, peer)
		}
		n.net.Reset(n.ID, peer)
		if talked && ran && s != Off {
			n.say(peer, Closed{}) // the kernel closes a program's connections
		}
		n.peers[peer] = false
	}
}

// An Env is what a program may use of its host. It is dead once the program is.
type Env struct {
	node  *Node
	alive bool
	rng   *rand.Rand
}

// ID returns the number of the host, Starts how often it has been started, Disk its disk.
func (e *Env) ID() int          { return e.node.ID }
func (e *Env) Starts() int      { return e.node.starts }
func (e *Env) Disk() *disk.Disk { return e.node.Disk }
func (e *Env) Name() string     { return e.node.Name }

// Now returns the time by the host's clock, which may be wrong.
func (e *Env) Now() time.Duration { return e.node.Clock.Now() }

// Steady returns the time by the host's monotonic clock, which nobody sets.
func (e *Env) Steady() time.Duration { return e.node.Clock.Steady() }

// Uptime returns how long the host has run by its own clock, without the time for which it was
// frozen. Skew and jumps do not move it.
func (e *Env) Uptime() time.Duration { return e.node.Steady() - e.node.frozen }

// Rand returns the random stream of this start of the program.
func (e *Env) Rand() *rand.Rand {
	if e.rng == nil {
		e.rng = e.node.loop.Rand(fmt.Sprintf("program %s %d", e.node.Name, e.node.starts))
	}
	return e.rng
}

// After calls f once d has passed by the host's clock, unless the program has ended by then.
func (e *Env) After(d time.Duration, f func()) {
	e.node.loop.After(e.node.Clock.virtual(d), loop.Label{Kind: loop.Timer, Subject: e.node.ID}, func() {
		if e.begin() {
			defer e.end()
			f()
		}
	})
}

// Send sends a message of so many bytes, headers included. The hash of its content goes into the
// run's digest.
func (e *Env) Send(p network.Packet) {
	if e.alive {
		p.From = e.node.ID
		e.node.net.Send(p)
	}
}

// Logs reports whether anybody reads what the program logs.
func (e *Env) Logs() bool { return len(e.node.logs) > 0 }

// Log hands out a line of the program's log.
func (e *Env) Log(line string) {
	for _, f := range e.node.logs {
		f(line)
	}
}

// Done returns a completion for a disk request that calls f, unless the program has ended by then.
func (e *Env) Done(f func(error)) func(error) {
	return func(err error) {
		if e.begin() {
			defer e.end()
			f(err)
		}
	}
}

// Exit ends the program by its own decision.
func (e *Env) Exit(err error) {
	if !e.alive {
		return
	}
	e.node.stop(Stopped)
	e.node.gaveUp = true
	for _, f := range e.node.ended {
		f(err)
	}
}

// begin begins an event of the program, and reports whether there still is one. Then end is deferred.
func (e *Env) begin() bool {
	if e.alive {
		e.node.handled++
	}
	return e.alive
}

func (e *Env) end() {
	if r := recover(); r != nil {
		e.exitWithPanic(r)
	}
	e.node.countdown()
}

// A Panic is how a program ended that panicked.
type Panic struct {
	Value any
	Stack string
}

func (p *Panic) Error() string { return fmt.Sprintf("panic: %v", p.Value) }

// exitOnPanic is deferred where a panic is to end the program.
func (e *Env) exitOnPanic() {
	if r := recover(); r != nil {
		e.exitWithPanic(r)
	}
}

func (e *Env) exitWithPanic(with any) { e.Exit(&Panic{with, string(debug.Stack())}) }
