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

// adminFault is a fault in which an administrator acts on one member. Each is a row of adminFaults.
type adminFault struct {
	does      string // for the plan; WHO stands for its target
	did       string // for the record, with the member's name in place of %s
	role      string
	stopsNode bool         // the member's process is ended first, and started again at the heal
	steps     []admin.Step // performed in order before the process ends; undone in reverse order
	after     []admin.Step // performed once the process has ended
	fatal     bool         // the store cannot survive it, and the run must say so
	brief     bool         // it is instantaneous
	minNodes  int
}

// adminFaults lists maintenance operations on members, including some that are carried out wrongly.
var adminFaults = []struct {
	name, doc, source string
	adminFault
}{
	{"replace-member", "a follower is lost with its data, and is removed from the cluster. A new member later joins " +
		"in its place", "etcd's guide to replacing a failed member", adminFault{
		does: "kill WHO, and have the cluster forget it", did: "killed %s, which the cluster has forgotten", role: roleFollower, stopsNode: true, after: []admin.Step{admin.Replace}, minNodes: 3,
	}},
	{"add-learner", "as `replace-member`, but the new member joins as a learner, and votes once it has caught up", "etcd's guide to learners", adminFault{
		does: "kill WHO, and have the cluster forget it", did: "killed %s, which the cluster has forgotten", role: roleFollower, stopsNode: true, steps: []admin.Step{admin.Promote}, after: []admin.Step{admin.ReplaceByLearner}, minNodes: 3,
	}},
	{"restore-empty", "a follower loses its data, and is started again under its old name and identity instead of being replaced. Raft assumes that this never happens: etcd refuses it, or may lose acknowledged writes", "a disk that was replaced, or a volume that was not attached", adminFault{
		does: "kill WHO, and erase its data", did: "killed %s, and erased its data", role: roleFollower, stopsNode: true, after: []admin.Step{admin.Erase}, fatal: true, minNodes: 3,
	}},
	{"quota", "the store's space quota is used up, so it rejects writes. It is then compacted and defragmented, " +
		"and accepts writes again", "etcd's guide to space quotas", adminFault{
		does: "use up the quota of disk space", did: "used up the quota of disk space, by an alarm of %s", role: roleLeader, steps: []admin.Step{admin.Fill}, minNodes: 1,
	}},
	{"compact", "the store is compacted up to its newest revision at a third of the load", "etcd's guide to maintenance", adminFault{
		does: "compact the store", did: "compacted the store through %s", role: roleLeader, steps: []admin.Step{admin.Compact}, brief: true, minNodes: 1,
	}},
	{"refuse", "new connections to the leader are refused, while existing ones continue", "exhausted file descriptors; a firewall's new rule", adminFault{
		does: "refuse new connections to WHO", did: "refused new connections to %s", role: roleLeader, steps: []admin.Step{admin.Refuse}, minNodes: 2,
	}},
	{"reset", "every connection between the leader and other hosts is reset at a third of the load", "a restarted load balancer or firewall", adminFault{
		does: "reset the connections of WHO", did: "reset the connections of %s", role: roleLeader, steps: []admin.Step{admin.Disconnect}, brief: true, minNodes: 2,
	}},
}

func init() {
	for _, row := range adminFaults {
		reckon.Faults.Register(reckon.Word[reckon.Fault]{
			Name: row.name, Doc: row.doc, Source: row.source,
			New: func(*pflag.FlagSet) reckon.Fault { return &row.adminFault },
		})
	}
}

func (*adminFault) Only() reckon.ClusterKind { return reckon.RealOnly }

// Compacts reports whether the fault compacts the store.
func (f *adminFault) Compacts() bool {
	return slices.Contains(f.steps, admin.Fill) || slices.Contains(f.steps, admin.Compact)
}

// replaces reports whether the member is replaced. An administrator does that only while all others serve: a
// cluster of three that has lost one tolerates no other failure until the new member votes.
func (f *adminFault) replaces() bool { return f.stopsNode && !f.fatal }

func (f *adminFault) Requires() []reckon.Requirement {
	switch {
	case len(f.steps) == 0:
	case f.steps[0] == admin.Refuse:
		return []reckon.Requirement{{Name: reckon.Refusals, By: "fault refuse"}}
	case f.steps[0] == admin.Disconnect:
		return []reckon.Requirement{{Name: reckon.ConnectionResets, By: "fault reset"}}
	}
	return nil
}

func (f *adminFault) Validate(s reckon.Setting) error {
	errs := []error{s.Suffers(f), oneTarget.check(s), wantNodes(s, f.minNodes, 0, "so that others are left")}
	if from, _ := middleThird(s); f.replaces() && from < minConnectedTime {
		errs = append(errs, fmt.Errorf("begins at %v, and a store replaces a member only once the others have been connected for a while: want --fault-at %v or later", from, minConnectedTime))
	}
	return firstError(append(errs, checkAdminSupport(s)))
}

// checkAdminSupport returns an error if the system has no administrative operations.
func checkAdminSupport(s reckon.Setting) error {
	if !s.Administered {
		return errors.New("nobody can administer the system's members; etcd's can be")
	}
	return nil
}

func (f *adminFault) Strikes(s reckon.Setting, rng *rand.Rand) []reckon.Strike {
	from, to := middleThird(s)
	if f.brief {
		from, to = instantWindow(s)
	}
	k := drawTarget(s, f.role, rng)
	patient := slices.Contains(f.steps, admin.Promote) || slices.Contains(f.steps, admin.Fill)
	return []reckon.Strike{{From: from, To: to, Patient: patient, Name: k.describe(f.does), Inject: func(ctx context.Context, c reckon.Cluster) (reckon.Injection, error) {
		n, err := k.on(c).targetNode(ctx)
		if err != nil {
			return reckon.Injection{}, err
		}
		if f.replaces() {
			if _, err := awaitQuorum(ctx, c, n.Name(), "replacing"); err != nil {
				return reckon.Injection{}, err
			}
		}
		acts := adminActions(c, n, f.steps...)
		if f.stopsNode {
			acts = append(acts, holdAll(c, []reckon.Node{n}, reckon.Dead)...)
		}
		return inject(ctx, fmt.Sprintf(f.did, n.Name()), append(acts, adminActions(c, n, f.after...)...)...)
	}}}
}

// adminActions returns the actions that perform the steps on the node.
func adminActions(c reckon.Cluster, n reckon.Node, steps ...admin.Step) (all []action) {
	for _, s := range steps {
		all = append(all, func(ctx context.Context) (undo, error) { return admin.Do(ctx, c, n, s) })
	}
	return all
}

// minConnectedTime is how long etcd's members must have been connected before one can be replaced (HealthInterval in
// etcdserver/server.go).
const minConnectedTime = 5 * time.Second

// Trial returns the test settings. A replacement begins after minConnectedTime, because etcd neither removes nor adds a
// member before then.
func (f *adminFault) Trial() reckon.Trial {
	if !f.stopsNode || f.fatal {
		return reckon.Trial{Invalid: f.fatal}
	}
	return reckon.Trial{Flags: map[string][]string{"duration": {"14s"}, "fault-at": {(6 * time.Second).String()}, "fault-for": {"3s"}}}
}
