// Package preview shows which hosts reach each other while the faults of a plan are in effect,
// before anything is run.
package preview

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/admin"
	"github.com/reckon-bench/reckon/reckon/lib/human"
	"github.com/reckon-bench/reckon/reckon/link"
	"github.com/reckon-bench/reckon/reckon/plan"
	"github.com/reckon-bench/reckon/reckon/worker"
)

// A Preview is a state of the network during the plan, as far as it can be predicted. The actual leader at the time of
// an injection is not known in advance.
type Preview struct {
	Reachability
	From, To time.Duration // of its first occurrence
	Times    int           // how often it occurs
	Details  []string      // what was injected: "cut n1 and n3 from each other"
	Errors   []string      // of injections that fail even on the model
	Quorum   string        // whether there still is one, and whose; "" where the system needs none
}

// Of injects the plan's faults into a model of the cluster, and returns the resulting states of the
// network in order of time. In the model a member leads for as long as it reaches a majority both ways,
// and then the first one that does. It touches nothing real.
func Of(p *plan.Plan) []Preview {
	var all []Preview
	places := map[string]int{} // the index in all of each state
	replay(p, p.NewInjections(), func(m *model, from, to time.Duration) {
		if (len(m.details) == 0 && len(m.errors) == 0) || from == to {
			return
		}
		now := m.preview(from, to)
		key := fmt.Sprintf("%q %q %s", now.Details, now.Errors, now)
		if i, ok := places[key]; ok {
			all[i].Times++
			return
		}
		places[key] = len(all)
		all = append(all, now)
	})
	return all
}

// replay injects and heals the faults in a new model, and calls visit for each state between two instants.
func replay(p *plan.Plan, injections []plan.Injection, visit func(m *model, from, to time.Duration)) *model {
	return replayElecting(p, 0, injections, visit)
}

// replayElecting is replay with elections that prefer the member of that index, and then those after it.
func replayElecting(
	p *plan.Plan, favourite int, injections []plan.Injection, visit func(m *model, from, to time.Duration),
) *model {
	m := newModel(p, favourite)
	m.replay(injections, visit)
	return m
}

func newModel(p *plan.Plan, favourite int) *model {
	return &model{
		candidates: slices.Concat(p.Members[favourite:], p.Members[:favourite]),
		plan:       p, lastLeader: p.FirstLeader, holds: map[string]map[reckon.State]int{},
		healing: map[int]func(context.Context) error{}, details: map[int]string{}, disrupts: map[int]bool{},
	}
}

func (m *model) replay(injections []plan.Injection, visit func(m *model, from, to time.Duration)) {
	ends := plan.Ends(injections)
	for i := 0; i < len(ends); {
		at := ends[i].At
		m.errors = nil
		m.freeze()
		for ; i < len(ends) && ends[i].At == at; i++ {
			m.applyEnd(ends[i])
		}
		to := m.plan.Options.Duration
		if i < len(ends) {
			to = ends[i].At
		}
		visit(m, at, to)
	}
}

// preview returns the current state.
func (m *model) preview(from, to time.Duration) Preview {
	now := Preview{Reachability: m.reachability(), From: from, To: to, Times: 1, Errors: m.errors, Quorum: m.quorum()}
	for _, i := range slices.Sorted(maps.Keys(m.details)) {
		now.Details = append(now.Details, m.details[i])
	}
	return now
}

// A model is a Cluster without processes, hosts and links.
type model struct {
	plan.ModelCluster

	plan         *plan.Plan
	holds        map[string]map[reckon.State]int
	overlays     []*link.Matrix
	frozenLeader string                  // the leader before the injections of this instant
	states       map[string]reckon.State // before the injections of this instant; nil until the first
	lastLeader   string                  // the most recent leader
	candidates   []reckon.Member         // in the order in which they win an election

	healing  map[int]func(context.Context) error // by index of the injection
	details  map[int]string                      // by index of the injection, while it is in effect
	disrupts map[int]bool                        // likewise: whether it stops a host or cuts a path
	errors   []string

	isDisrupting bool      // of the current injection
	acting       Injection // what the current injection has done
	injections   []Injection
	tookLinkDown bool // an injection took an interface down

	effects []string // by index of the injection; nil unless they are collected
	actions []string // of the current injection, for its effect
}

var (
	_ reckon.Cluster = (*model)(nil)
	_ worker.Cluster = (*model)(nil)
	_ admin.Cluster  = (*model)(nil)
)

