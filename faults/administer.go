package faults

import (
	"cmp"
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
	plan      string       // describes the injection in the plan; WHO stands for its target
	detail    string       // describes it in the record; %s stands for the member's name
	role      string       // the default target
	stopsNode bool         // the member's process is ended first, and started again at the heal
	steps     []admin.Step // performed in order before the process ends; undone in reverse order
	afterStop []admin.Step // performed once the process has ended
	fatal     bool         // the store cannot survive it, so the run must be invalid
	instant   bool         // it has no duration
	minNodes  int
}

// adminFaults lists maintenance operations on members, including some that are carried out wrongly.
var adminFaults = []struct {
	name, summary, doc, source string
	group                      reckon.FaultGroup
	traits                     reckon.Trait
	adminFault
}{
	{
		name:    "replace-member",
		summary: "remove a follower and add a new member",
		group:   reckon.AdminFaults,
		traits:  reckon.Procedure,
		doc:     "a follower is lost with its data, and is removed from the cluster. A new member later joins in its place",
		source:  "etcd's guide to replacing a failed member",
		plan:    "kill WHO, and have the cluster forget it",
		detail:  "killed %s, which the cluster has forgotten",
		role:    roleFollower, stopsNode: true, afterStop: []admin.Step{admin.Replace}, minNodes: 3,
	},
	{
		name:    "add-learner",
		summary: "replace a follower with a learner, then promote it",
		group:   reckon.AdminFaults,
		traits:  reckon.Procedure,
		doc:     "as `replace-member`, but the new member joins as a learner, and votes once it has caught up",
		source:  "etcd's guide to learners",
		plan:    "kill WHO, and have the cluster forget it",
		detail:  "killed %s, which the cluster has forgotten",
		role:    roleFollower, stopsNode: true,
		steps: []admin.Step{admin.Promote}, afterStop: []admin.Step{admin.ReplaceByLearner}, minNodes: 3,
	},
	{
		name:    "restore-empty",
		summary: "restart a follower without its data",
		group:   reckon.AdminFaults,
		traits:  reckon.Irreversible,
		doc: "a follower loses its data, and is started again under its old name and identity instead of being " +
			"replaced. Raft assumes that this never happens: etcd refuses it, or may lose acknowledged writes",
		source: "a disk that was replaced, or a volume that was not attached",
		plan:   "kill WHO, and erase its data",
		detail: "killed %s, and erased its data",
		role:   roleFollower, stopsNode: true, afterStop: []admin.Step{admin.Erase}, fatal: true, minNodes: 3,
	},
	{
		name:    "quota",
		summary: "exhaust the store's space quota",
		group:   reckon.OverloadFaults,
		doc: "the store's space quota is used up, so it rejects writes. It is then compacted and defragmented, " +
			"and accepts writes again",
		source: "etcd's guide to space quotas",
		plan:   "use up the quota of disk space",
		detail: "used up the quota of disk space, by an alarm of %s",
		role:   roleLeader, steps: []admin.Step{admin.Fill}, minNodes: 1,
	},
	{
		name:    "compact",
		summary: "compact the store up to its newest revision",
		group:   reckon.AdminFaults,
		traits:  reckon.Instant,
		doc:     "the store is compacted up to its newest revision",
		source:  "etcd's guide to maintenance",
		plan:    "compact the store",
		detail:  "compacted the store through %s",
		role:    roleLeader, steps: []admin.Step{admin.Compact}, instant: true, minNodes: 1,
	},
}

func init() {
	for _, row := range adminFaults {
		register(reckon.Word[reckon.Fault]{
			Name: row.name, Doc: row.doc, Source: row.source,
			Summary: row.summary, Group: row.group, Traits: row.traits,
			New: func(*pflag.FlagSet) reckon.Fault { return &row.adminFault },
		})
	}
}

var _ reckon.Describer[reckon.FaultInfo] = (*adminFault)(nil)

func (f *adminFault) Info() reckon.FaultInfo {
	compacts := slices.Contains(f.steps, admin.Fill) || slices.Contains(f.steps, admin.Compact)
	return reckon.FaultInfo{Only: reckon.RealOnly, Compacts: compacts}
}

// replacesMember reports whether the member is replaced. An administrator does that only while all others serve: a
// cluster of three that has lost one tolerates no other failure until the new member votes.
func (f *adminFault) replacesMember() bool { return f.stopsNode && !f.fatal }

var _ reckon.Targeter = (*adminFault)(nil)

func (*adminFault) Targets() reckon.Targets { return reckon.OneNode }

var _ reckon.Validator = (*adminFault)(nil)

func (f *adminFault) Validate(s reckon.Setting) error {
	errs := []error{
		s.CheckClusterKind(f), validateTarget(s, f.Targets()),
		requireNodes(s, f.minNodes, 0, "so that others are left"),
	}
	if from, _ := middleThird(s); f.replacesMember() && from < minConnectedTime {
		errs = append(errs, fmt.Errorf("begins at %v, but a member can only be replaced once the others have been "+
			"connected for a while: want --fault-at %v or later", from, minConnectedTime))
	}
	return cmp.Or(append(errs, checkAdminSupport(s))...)
}

// checkAdminSupport returns an error if the system has no administrative operations.
func checkAdminSupport(s reckon.Setting) error {
	if !s.Administered {
		return errors.New("this system does not support administrative operations; use etcd")
	}
	return nil
}

func (f *adminFault) Strikes(s reckon.Setting, rng *rand.Rand) []reckon.Strike {
	from, to := middleThird(s)
	if f.instant {
		from, to = instantWindow(s)
	}
	tgt := drawTarget(s, f.role, rng)
	patient := slices.Contains(f.steps, admin.Promote) || slices.Contains(f.steps, admin.Fill)
	apply := func(ctx context.Context, c reckon.Cluster) (reckon.Injection, error) {
		n, err := tgt.resolveIn(c).targetNode(ctx)
		if err != nil {
			return reckon.Injection{}, err
		}
		if f.replacesMember() {
			if _, err := awaitQuorum(ctx, c, n.Name(), "replacing"); err != nil {
				return reckon.Injection{}, err
			}
		}
		acts := adminActions(c, n, f.steps...)
		if f.stopsNode {
			acts = append(acts, holdAll(c, []reckon.Node{n}, reckon.Dead)...)
		}
		return inject(ctx, fmt.Sprintf(f.detail, n.Name()), append(acts, adminActions(c, n, f.afterStop...)...)...)
	}
	return []reckon.Strike{{From: from, To: to, Patient: patient, Name: tgt.describe(f.plan), Inject: apply}}
}

// adminActions returns the actions that perform the steps on the node.
func adminActions(c reckon.Cluster, n reckon.Node, steps ...admin.Step) (all []action) {
	for _, s := range steps {
		all = append(all, func(ctx context.Context) (undo, error) { return admin.Administer(ctx, c, n, s) })
	}
	return all
}

// minConnectedTime is how long etcd's members must have been connected before one can be replaced (HealthInterval in
// etcdserver/server.go).
const minConnectedTime = 5 * time.Second

var _ reckon.Trialer = (*adminFault)(nil)

// Trial returns the test settings. A replacement begins after minConnectedTime, because etcd neither removes nor adds a
// member before then.
func (f *adminFault) Trial() reckon.Trial {
	if !f.replacesMember() {
		return reckon.Trial{Invalid: f.fatal}
	}
	return reckon.Trial{Flags: map[string][]string{"duration": {"14s"}, "fault-at": {"6s"}, "fault-for": {"3s"}}}
}
