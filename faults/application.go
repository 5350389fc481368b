package faults

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"

	"github.com/spf13/pflag"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/admin"
	"github.com/reckon-bench/reckon/reckon/apprecord"
)

func init() {
	register(reckon.Word[reckon.Fault]{
		Name:    "revoke-leases",
		Summary: "revoke the leases of your application",
		Group:   reckon.AdminFaults,
		Traits:  reckon.Instant | reckon.RevokesLeases,
		Doc:     "all leases of your application are revoked, as if they had expired",
		Source:  "etcdctl lease revoke; a long pause of the application",
		New: func(*pflag.FlagSet) reckon.Fault {
			return &appDataFault{
				step: apprecord.RevokeLeases, trialApp: "etcdctl lock trial sleep 3600",
				plan: "revoke the application's leases", detail: "revoked the application's leases",
			}
		},
	})
	register(reckon.Word[reckon.Fault]{
		Name:    "rewrite-keys",
		Summary: "write keys that your application watches again",
		Group:   reckon.AdminFaults,
		Traits:  reckon.Instant | reckon.Harmless,
		Doc: "one key of each range that your application watches is written again, with the same value and lease. " +
			"During another fault, this shows whether the application misses changes",
		Source: "a configuration that changes during an outage",
		New: func(*pflag.FlagSet) reckon.Fault {
			return &appDataFault{
				step: apprecord.RewriteKeys, trialApp: "etcdctl watch --prefix trial/",
				plan: "write watched keys again", detail: "wrote watched keys again",
			}
		},
	})
}

// appDataFault changes what the user's application has in the store.
type appDataFault struct {
	step         admin.Step
	plan, detail string
	trialApp     string
}

var _ reckon.Describer[reckon.FaultInfo] = (*appDataFault)(nil)

func (*appDataFault) Info() reckon.FaultInfo { return reckon.FaultInfo{Only: reckon.RealOnly} }

var _ reckon.Targeter = (*appDataFault)(nil)

func (f *appDataFault) Targets() reckon.Targets {
	if f.step == apprecord.RevokeLeases {
		return reckon.ClientTarget
	}
	return 0
}

var _ reckon.Validator = (*appDataFault)(nil)

func (f *appDataFault) Validate(s reckon.Setting) error {
	if err := s.CheckClusterKind(f); err != nil {
		return err
	}
	if err := f.checkTarget(s); err != nil {
		return err
	}
	if err := checkAdminSupport(s); err != nil {
		return err
	}
	if err := requireApp(s); err != nil {
		return err
	}
	if f.step == apprecord.RewriteKeys && !s.Traced && !s.Recorded {
		return errors.New("it needs to see what the application watches, which only the built-in etcd reports; " +
			"use the system etcd")
	}
	return nil
}

func requireApp(s reckon.Setting) error {
	if !s.HasApp {
		return errors.New("it affects your application, so it needs the workload app")
	}
	return nil
}

// checkTarget allows revoke-leases to affect only the instances on some hosts.
func (f *appDataFault) checkTarget(s reckon.Setting) error {
	switch {
	case s.Target == "" || f.step != apprecord.RevokeLeases:
		return requireNoTarget(s)
	case !listsClients(s):
		return fmt.Errorf("--fault-target %s: want the host of an instance, such as c1, or no target", s.Target)
	case s.HasApp && !s.Traced && !s.Recorded:
		return errors.New("--fault-target: only the built-in etcd shows which instance has a lease; use the system etcd")
	}
	return nil
}

var _ reckon.Trialer = (*appDataFault)(nil)

func (f *appDataFault) Trial() reckon.Trial {
	flags := map[string][]string{"app": {f.trialApp}, "app-ignore": {"registrations"}} // etcdctl locks only once
	return reckon.Trial{Workload: "app", Flags: flags}
}

func (f *appDataFault) Strikes(s reckon.Setting, _ *rand.Rand) []reckon.Strike {
	from, to := instantWindow(s)
	steps := []admin.Step{f.step}
	where := ""
	if f.step == apprecord.RevokeLeases && listsClients(s) {
		steps = nil
		where = " on " + describeRole(s.Target)
		for _, host := range targetNames(s.Target) {
			steps = append(steps, apprecord.RevokeLeasesOf(host))
		}
	}
	return []reckon.Strike{{From: from, To: to, Name: f.plan + where, Inject: appInjection(f.detail+where, steps...)}}
}

// appInjection returns an Inject function that performs the steps on the application.
func appInjection(detail string, steps ...admin.Step) func(context.Context, reckon.Cluster) (reckon.Injection, error) {
	return func(ctx context.Context, c reckon.Cluster) (reckon.Injection, error) {
		leader, err := c.Leader(ctx)
		if err != nil {
			return reckon.Injection{}, err
		}
		injection, err := inject(ctx, detail, adminActions(c, leader, steps...)...)
		if app, ok := c.(apprecord.FaultSkipper); ok && app.SkipsFaults() {
			injection.Detail = "skipped, because the application has not recovered from the faults at its start"
		}
		return injection, err
	}
}

// roleAppNode is the node that carries most of the application's watches, or else its keep-alives.
const roleAppNode = "app-node"

// appNode returns the node that roleAppNode stands for. It asks only once, because the fault makes clients move. In a
// preview, where no application runs, it is a random node.
func (r *resolver) appNode() (_ reckon.Node, err error) {
	if finder, ok := r.Cluster.(apprecord.NodeFinder); ok && r.appNodeName == "" {
		if r.appNodeName, err = finder.AppNode(); err != nil {
			return nil, err
		}
	}
	return r.liveNode(cmp.Or(r.appNodeName, r.order[0]))
}

// applicationNames returns the targets that only a run with an application has.
func applicationNames(s reckon.Setting) []string {
	names := slices.Sorted(maps.Keys(s.Services))
	if s.Traced || (s.HasApp && s.Recorded) {
		names = append(names, roleAppNode)
	}
	return names
}

// isService reports whether the name stands for the hosts of a service. A role or a host of that name takes precedence.
// A recorded run no longer knows its services, so there any other name is one.
func isService(s reckon.Setting, name string) bool {
	taken := slices.Contains(slices.Concat(roles, allHosts(s), []string{"", roleAppNode}), name) || isGroup(name)
	return !taken && (s.Services[name] != nil || (s.HasApp && s.Recorded))
}

// listsClients reports whether the target is a client host, or a list of different ones.
func listsClients(s reckon.Setting) bool {
	return !slices.Contains(roles, s.Target) && checkTarget(s.Target, s.Clients) == nil
}

// instanceHosts returns the hosts of a service, or else those of a comma list.
func (r *resolver) instanceHosts(name string) []string {
	if !isService(r.setting, name) {
		return targetNames(name)
	}
	if locator, ok := r.Cluster.(apprecord.ServiceLocator); ok {
		return locator.InstanceHosts(name)
	}
	return r.setting.Services[name]
}
