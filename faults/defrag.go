package faults

import (
	"cmp"
	"context"
	"fmt"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/spf13/pflag"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/admin"
)

// A node serves no requests while it is defragmented, so operators defragment only one at a time.
func init() {
	register(reckon.Word[reckon.Fault]{
		Name:    "defrag",
		Summary: "defragment one node after another",
		Group:   reckon.AdminFaults,
		Traits:  reckon.TakesTurns | reckon.Procedure,
		Doc: "the nodes are defragmented in turn (etcdctl defrag), each only once the others answer. With a " +
			"target, only that node is defragmented",
		Source: "etcd's guide to maintenance; etcd-io/etcd#22425",
		New: func(fs *pflag.FlagSet) reckon.Fault {
			f := &defrag{}
			orderVar(fs, &f.order)
			return f
		},
	})
}

type defrag struct{ order string }

var _ reckon.Describer[reckon.FaultInfo] = (*defrag)(nil)

func (*defrag) Info() reckon.FaultInfo { return reckon.FaultInfo{Only: reckon.RealOnly} }

var _ reckon.Targeter = (*defrag)(nil)

func (*defrag) Targets() reckon.Targets { return reckon.OneNode | reckon.AllTarget }

var _ reckon.Validator = (*defrag)(nil)

func (d *defrag) Validate(s reckon.Setting) error {
	errs := []error{s.CheckClusterKind(d), checkAdminSupport(s)}
	if isGroup(s.Target) && s.Target != roleAll {
		errs = append(errs,
			fmt.Errorf("target %s: want %s, %s, %s, %s or a node's name",
				s.Target, roleLeader, roleFollower, roleRandom, roleAll))
	}
	return cmp.Or(append(errs, validateTarget(s, d.Targets()))...)
}

func (d *defrag) Strikes(s reckon.Setting, rng *rand.Rand) (all []reckon.Strike) {
	if cmp.Or(s.Target, roleAll) != roleAll {
		from, to := instantWindow(s)
		tgt := drawTarget(s, roleLeader, rng)
		apply := func(ctx context.Context, c reckon.Cluster) (reckon.Injection, error) {
			n, err := tgt.resolveIn(c).targetNode(ctx)
			if err != nil {
				return reckon.Injection{}, err
			}
			return defragment(ctx, c, n.Name())
		}
		return []reckon.Strike{{From: from, To: to, Patient: true, Name: tgt.describe("defragment WHO"), Inject: apply}}
	}
	from, to := middleThird(s)
	slot := (to - from) / time.Duration(len(s.Nodes))
	turns := newRotation(s.Nodes, d.order)
	for i := range s.Nodes {
		at := from + time.Duration(i)*slot
		apply := func(ctx context.Context, c reckon.Cluster) (reckon.Injection, error) {
			return turns.injectTurn(ctx, c, i, defragment)
		}
		all = append(all, reckon.Strike{
			From: at, To: at + min(slot/2, time.Second), Patient: true, Name: "defragment " + turns.describeTurn(i),
			Inject: apply,
		})
	}
	return all
}

// defragment starts to defragment the node once the others respond. The heal waits until it has finished.
func defragment(ctx context.Context, c reckon.Cluster, name string) (reckon.Injection, error) {
	if _, err := awaitOthers(ctx, c, name, "defragmenting"); err != nil {
		return reckon.Injection{}, err
	}
	i := slices.IndexFunc(c.Nodes(), func(n reckon.Node) bool { return n.Name() == name })
	return inject(ctx, "defragmented "+name, adminActions(c, c.Nodes()[i], admin.Defragment)...)
}
