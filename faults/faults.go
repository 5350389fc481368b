// Package faults implements the faults of a run: what is injected, when, and where. Each fault has its own file, or a
// row of the table in links.go if it only affects a set of links.
//
// A fault is a list of planned injections ([reckon.Strike]). It never waits, repeats or verifies: the list says when
// each injection is due, and the run does the rest. All random choices are made when the list is built. An injection
// then only looks up which node leads and which nodes are alive.
//
// # Targets
//
// In partial-partition, intermittent-partial and flaky-link, a target that does not lead is the follower that loses the
// leader. A follower is drawn at random, except under --balance follower, where it is the clients' node. Each
// repetition of a fault, and each row of a trace, looks up leader and follower again. To stay on the same links, name
// the nodes and set --leader. The intermittent faults keep the nodes of their first cut.
//
// refuse, reset and drop-connections can target client hosts with any workload. leader, pause and isolate can with an
// application or workers, and some disk faults can with workers. app-node is the node with most of the application's
// watches, or else of its keep-alives. It and the names of services also work in timelines and as ends of links.
//
// # Links
//
// Cuts between nodes leave the clients' paths alone; isolate and isolate-follower cut those too. slow-link delays both
// directions, but only between nodes. shape with a target impairs only what that sends, also to clients.
//
// Of chosen links, a missing end stands for all remaining hosts, or for every host if the other end has all nodes.
// random prefers a node that is not named otherwise.
// In a list of faults that has cut or shape, only those two get the ends. A timeline gives each fault its own.
//
// # Sizes
//
// A loss, delay or count of 0 is a control: the run has the fault's phases and disks, but nothing is injected.
// --fault-loss 100 is a cut, but a netem line refuses a loss of 100%. lossy and flaky-link keep their loss unless a
// loss or a burst is given, and slow-link keeps its delay unless a latency or a file of delays is.
//
// Impairments add to those of the link, except that jitter cannot be added to jitter, nor bursts to bursts. Of two
// rates or MTUs, the lower applies. Packets above the MTU vanish without an ICMP message, so small requests pass while
// large values and snapshots hang.
//
// The lengths that --mtbf-jitter gives come from the seed, so all rows of a matrix's block get the same cuts. Without
// jitter, a slightly different --mtbf can reverse the ranking of two setups.
//
// Each row of a trace applies until the next, and a Mahimahi trace always repeats. For an instant fault, --fault-for
// only sets the phase "during".
//
// # Processes
//
// The faults kill and leader-kill are recorded as leader. --signal term sends SIGTERM, and SIGKILL ten seconds later.
//
// A node that runs out of memory under starve cannot swap, and is restarted afterwards. With cgroup v1, starve does not
// limit buffered writes.
//
// An exit that no fault explains makes the run invalid. The run is inconclusive if the process was killed from outside,
// or ran out of disk or memory.
//
// # Connections
//
// drop-connections is verified by the sockets receiving no further segment. On a leader, it makes the followers elect
// another, and etcd 3.7.5 takes about five seconds to let the old one rejoin. A watcher without keep-alives never
// notices, nor does it after a power-cut. reckon's own client shares its host with an application, so a fault on that
// also costs the client its connections until --client-timeout has passed.
//
// A node whose new connections are refused keeps serving, because Raft uses the existing ones. After a leader change,
// it cannot forward keep-alives.
package faults

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/dustin/go-humanize/english"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/link"
)

// register registers a built-in fault.
func register(w reckon.Word[reckon.Fault]) {
	w.BuiltIn = true
	reckon.Faults.Register(w)
}

// middleThird returns the window of most faults: the middle third of the load, unless the run sets another.
func middleThird(s reckon.Setting) (from, to time.Duration) {
	return s.Window(s.Duration/3, 2*s.Duration/3)
}

// undo reverses an action.
type undo = func(context.Context) error

// action is one step of an injection.
type action func(context.Context) (undo, error)

// applyAll applies the actions in order and returns a function that undoes them in reverse order. That function
// continues after an error. If an action fails, applyAll undoes the earlier ones.
func applyAll(ctx context.Context, acts ...action) (undo, error) {
	var undos []undo
	undoAll := func(ctx context.Context) error {
		var errs []error
		for _, u := range slices.Backward(undos) {
			errs = append(errs, u(ctx))
		}
		return errors.Join(errs...)
	}
	for _, do := range acts {
		u, err := do(ctx)
		if err != nil {
			if undoErr := undoAll(context.WithoutCancel(ctx)); undoErr != nil {
				err = fmt.Errorf("%w; and what had been done could not be undone: %w", err, undoErr)
			}
			return nil, err
		}
		undos = append(undos, u)
	}
	return undoAll, nil
}

// inject applies the actions as one injection.
func inject(ctx context.Context, detail string, acts ...action) (reckon.Injection, error) {
	heal, err := applyAll(ctx, acts...)
	return reckon.Injection{Detail: detail, Heal: heal}, err
}

// holdAll returns the actions that hold the nodes in the state, all at once.
func holdAll(c reckon.Cluster, nodes []reckon.Node, s reckon.State) []action {
	return []action{func(ctx context.Context) (undo, error) { return c.HoldAll(ctx, nodes, s) }}
}

// cut returns the action that cuts the paths.
func cut(c reckon.Cluster, paths []link.Path, mode reckon.CutMode) action {
	return func(ctx context.Context) (undo, error) { return c.Cut(ctx, paths, mode) }
}

// cutRequirements returns what a machine must support to cut paths in the mode.
func cutRequirements(mode reckon.CutMode) []reckon.Requirement {
	if mode != reckon.Reset {
		return nil
	}
	return []reckon.Requirement{{Name: reckon.ConnectionResets, By: "--cut " + mode.String()}}
}

// fiveNodeTrial returns the test settings of a fault that needs five nodes.
func fiveNodeTrial() reckon.Trial {
	return reckon.Trial{Flags: map[string][]string{"number-nodes": {"5"}}}
}

// degrade returns the action that adds the overlay's impairments to each of its paths.
func degrade(c reckon.Cluster, overlay link.Matrix) action {
	return func(ctx context.Context) (undo, error) { return c.Degrade(ctx, overlay) }
}

// joinNames joins names as a sentence does: "n1, n2 and n3".
func joinNames(names []string) string { return english.WordSeries(names, "and") }

// joinHosts is like joinNames, but sorts the hosts first.
func joinHosts(hosts []string) string { return joinNames(sortedHosts(hosts)) }

// joinNodes is like joinHosts, for nodes.
func joinNodes(nodes []reckon.Node) string { return joinHosts(nodeNames(nodes)) }

// sortedHosts returns the names in numeric order: n2 before n10.
func sortedHosts(names []string) []string {
	return slices.SortedFunc(slices.Values(names), link.CompareHosts)
}

func nodeNames(nodes []reckon.Node) (all []string) {
	for _, n := range nodes {
		all = append(all, n.Name())
	}
	return all
}