// applyEnd injects or heals a fault on the model.
func (m *model) applyEnd(e plan.End) {
	defer m.hashActions(e.Injection)
	if e.Heal {
		if heal := m.healing[e.Injection.Index]; heal != nil {
			m.recordError(e.Injection, heal(context.Background()))
			delete(m.healing, e.Injection.Index)
			delete(m.details, e.Injection.Index)
			delete(m.disrupts, e.Injection.Index)
		}
		return
	}
	if m.states == nil {
		m.states = map[string]reckon.State{}
		for _, x := range m.plan.Members {
			m.states[x.Name] = m.state(x.Name)
		}
	}
	m.acting = Injection{Fault: e.Injection.Fault, Entry: e.Injection.Entry, From: e.Injection.From, To: e.Injection.To}
	m.acting.AllNodes = TargetsAll(m.plan, e.Injection)
	m.isDisrupting = false
	in, err := e.Injection.Inject(context.Background(), m)
	if err != nil {
		m.recordError(e.Injection, err)
		failed := Injection{Fault: e.Injection.Fault, Entry: e.Injection.Entry}
		target := targetOf(m.plan, e.Injection)
		if e.Injection.Once.None() && slices.Contains(m.plan.Setting.Nodes, target) { // it may have found the node dead
			failed.From = e.Injection.From
			failed.To = e.Injection.To
			failed.Targets = [][]string{{target}}
		}
		m.injections = append(m.injections, failed) // advice must not drop it
		return
	}
	m.healing[e.Injection.Index] = in.Heal
	m.details[e.Injection.Index] = in.Detail
	m.disrupts[e.Injection.Index] = m.isDisrupting
	if e.Injection.Once.None() { // otherwise its time is not known
		m.injections = append(m.injections, m.acting)
	}
}

func (m *model) recordError(s plan.Injection, err error) {
	if err != nil {
		m.errors = append(m.errors, fmt.Sprintf("%s: %v", s.Fault, err))
	}
}

// freeze takes the snapshot that all injections planned for one instant share.
func (m *model) freeze() {
	m.frozenLeader = m.leader()
	m.states = nil
}

// leader returns the current leader, or "" if no node can lead.
func (m *model) leader() string {
	if m.lastLeader != "" && m.electable(m.lastLeader) {
		return m.lastLeader
	}
	for _, x := range m.candidates {
		if m.electable(x.Name) {
			m.lastLeader = x.Name
			return m.lastLeader
		}
	}
	return ""
}

// electable reports whether the member can lead: it runs and, in a system that has leaders, reaches a
// majority.
func (m *model) electable(name string) bool {
	if m.state(name) != reckon.Running {
		return false
	}
	return m.plan.Setting.Leaderless || len(m.connectedNodes(name)) > len(m.plan.Members)/2
}

// connectedNodes returns the running nodes that are connected to the node in both directions, including itself. It
// leaves out those that are too far away to answer a leader in time.
func (m *model) connectedNodes(name string) (all []string) {
	overlay := m.withOverlays(link.Matrix{})
	for _, x := range m.plan.Members {
		path := link.Path{From: name, To: x.Name}
		isNear := plan.RoundTrip(m.plan.Setting, name, x.Name) < m.plan.Options.FailureTimeout
		if m.state(x.Name) == reckon.Running && isNear && !overlay[path].Cut && !overlay[path.Back()].Cut {
			all = append(all, x.Name)
		}
	}
	return all
}

// quorum describes whether there is still a quorum. It returns "" for a leaderless system.
func (m *model) quorum() string {
	total := len(m.plan.Members)
	leader := m.leader()
	switch {
	case m.plan.Setting.Leaderless:
		return ""
	case leader == "":
		return fmt.Sprintf("no quorum: no member reaches %d of %d, so nobody leads and no write is acknowledged",
			total/2+1, total)
	}
	return fmt.Sprintf("quorum: %s reaches %d of %d members, itself among them",
		leader, len(m.connectedNodes(leader)), total)
}

func (m *model) state(name string) reckon.State {
	for _, s := range []reckon.State{reckon.Dead, reckon.Paused} {
		if m.holds[name][s] > 0 {
			return s
		}
	}
	return reckon.Running
}

func (m *model) reachability() Reachability {
	s := Reachability{Clients: m.plan.Setting.Clients, Leader: m.leader(), Overlay: m.withOverlays(link.Matrix{})}
	for _, x := range m.plan.Members {
		s.Nodes = append(s.Nodes, x.Name)
		switch m.state(x.Name) {
		case reckon.Dead:
			s.Dead = append(s.Dead, x.Name)
		case reckon.Paused:
			s.Paused = append(s.Paused, x.Name)
		}
	}
	return s
}

func (m *model) Nodes() (all []reckon.Node) {
	for _, x := range m.plan.Members {
		all = append(all, modelNode{m, x.Name})
	}
	return all
}

// Instance returns the workload's process on the client host.
func (m *model) Instance(host string) reckon.Node { return modelNode{m, host} }

func (m *model) Leader(context.Context) (reckon.Node, error) {
	if m.frozenLeader == "" {
		return nil, reckon.ErrNoLeader
	}
	return modelNode{m, m.frozenLeader}, nil
}

