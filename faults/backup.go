package faults

import (
	"context"
	"math/rand/v2"
	"slices"

	"github.com/spf13/pflag"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/admin"
)

func init() {
	register(reckon.Word[reckon.Fault]{
		Name:    "backup",
		Summary: "stream a snapshot from a follower to a client",
		Traits:  reckon.Procedure,
		Group:   reckon.AdminFaults,
		Doc: "a follower streams a snapshot over the links to a client host (etcdctl snapshot save), and reckon " +
			"checks its contents. The fault lasts until the snapshot has arrived",
		Source: "etcd's guide to maintenance",
		New:    func(*pflag.FlagSet) reckon.Fault { return backup{} },
	})
}

type backup struct{}

var _ reckon.Describer[reckon.FaultInfo] = (*backup)(nil)

func (backup) Info() reckon.FaultInfo { return reckon.FaultInfo{Only: reckon.RealOnly} }

var _ reckon.Targeter = (*backup)(nil)

func (backup) Targets() reckon.Targets { return reckon.OneNode }

var _ reckon.Validator = (*backup)(nil)

func (b backup) Validate(s reckon.Setting) error {
	if err := s.CheckClusterKind(b); err != nil {
		return err
	}
	if err := checkAdminSupport(s); err != nil {
		return err
	}
	return validateTarget(s, b.Targets())
}

func (backup) Strikes(s reckon.Setting, rng *rand.Rand) []reckon.Strike {
	from, to := instantWindow(s)
	role := roleFollower
	if len(s.Nodes) == 1 {
		role = roleLeader
	}
	tgt := drawTarget(s, role, rng)
	apply := func(ctx context.Context, c reckon.Cluster) (reckon.Injection, error) {
		n, err := tgt.resolveIn(c).targetNode(ctx)
		if err != nil {
			return reckon.Injection{}, err
		}
		host := backupHost(s, n.Name())
		return inject(ctx, "backed up "+n.Name()+" to "+host, adminActions(c, n, admin.BackUpTo(host))...)
	}
	name := tgt.describe("stream a snapshot from WHO to a client host")
	return []reckon.Strike{{From: from, To: to, Patient: true, Name: name, Inject: apply}}
}

// backupHost returns the first client host outside the node's region, or else the first of all. The paths inside a
// region have no limits, so a backup there would say nothing about the links.
func backupHost(s reckon.Setting, node string) string {
	i := slices.IndexFunc(s.Clients, func(client string) bool { return s.Regions[client] != s.Regions[node] })
	return s.Clients[max(i, 0)]
}
