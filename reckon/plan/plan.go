// Package plan turns words and flags into the plan of a run: its hosts, links, members and strikes,
// the bounds that the harness must keep to, and the checks. Making a plan touches nothing; the
// package runs on any operating system.
package plan

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"net/netip"
	"slices"
	"time"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/admin"
	"github.com/reckon-bench/reckon/reckon/disk"
	"github.com/reckon-bench/reckon/reckon/link"
	"github.com/reckon-bench/reckon/reckon/parts"
)

type (
	// Words name a run.
	Words = parts.Words
	// Flags are the flags of a run by name.
	Flags = parts.Flags
	// Parts are the values behind words and flags.
	Parts = parts.Parts
	// Options are the flags that every run understands.
	Options = parts.Options
)

// A Plan is a run before it is run: everything that follows from words, flags and seed.
type Plan struct {
	Parts
	Setting reckon.Setting
	Links   link.Matrix
	Hosts   []Host
	Members []reckon.Member // without their directories, which the run gives them
	Strikes []Strike
	Bounds  Bounds
}

// Host is one namespace of the run.
type Host struct {
	Name string     `json:"name"`
	Addr netip.Addr `json:"addr"`
	Role string     `json:"role"` // "member", "client", or "idle" where the system does not use the node
}

// New makes the plan. Its errors are one line each, for the person who wrote the words.
func New(w Words, given Flags) (*Plan, error) {
	assembled, err := parts.AssembleSized(w, given)
	if err != nil {
		return nil, err
	}
	return Of(assembled)
}

// Simulated is New for a simulated cluster.
func Simulated(w Words, given Flags) (*Plan, error) {
	assembled, err := parts.Assemble(w, given)
	if err != nil {
		return nil, err
	}
	assembled.Simulated = true
	return Of(assembled)
}

// Again makes a recorded plan: its words, every flag with its value, which of those were given, and
// whether its cluster was simulated.
func Again(w Words, effective Flags, given []string, simulated bool) (*Plan, error) {
	assembled, err := parts.AssembleAgain(w, effective, given)
	if err != nil {
		return nil, err
	}
	assembled.Simulated, assembled.Recorded = simulated, true
	return Of(assembled)
}

// Observed makes the plan for a cluster that runs already, or makes a recorded one again: given are the
// flags among the values that are no defaults.
func Observed(w Words, values Flags, given []string, recorded bool) (*Plan, error) {
	assembled, err := parts.AssembleObserved(w, values, given)
	if err != nil {
		return nil, err
	}
	assembled.Recorded = recorded
	return Of(assembled)
}

// Of makes the plan from assembled parts.
func Of(assembled Parts) (*Plan, error) {
	p := &Plan{Parts: assembled}
	if err := p.Options.Validate(); err != nil {
		return nil, err
	}
	layout, err := p.Topology.Layout()
	if err != nil {
		return nil, fmt.Errorf("topology %s: %w", p.Words.Topology, err)
	}
	if err := layout.Links.Validate(); err != nil {
		return nil, fmt.Errorf("topology %s: %w", p.Words.Topology, err)
	}
	p.place(layout)
	p.patient()
	if err := cmp.Or(p.reachable(), p.answerable(), p.targetable()); err != nil {
		return nil, err
	}
	if err := p.checkInjections(p.countedInjections()); err != nil { // before they take any memory
		return nil, err
	}
	if err := p.validate(); err != nil {
		return nil, err
	}
	if p.Strikes, err = p.strikes(); err != nil {
		return nil, err
	}
	if err := p.observable(); err != nil {
		return nil, err
	}
	return p, p.bounded()
}

