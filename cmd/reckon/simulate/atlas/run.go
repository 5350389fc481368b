package atlas

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/lib/seed"
	"github.com/reckon-bench/reckon/reckon/link"
	"github.com/reckon-bench/reckon/reckon/sim/digraph"
	"github.com/reckon-bench/reckon/reckon/sim/disk"
	"github.com/reckon-bench/reckon/reckon/sim/etcdmodel"
	"github.com/reckon-bench/reckon/reckon/sim/invariant"
	"github.com/reckon-bench/reckon/reckon/sim/loop"
	"github.com/reckon-bench/reckon/reckon/sim/node"
	"github.com/reckon-bench/reckon/reckon/sim/world"
)

// What every run is like. Times are those of etcd's defaults.
const (
	electionTimeout = time.Second
	delay           = time.Millisecond      // each way
	every           = electionTimeout / 5   // a write to whoever leads
	interruption    = electionTimeout / 2   // the shortest time without an acknowledgement that counts
	steady          = 5 * electionTimeout   // service for so long without a change of leader ends a run
	opTimeout       = 5 * time.Second       // of a write
	startBound      = 100 * electionTimeout // for the first election
	step            = 500 * time.Millisecond
)

// A cell is a cluster whose leader, node 0 of the graph, and other members come to be connected as the
// graph says.
type cell struct {
	Graph   digraph.Graph
	PreVote bool
	// First is how they are connected for half an election timeout before that; the zero value: fully.
	First digraph.Graph
	// Quiet is for how long clients pause their writes from then on.
	Quiet time.Duration
}

// An outcome is what one run of a cell came to.
type outcome struct {
	// Served is how long after the cut the service began that lasted until the end: 0 where it was never
	// interrupted, below 0 where there was none in the end.
	Served time.Duration
	Down   time.Duration // time without service in all
	Spells int           // interruptions
	// Leaders counts the elections that were won after the cut, as far as the winner led when a write was
	// due.
	Leaders int
}

// errUnled is a cluster that nobody led before anything was cut.
var errUnled = errors.New("no leader was elected to begin with")

// simulate runs the cell once, for at most so long after the cut.
func (c cell) simulate(number uint64, lasts time.Duration) (outcome, error) {
	w, err := c.world(number)
	if err != nil {
		return outcome{}, err
	}
	defer w.Close()
	rng := seed.Stream(number, "atlas")
	for _, n := range w.Nodes {
		n.Start(time.Duration(rng.Int64N(int64(electionTimeout)))) // their ticks are not in step
	}
	if !w.Ready(startBound) {
		return outcome{}, errors.Join(errUnled, w.Loop.Failure())
	}
	o := &observer{World: w, leader: w.Leader()}
	o.offer()
	cut := w.Loop.Now() + electionTimeout + time.Duration(rng.Int64N(int64(electionTimeout)))
	if c.First.Nodes > 0 {
		err = o.connect(cut-electionTimeout/2, c.First)
	}
	if err = errors.Join(err, o.connect(cut, c.Graph)); err != nil {
		return outcome{}, err
	}
	o.cut = cut
	o.last = cut
	o.since = cut
	o.change = cut
	o.quiet = cut + c.Quiet
	for end := cut + lasts; w.Loop.Now() < end && !o.steady(); {
		if err := w.Run(loop.Stop{Time: min(end, w.Loop.Now()+step)}); err != nil {
			return outcome{}, err
		}
	}
	return o.conclude(), nil
}

// world makes the cluster, with one client that reaches every member.
func (c cell) world(number uint64) (*world.World, error) {
	o := etcdmodel.Etcd(c.Graph.Nodes, electionTimeout, c.PreVote)
	var names []string
	for i := range c.Graph.Nodes {
		names = append(names, fmt.Sprintf("n%d", i+1))
	}
	links := link.Matrix{}
	hosts := append(slices.Clone(names), "c1")
	for _, a := range hosts {
		for _, b := range hosts {
			if a != b {
				links[link.Path{From: a, To: b}] = link.Shape{Delay: delay}
			}
		}
	}
	return world.New(world.Config{
		Seed: number, Nodes: names, Clients: []string{"c1"}, Links: links, Timing: disk.NVMe, Shuffle: true,
		OpTimeout: opTimeout, ElectionTimeout: electionTimeout,
		System: func(checker *invariant.Checker) node.System {
			o.Checker = checker
			return etcdmodel.System(o)
		},
	})
}

// An observer offers writes to whoever leads, and notes when they are acknowledged.
type observer struct {
	*world.World
	leader  *node.Node // who led to begin with
	writes  int
	term    uint64        // of the last leader that was seen
	cut     time.Duration // 0: not yet
	quiet   time.Duration // until when no write is sent after the cut
	last    time.Duration // acknowledgement, or the cut
	since   time.Duration // when the present service began
	change  time.Duration // when the last new leader was seen
	outcome outcome
}

// offer has a write sent to every member that says it leads, five times an election timeout, as clients
// do that look for the leader.
func (o *observer) offer() {
	now := o.Loop.Now()
	o.writes++
	for i, n := range o.Nodes {
		m := world.Member(n)
		if m == nil || !m.Status().Leads {
			continue
		}
		if term := m.Status().Term; term > o.term {
			if o.term = term; o.cut > 0 {
				o.outcome.Leaders++
				o.change = now
			}
		}
		if o.cut == 0 || now >= o.quiet {
			o.Begin(0, i, history.Op{Kind: history.Write, Key: "k", Value: fmt.Sprint(o.writes, n.Name), Due: now}, o.noteAcknowledgement)
		}
	}
	o.Loop.After(every, loop.Label{Kind: loop.Scenario, Subject: loop.Nobody}, o.offer)
}

func (o *observer) noteAcknowledgement(op history.Op) {
	if op.Outcome != history.OK || o.cut == 0 {
		return
	}
	if now := o.Loop.Now(); now-o.last >= interruption {
		o.noteGap(now)
		o.since = now
	}
	o.last = o.Loop.Now()
}

// noteGap notes that there was no service from the last acknowledgement until now.
func (o *observer) noteGap(now time.Duration) {
	o.outcome.Spells++
	o.outcome.Down += now - o.last
}

// connect has the members connected like this from the instant on, the first leader being node 0.
func (o *observer) connect(at time.Duration, g digraph.Graph) error {
	if err := o.Run(loop.Stop{Time: at}); err != nil {
		return err
	}
	nodes := slices.Clone(o.Nodes)
	leader := slices.Index(nodes, o.leader)
	nodes[0], nodes[leader] = nodes[leader], nodes[0]
	m := link.Matrix{}
	for a, x := range nodes {
		for b, y := range nodes {
			if a != b && !g.Has(a, b) {
				m[link.Path{From: x.Name, To: y.Name}] = link.Shape{Cut: true}
			}
		}
	}
	_, err := o.Links.Degrade(context.Background(), m)
	return err
}

// steady reports whether there has been service for so long, under one leader, that it will last.
func (o *observer) steady() bool {
	now := o.Loop.Now()
	return now-max(o.since, o.change) >= steady && now-o.last < interruption
}

// conclude returns what it came to, at the end.
func (o *observer) conclude() outcome {
	o.outcome.Served = o.since - o.cut
	if now := o.Loop.Now(); now-o.last >= interruption {
		o.noteGap(now)
		o.outcome.Served = -1
	}
	return o.outcome
}