func (m *model) Degrade(_ context.Context, overlay link.Matrix) (func(context.Context) error, error) {
	m.noteAction("degrade", overlay)
	affected := link.Matrix{} // all links would take too long in a large cluster
	for path := range overlay {
		affected[path] = m.plan.Links[path]
	}
	if _, err := m.withOverlays(affected).Then(overlay); err != nil {
		return nil, err
	}
	for path, shape := range overlay {
		m.isDisrupting = m.isDisrupting || shape.Cut
		m.acting.Targets = append(m.acting.Targets, []string{path.From, path.To})
	}
	o := &overlay
	m.overlays = append(m.overlays, o)
	return func(context.Context) error {
		m.overlays = slices.DeleteFunc(m.overlays, func(x *link.Matrix) bool { return x == o })
		return nil
	}, nil
}

func (m *model) Cut(ctx context.Context, paths []link.Path, mode reckon.CutMode) (func(context.Context) error, error) {
	m.noteAction("cut", mode.String())
	m.tookLinkDown = m.tookLinkDown || mode == reckon.LinkDown
	return m.Degrade(ctx, link.CutPaths(paths...))
}

func (m *model) Links() link.Matrix { return m.withOverlays(m.plan.Links) }

// withOverlays returns the matrix composed with all overlays.
func (m *model) withOverlays(links link.Matrix) link.Matrix {
	for _, o := range m.overlays {
		if sum, err := links.Then(*o); err == nil { // real links refuse what does not fit together
			links = sum
		}
	}
	return links
}

// Workers returns one for each client, without a tree.
func (m *model) Workers() (all []worker.Worker) {
	for _, c := range m.plan.Setting.Clients {
		all = append(all, modelWorker(c))
	}
	return all
}

type modelNode struct {
	m    *model
	name string
}

func (n modelNode) Name() string                { return n.name }
func (n modelNode) State() reckon.State         { return n.m.states[n.name] }
func (n modelNode) Ready(context.Context) error { return nil }

// MoveLeader makes the node the leader.
func (m *model) MoveLeader(_ context.Context, to reckon.Node) (func(context.Context) error, error) {
	m.noteAction("move leader", to.Name())
	m.lastLeader = to.Name()
	return noopHeal, nil
}

// Administer has no effect on the model.
func (m *model) Administer(_ context.Context, n reckon.Node, s admin.Step) (func(context.Context) error, error) {
	m.noteAction("administer", n.Name(), s)
	return noopHeal, nil
}

// BreakConnections has no effect on the model, which has no connections.
func (m *model) BreakConnections(_ context.Context, f admin.ConnectionFault) (func(context.Context) error, error) {
	m.noteAction("break connections", f.Subject())
	return noopHeal, nil
}

func noopHeal(context.Context) error { return nil }

// Inject only notes its target: the model has no disks or clocks.
func (n modelNode) Inject(_ context.Context, h reckon.NodeFault) (func(context.Context) error, error) {
	n.m.noteAction("harm", n.name, h.String())
	n.m.acting.Targets = append(n.m.acting.Targets, []string{n.name})
	return noopHeal, nil
}

func (n modelNode) Hold(_ context.Context, s reckon.State) (func(context.Context) error, error) {
	n.m.noteAction("hold", n.name, s.String())
	s = s.Held()
	n.m.isDisrupting = true
	if acting := &n.m.acting; s == reckon.Dead {
		acting.Killed = append(acting.Killed, n.m.plan.ActualTarget(n.name))
	} else {
		acting.Targets = append(acting.Targets, []string{n.m.plan.ActualTarget(n.name)})
	}
	if n.m.holds[n.name] == nil {
		n.m.holds[n.name] = map[reckon.State]int{}
	}
	n.m.holds[n.name][s]++
	return func(context.Context) error { n.m.holds[n.name][s]--; return nil }, nil
}

type modelWorker string

func (w modelWorker) Name() string { return string(w) }

func (w modelWorker) Busy(context.Context) error { return nil }

func (w modelWorker) Kill(context.Context) (string, func(context.Context) (string, error), error) {
	return "", func(context.Context) (string, error) { return "", nil }, nil
}

func (w modelWorker) Back(context.Context, time.Duration) (string, error) { return "", nil }

func (w modelWorker) AtRest(context.Context, func(string) (string, error)) error { return nil }

// Title returns when the state begins and ends, and what was injected.
func (p Preview) Title() string {
	when := fmt.Sprintf("%v to %v", p.From.Round(time.Millisecond), p.To.Round(time.Millisecond))
	if p.Times > 1 {
		when += ", and " + human.CountOf(p.Times-1, "more time")
	}
	what := strings.Join(slices.Concat(p.Details, p.Errors), "; ")
	return when + ": " + cmp.Or(what, "nothing")
}
