package faults

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"

	"github.com/spf13/pflag"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/admin"
	"github.com/reckon-bench/reckon/reckon/link"
	"github.com/reckon-bench/reckon/reckon/plan"
)

// connectionFault affects TCP connections rather than packets: those of its target, or those on chosen links.
type connectionFault struct {
	name, doc, source string
	summary           string
	traits            reckon.Trait
	action            admin.ConnectionAction
	plan, detail      string // describe the injection in the plan and in the record, up to the hosts
	preposition       string // precedes a target
	requires          string
	chosenLinks
}

var connectionFaults = []connectionFault{
	{
		name:    "refuse",
		summary: "refuse new connections to the leader",
		doc:     "new connections to the leader, or between chosen hosts, are refused, while existing ones continue",
		source:  "exhausted file descriptors; a firewall's new rule; broken DNS (patroni/patroni#3335)",
		action:  admin.RefuseConnections, requires: reckon.Refusals,
		plan: "refuse new connections ", detail: "refused new connections ", preposition: "to ",
	},
	{
		name:    "reset",
		summary: "reset all connections of the leader",
		traits:  reckon.Instant,
		doc:     "every connection of the leader, or between chosen hosts, is reset",
		source:  "a restarted load balancer or firewall",
		action:  admin.ResetConnections, requires: reckon.ConnectionResets,
		plan: "reset the connections ", detail: "reset the connections ", preposition: "of ",
	},
	{
		name:    "drop-connections",
		summary: "silence the leader's open connections for good",
		traits:  reckon.Instant | reckon.Silent,
		doc: "every connection of the leader, or between chosen hosts, goes silent for good. " +
			"Neither end is told, and new connections work",
		source: "a NAT or load balancer that forgets connections (cortexproject/cortex#2278, Shopify/toxiproxy#209)",
		action: admin.DropConnections, requires: reckon.Refusals,
		plan: "drop the connections ", detail: "dropped the connections ", preposition: "of ",
	},
}

func init() {
	for _, row := range connectionFaults {
		register(reckon.Word[reckon.Fault]{
			Name: row.name, Doc: row.doc, Source: row.source,
			Summary: row.summary, Group: reckon.NetworkFaults, Traits: row.traits,
			New: func(fs *pflag.FlagSet) reckon.Fault {
				f := row
				f.bind(fs)
				return &f
			},
		})
	}
}

var _ reckon.Describer[reckon.FaultInfo] = (*connectionFault)(nil)

func (*connectionFault) Info() reckon.FaultInfo { return reckon.FaultInfo{Only: reckon.RealOnly} }

var _ reckon.Requirer = (*connectionFault)(nil)

func (f *connectionFault) Requires() []reckon.Requirement {
	return []reckon.Requirement{{Name: f.requires, By: "fault " + f.name}}
}

var _ plan.FlagSharer = (*connectionFault)(nil)

// ShareFlagsWith leaves the chosen links to cut and shape, which cannot do without them.
func (f *connectionFault) ShareFlagsWith(faults []string) {
	if slices.Contains(faults, "cut") || slices.Contains(faults, "shape") {
		f.chosenLinks = chosenLinks{}
	}
}

var _ reckon.Targeter = (*connectionFault)(nil)

func (*connectionFault) Targets() reckon.Targets { return reckon.AnyNodes | reckon.ClientTarget }

var _ reckon.Validator = (*connectionFault)(nil)

func (f *connectionFault) Validate(s reckon.Setting) error {
	if err := s.CheckClusterKind(f); err != nil {
		return err
	}
	switch {
	case f.isAnyFlagSet() && s.Target != "":
		return fmt.Errorf("target %s: cannot be combined with --fault-between, --fault-from or --fault-to", s.Target)
	case f.isAnyFlagSet():
		return f.checkLinks(s)
	case targetsClientHosts(s):
		return nil
	}
	return validateTarget(s, f.Targets())
}

func (f *connectionFault) checkLinks(s reckon.Setting) error {
	if err := f.validateEnds(s); err != nil {
		return err
	}
	if len(f.from) == 1 && slices.Equal(f.from, f.to) && slices.Contains(allHosts(s), f.from[0]) {
		return fmt.Errorf("--fault-from and --fault-to are both %s: want different hosts", f.from[0])
	}
	return nil
}

// targetsClientHosts reports whether the target is client hosts or a service, with any workload.
func targetsClientHosts(s reckon.Setting) bool {
	return listsClients(s) || isService(s, s.Target)
}

func (f *connectionFault) Strikes(s reckon.Setting, rng *rand.Rand) []reckon.Strike {
	from, to := instantWindow(s)
	if f.action == admin.RefuseConnections {
		from, to = middleThird(s)
	}
	tgt := drawTarget(s, roleLeader, rng)
	planned := f.preposition + describeRole(tgt.role)
	if f.isAnyFlagSet() {
		planned = f.describePlanned(s)
	}
	apply := func(ctx context.Context, c reckon.Cluster) (reckon.Injection, error) {
		cluster, ok := c.(admin.Cluster)
		if !ok {
			return reckon.Injection{}, errors.New("this cluster has no TCP connections")
		}
		fault, where, err := f.resolve(ctx, tgt.resolveIn(c))
		if err != nil {
			return reckon.Injection{}, err
		}
		heal, err := cluster.BreakConnections(ctx, fault)
		return reckon.Injection{Detail: f.detail + where, Heal: heal}, err
	}
	return []reckon.Strike{{From: from, To: to, Name: f.plan + planned, Inject: apply}}
}

// resolve returns the connections that the fault affects now, and a description of them.
func (f *connectionFault) resolve(ctx context.Context, r *resolver) (admin.ConnectionFault, string, error) {
	fault := admin.ConnectionFault{Action: f.action}
	if f.isAnyFlagSet() {
		paths, where, err := f.resolveEnds(ctx, r)
		fault.Paths = paths
		return fault, where, err
	}
	hosts, err := r.targetHosts(ctx)
	if err != nil {
		return fault, "", err
	}
	for _, h := range hosts {
		fault.Paths = append(fault.Paths, f.action.PathsOf(h, allHosts(r.setting))...)
	}
	fault.Paths = link.CutPaths(fault.Paths...).Paths() // each once, in order
	if len(hosts) == 1 {
		fault.Target = hosts[0]
	}
	return fault, f.preposition + joinHosts(hosts), nil
}

// targetHosts returns the names of the hosts that the target stands for.
func (r *resolver) targetHosts(ctx context.Context) ([]string, error) {
	if targetsClientHosts(r.setting) {
		return r.instanceHosts(r.role), nil
	}
	nodes, err := r.targetNodes(ctx)
	if err != nil {
		return nil, err
	}
	return nodeNames(nodes), nil
}
