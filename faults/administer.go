package faults

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/spf13/pflag"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/admin"
)

// administered is a fault in which an administrator acts on one member: a row of the table below.
type administered struct {
	does  string // for the plan; WHO stands for its target
	did   string // for the record, with the member's name in place of %s
	role  string
	ends  bool         // the member's process is ended first, and started again at the heal
	steps []admin.Step // taken in order, and taken back in the reverse order, around that
	after []admin.Step // taken once the process has ended
	fatal bool         // the store cannot survive it, and the run must say so
	brief bool         // it is done in a moment
	least int          // nodes
}

// administrations are operations that people carry out on members, and what happens when they are
// carried out wrongly.
var administrations = []struct {
	name, doc, source string
	administered
}{
	{"replace-member", "a follower is lost with its data, and is removed from the cluster. A new member later joins " +
		"in its place", "etcd's guide to replacing a failed member", administered{
		does: "kill WHO, and have the cluster forget it", did: "killed %s, which the cluster has forgotten", role: follows, ends: true, after: []admin.Step{admin.Replace}, least: 3,
	}},
	{"add-learner", "as `replace-member`, but the new member joins as a learner, and votes once it has caught up", "etcd's guide to learners", administered{
		does: "kill WHO, and have the cluster forget it", did: "killed %s, which the cluster has forgotten", role: follows, ends: true, steps: []admin.Step{admin.Promote}, after: []admin.Step{admin.ReplaceByLearner}, least: 3,
	}},
	{"restore-empty", "a follower loses its data, and is started again under its old name and identity instead of being replaced. Raft assumes that this never happens: etcd refuses it, or may lose acknowledged writes", "a disk that was replaced, or a volume that was not attached", administered{
		does: "kill WHO, and erase its data", did: "killed %s, and erased its data", role: follows, ends: true, after: []admin.Step{admin.Erase}, fatal: true, least: 3,
	}},
	{"quota", "the store's space quota is used up, so it rejects writes. It is then compacted and defragmented, " +
		"and accepts writes again", "etcd's guide to space quotas", administered{
		does: "use up the quota of disk space", did: "used up the quota of disk space, by an alarm of %s", role: leads, steps: []admin.Step{admin.Fill}, least: 1,
	}},
	{"compact", "the store is compacted up to its newest revision at a third of the load", "etcd's guide to maintenance", administered{
		does: "compact the store", did: "compacted the store through %s", role: leads, steps: []admin.Step{admin.Compact}, brief: true, least: 1,
	}},
	{"refuse", "new connections to the leader are refused, while existing ones continue", "exhausted file descriptors; a firewall's new rule", administered{
		does: "refuse new connections to WHO", did: "refused new connections to %s", role: leads, steps: []admin.Step{admin.Refuse}, least: 2,
	}},
	{"reset", "every connection between the leader and other hosts is reset at a third of the load", "a restarted load balancer or firewall", administered{
		does: "reset the connections of WHO", did: "reset the connections of %s", role: leads, steps: []admin.Step{admin.Disconnect}, brief: true, least: 2,
	}},
}

func init() {
	for _, row := range administrations {
		reckon.Faults.Register(reckon.Word[reckon.Fault]{
			Name: row.name, Doc: row.doc, Source: row.source,
			New: func(*pflag.FlagSet) reckon.Fault { return &row.administered },
		})
	}
}

func (*administered) Only() reckon.ClusterKind { return reckon.RealOnly }

// Compacts reports whether the store is compacted in the end.
func (f *administered) Compacts() bool {
	return slices.Contains(f.steps, admin.Fill) || slices.Contains(f.steps, admin.Compact)
}

// replaces reports whether the member is replaced. An administrator does that only while all others serve: a
// cluster of three that has lost one tolerates no other failure until the new member votes.
func (f *administered) replaces() bool { return f.ends && !f.fatal }

func (f *administered) Requires() []reckon.Requirement {
	switch {
	case len(f.steps) == 0:
	case f.steps[0] == admin.Refuse:
		return []reckon.Requirement{{Name: reckon.Refusals, By: "fault refuse"}}
	case f.steps[0] == admin.Disconnect:
		return []reckon.Requirement{{Name: reckon.ConnectionResets, By: "fault reset"}}
	}
	return nil
}

func (f *administered) Validate(s reckon.Setting) error {
	errs := []error{s.Suffers(f), oneTarget.check(s), wantNodes(s, f.least, 0, "so that others are left")}
	if from, _ := middle(s); f.replaces() && from < connected {
		errs = append(errs, fmt.Errorf("begins at %v, and a store replaces a member only once the others have been connected for a while: want --fault-at %v or later", from, connected))
	}
	return first(append(errs, administrable(s)))
}

// administrable refuses a system whose members nobody can administer.
func administrable(s reckon.Setting) error {
	if !s.Administered {
		return errors.New("nobody can administer the system's members; etcd's can be")
	}
	return nil
}

func (f *administered) Strikes(s reckon.Setting, rng *rand.Rand) []reckon.Strike {
	from, to := middle(s)
	if f.brief {
		from, to = atAThird(s)
	}
	k := draw(s, f.role, rng)
	patient := slices.Contains(f.steps, admin.Promote) || slices.Contains(f.steps, admin.Fill)
	return []reckon.Strike{{From: from, To: to, Patient: patient, Name: k.name(f.does), Inject: func(ctx context.Context, c reckon.Cluster) (reckon.Injection, error) {
		n, err := k.on(c).one(ctx)
		if err != nil {
			return reckon.Injection{}, err
		}
		if f.replaces() {
			if _, err := sparing(ctx, c, n.Name(), "replacing"); err != nil {
				return reckon.Injection{}, err
			}
		}
		acts := administer(c, n, f.steps...)
		if f.ends {
			acts = append(acts, holdAll(c, []reckon.Node{n}, reckon.Dead)...)
		}
		return inject(ctx, fmt.Sprintf(f.did, n.Name()), append(acts, administer(c, n, f.after...)...)...)
	}}}
}

// administer returns the acts that take the steps on the node.
func administer(c reckon.Cluster, n reckon.Node, steps ...admin.Step) (all []act) {
	for _, s := range steps {
		all = append(all, func(ctx context.Context) (undo, error) { return admin.Do(ctx, c, n, s) })
	}
	return all
}

// connected is for how long etcd's members must have been connected before one is replaced
// (HealthInterval in etcdserver/server.go).
const connected = 5 * time.Second

// Trial leaves the members time to have been connected for five seconds, without which etcd neither
// forgets nor accepts one.
func (f *administered) Trial() reckon.Trial {
	if !f.ends || f.fatal {
		return reckon.Trial{Invalid: f.fatal}
	}
	return reckon.Trial{Flags: map[string][]string{"duration": {"14s"}, "fault-at": {(6 * time.Second).String()}, "fault-for": {"3s"}}}
}