// place gives hosts their addresses and the system its members.
func (p *Plan) place(l reckon.Layout) {
	members := l.Nodes
	can := p.Can()
	if placer := can.Placer; placer != nil {
		members = placer.Place(l.Nodes)
	}
	for i, n := range l.Nodes {
		h := Host{Name: n, Addr: address(1, i), Role: "idle"}
		if slices.Contains(members, n) {
			h.Role = "member"
			p.Members = append(p.Members, reckon.Member{Name: n, Addr: h.Addr})
		}
		p.Hosts = append(p.Hosts, h)
	}
	for i, c := range l.Clients {
		p.Hosts = append(p.Hosts, Host{Name: c, Addr: address(2, i), Role: "client"})
	}
	p.Links = l.Links
	p.Setting = reckon.Setting{
		Seed: p.Options.Seed, Duration: p.Options.Duration, OpTimeout: p.Options.OpTimeout,
		ElectionTimeout: p.Options.FailureTimeout,
		Nodes:           members, Clients: l.Clients, Nearest: nearest(l.Nearest, members), Links: l.Links,
		FaultAt: p.Options.FaultAt, FaultFor: p.Options.FaultFor,
		Pinned: p.Options.Pinned(), Sticky: p.Options.Sticky(), Regions: l.Regions, Simulated: p.Simulated, Recorded: p.Recorded, Target: p.Options.FaultTarget,
	}
	if p.Options.Disk != "auto" {
		p.Setting.Disk = disk.Kind(p.Options.Disk)
	}
	for _, w := range p.Workloads {
		has := reckon.AbilitiesOfWorkload(w.Value)
		p.Setting.HasWorkers = p.Setting.HasWorkers || has.Launcher != nil
		if _, ok := w.Value.(interface{ IsApplication() }); ok {
			p.Setting.HasApp = true
		}
		if c := has.ClosedLoop; c != nil {
			p.Setting.InFlight = max(p.Setting.InFlight, c.InFlight())
		}
	}
	if v := can.Reviser; v != nil {
		p.Setting.Revisions = v.Revisions()
	}
	if p.Front() != nil { // whose servers write too, and tell a client the revision of an object alone
		p.Setting.Revisions = reckon.LocalRevisions
	}
	p.Setting.Historian = can.Historian != nil
	p.Setting.Historian = p.Setting.Historian || p.Observed // by a watch that begins before the load
	p.Setting.Shared = p.Observed
	p.Setting.Hasher = can.Hasher != nil
	p.Setting.MovesLeader = can.LeadershipMover != nil
	_, p.Setting.Administered = p.System.(admin.System)
	if c := can.Certified; c != nil {
		p.Setting.Certified = c.Certified()
	}
	p.Setting.Eventual = !reckon.Guarantees(p.System, reckon.Linearizable)
	p.Setting.Leaderless = reckon.ServingOf(p.System).Leaderless
	if s, ok := p.System.(interface{ SlowestElection() time.Duration }); ok {
		p.Setting.SlowestElection = s.SlowestElection()
	}
	if l := can.RequestLimiter; l != nil {
		p.Setting.LargestRequest = l.LargestRequest()
	}
	if e := can.Endpointer; e != nil {
		p.Setting.Endpoints = e.Endpoints(p.Members)
	}
}

// patient gives operations the time that the workloads need, unless --op-timeout says how long they get.
func (p *Plan) patient() {
	if slices.Contains(p.Given, "op-timeout") {
		return
	}
	for _, w := range p.Workloads {
		if l := reckon.AbilitiesOfWorkload(w.Value).Lasting; l != nil && l.Lasts(p.Setting) > p.Options.OpTimeout {
			p.Options.OpTimeout = l.Lasts(p.Setting)
			p.Setting.OpTimeout = p.Options.OpTimeout
			p.Flags["op-timeout"] = []string{p.Options.OpTimeout.String()}
		}
	}
}

// nearest assigns clients whose nearest node is no member to the members in turn.
func nearest(near map[string]string, members []string) map[string]string {
	out := map[string]string{}
	for i, c := range slices.SortedFunc(maps.Keys(near), link.CompareHosts) {
		out[c] = near[c]
		if !slices.Contains(members, near[c]) {
			out[c] = members[i%len(members)]
		}
	}
	return out
}

// address returns the i-th host's address of group g, from 10.g.0.1 on. It is only used inside
// namespaces of the run's own.
func address(g byte, i int) netip.Addr {
	i++
	return netip.AddrFrom4([4]byte{10, g, byte(i >> 8), byte(i)})
}

// reachable refuses links that are too slow for any leader to remain leader: answers to its
// heartbeats would arrive later than its followers wait.
func (p *Plan) reachable() error {
	for _, a := range p.Members {
		for _, b := range p.Members {
			if et, trip := p.Options.FailureTimeout, p.trip(a.Name, b.Name); trip >= et {
				return fmt.Errorf("--failure-timeout %v: a round trip from %s to %s takes %v, so no leader could remain leader; must be above %v, and ten times that is usual", et, a.Name, b.Name, trip, trip)
			}
		}
	}
	return nil
}

// trip returns the round-trip time between two hosts.
func (p *Plan) trip(a, b string) time.Duration {
	there := link.Path{From: a, To: b}
	return p.Links[there].Delay + p.Links[there.Back()].Delay
}

// answerable refuses time-outs that are too short for any answer to reach a client.
func (p *Plan) answerable() error {
	for _, c := range p.Setting.Clients {
		for _, m := range p.Setting.Used(c) {
			if trip := p.trip(c, m); trip >= p.Options.OpTimeout {
				return fmt.Errorf("--op-timeout %v: a round trip from %s to %s takes %v, so no answer could come", p.Options.OpTimeout, c, m, trip)
			}
		}
	}
	return nil
}

// targetable refuses a client program for a system that has no API for it.
func (p *Plan) targetable() error {
	if p.Options.ClientCmd != "" && len(p.Setting.Endpoints) == 0 {
		return fmt.Errorf("--client-cmd: system %s has no API that a client program could use; etcd has", p.Words.System)
	}
	return nil
}

