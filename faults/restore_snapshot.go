package faults

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"time"

	"github.com/spf13/pflag"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/admin"
	"github.com/reckon-bench/reckon/reckon/flags"
)

func init() {
	register(reckon.Word[reckon.Fault]{
		Name:    "restore-snapshot",
		Summary: "lose all nodes, and restore from a snapshot",
		Group:   reckon.AdminFaults,
		Traits:  reckon.Irreversible | reckon.Restores,
		Doc: "a snapshot is saved, and later all nodes are lost with their disks. They restart from the " +
			"snapshot (etcdutl snapshot restore). Only writes that are newer than the snapshot may be lost",
		Source: "etcd's guide to disaster recovery",
		New: func(fs *pflag.FlagSet) reckon.Fault {
			f := &restoreSnapshot{}
			fs.Int64Var(&f.bump, "bump-revision", 0,
				"add this to the revision of the restored snapshot; use with --mark-compacted")
			flags.BoolVar(fs, &f.compacted, "mark-compacted", false,
				"revisions below the bumped one count as compacted, so that watchers are told to start again")
			return f
		},
	})
}

type restoreSnapshot struct {
	bump      int64
	compacted bool
}

// maxBump keeps revisions below 2^53, up to which events record them exactly. etcd's guide suggests 10^9.
const maxBump = 1_000_000_000_000

// minTimeToSnapshot is the earliest time at which nodes can be lost. A snapshot must be saved before then.
const minTimeToSnapshot = time.Second

var _ reckon.Describer[reckon.FaultInfo] = (*restoreSnapshot)(nil)

func (*restoreSnapshot) Info() reckon.FaultInfo {
	return reckon.FaultInfo{Only: reckon.RealOnly, Rebuilds: true}
}

var _ reckon.Validator = (*restoreSnapshot)(nil)

func (r *restoreSnapshot) Validate(s reckon.Setting) error {
	errs := []error{s.CheckClusterKind(r), requireNoTarget(s), checkAdminSupport(s)}
	if from, _ := middleThird(s); from < minTimeToSnapshot {
		errs = append(errs,
			fmt.Errorf("--fault-at %v: must be at least %v, to leave time for saving a snapshot",
				from, minTimeToSnapshot))
	}
	switch {
	case r.bump < 0 || r.bump > maxBump:
		errs = append(errs, fmt.Errorf("--bump-revision %d: must be from 0 to %d", r.bump, int64(maxBump)))
	case r.bump > 0 && !r.compacted:
		errs = append(errs, fmt.Errorf("--bump-revision %d: etcdutl requires --mark-compacted with it", r.bump))
	case r.bump == 0 && r.compacted:
		errs = append(errs, errors.New("--mark-compacted: etcdutl requires a revision bump with it; "+
			"add --bump-revision 1000000"))
	}
	return cmp.Or(errs...)
}

func (r *restoreSnapshot) Strikes(s reckon.Setting, rng *rand.Rand) []reckon.Strike {
	from, to := middleThird(s)
	tgt := drawTarget(s, roleRandom, rng)
	save := func(ctx context.Context, c reckon.Cluster) (reckon.Injection, error) {
		n, err := tgt.resolveIn(c).targetNode(ctx)
		if err != nil {
			return reckon.Injection{}, err
		}
		return inject(ctx, "saved a snapshot through "+n.Name(), adminActions(c, n, admin.Save)...)
	}
	restore := func(ctx context.Context, c reckon.Cluster) (reckon.Injection, error) {
		acts := holdAll(c, c.Nodes(), reckon.Dead)
		for _, n := range c.Nodes() {
			acts = append(acts, adminActions(c, n, admin.RestoreBumped(r.bump))...)
		}
		return inject(ctx, "lost "+joinNodes(c.Nodes())+" with their disks", acts...)
	}
	return []reckon.Strike{
		{From: from / 2, To: from/2 + min(time.Second, from/4), Prepares: true, Name: "save a snapshot", Inject: save},
		{
			From: from, To: to, Patient: true,
			Name: "lose every node with its disk, and restore the snapshot", Inject: restore,
		},
	}
}