// Forgets reports whether members discard old revisions during the run, so that the store's own
// account must be collected while the run lasts.
func (p *Plan) Forgets() bool {
	return reckon.Forgets(p.System) || p.Options.CompactEvery > 0 || slices.ContainsFunc(p.Faults, func(f parts.Named[reckon.Fault]) bool {
		c, ok := f.Value.(admin.Compacter)
		return ok && c.Compacts()
	})
}

// Salvages reports whether a fault has the cluster made anew, so that revisions are given out again: then nothing can
// be judged by them without all of the record.
func (p *Plan) Salvages() bool {
	return slices.ContainsFunc(p.Faults, func(f parts.Named[reckon.Fault]) bool {
		s, ok := f.Value.(admin.Salvager)
		return ok && s.Salvages()
	})
}

// maintained refuses to compact, defragment or hash a store that does not support it.
func (p *Plan) maintained() error {
	if p.Can().Maintained == nil && (p.Options.CompactEvery > 0 || p.Options.DefragEvery > 0) {
		return fmt.Errorf("--compact-every, --defrag-every: system %s can be neither compacted nor defragmented; etcd can", p.Words.System)
	}
	if p.Salvages() && p.Forgets() {
		return errors.New("a cluster that is rebuilt, as by lose-quorum or restore-snapshot, gives out revisions again, and what was compacted before could not be told from them; leave compaction out")
	}
	switch {
	case p.Options.HashEvery > 0 && p.Can().Hasher == nil:
		return fmt.Errorf("--hash-every: members of system %s do not hash their state; etcd's do", p.Words.System)
	case p.Options.HashEvery > 0 && p.Forgets():
		return fmt.Errorf("--hash-every: hashes of members that compact at different times cannot be compared; leave compaction out")
	}
	return nil
}

// powerful refuses workloads whose operations the system's clients do not support.
func (p *Plan) powerful() error {
	var has []reckon.Power
	if s := p.Can().Powered; s != nil {
		has = s.Powers()
	}
	for _, w := range p.Workloads {
		n := reckon.AbilitiesOfWorkload(w.Value).Needer
		if n == nil {
			continue
		}
		for _, power := range n.Needs() {
			if !slices.Contains(has, power) {
				return fmt.Errorf("workload %s: needs %s, which system %s does not have; etcd has", w.Name, power, p.Words.System)
			}
		}
		if p.Options.ClientCmd != "" {
			return fmt.Errorf("--client-cmd: a client program is given reads and writes of single keys, and workload %s has more", w.Name)
		}
	}
	return nil
}

// awaited refuses callers that wait for each answer where they could not, or where that would show nothing.
func (p *Plan) awaited() error {
	const flag = "--arrival-process closed"
	switch clients := len(p.Setting.Clients); {
	case p.Setting.InFlight == 0:
		return nil
	case len(p.Workloads) > 1:
		return fmt.Errorf("%s: callers take their operations from one workload, and this run has %d: %s", flag, len(p.Workloads), p.Words.Workload)
	case p.Options.ClientCmd != "":
		return fmt.Errorf("--client-cmd: a client program is given the time at which each operation is due, and with %s there is none", flag)
	case p.Simulated:
		return fmt.Errorf("%s: simulated CPUs are never busy, so a simulated store has no peak throughput; uniform and poisson can be simulated", flag)
	case p.Setting.InFlight < clients:
		return fmt.Errorf("--in-flight %d: each of the %d client hosts needs a caller; at least %d", p.Setting.InFlight, clients, clients)
	}
	return nil
}

// validate asks every word whether it fits the setting.
func (p *Plan) validate() error {
	if err := cmp.Or(p.powerful(), p.maintained(), p.directed(), p.awaited(), p.checkUserData()); err != nil {
		return err
	}
	if p.Options.RecordDisks && p.Disk() != disk.Block {
		return fmt.Errorf("--record-disks: --disk %s cannot be recorded; block can", p.Options.Disk)
	}
	if l := p.Launchers(); len(l) > 1 {
		return fmt.Errorf("workloads %s and %s: both start workers on the client hosts, and these would share the same keys; use only one of them", l[0].Name, l[1].Name)
	}
	all := []parts.Named[any]{{Name: "system " + p.Words.System, Value: p.System}}
	for _, w := range p.Workloads {
		all = append(all, parts.Named[any]{Name: "workload " + w.Name, Value: w.Value})
	}
	var faults []parts.Named[any]
	for _, f := range p.Faults {
		faults = append(faults, parts.Named[any]{Name: "fault " + f.Name, Value: f.Value})
	}
	if err := validateAll(all, p.Setting); err != nil {
		return err
	}
	return validateAll(faults, p.afterWarmup())
}

// validateAll returns the error of the first word that does not fit the setting.
func validateAll(words []parts.Named[any], s reckon.Setting) error {
	for _, x := range words {
		if n, ok := x.Value.(reckon.Validator); ok {
			if err := n.Validate(s); err != nil {
				return fmt.Errorf("%s: %w", x.Name, err)
			}
		}
	}
	return nil
}
