package faults

import (
	"context"
	"errors"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/spf13/pflag"

	"github.com/reckon-bench/reckon/reckon"
)

// All nodes stop at once, as if a rack lost power for a second, and every acknowledged write must
// be there afterwards. SIGKILL keeps the kernel's page cache: what a node has written but not
// flushed to disk survives, so this fault cannot find a missing fsync.
func init() {
	register(reckon.Word[reckon.Fault]{
		Name:    "restart-all",
		Summary: "kill all nodes at once, then restart them",
		Group:   reckon.CrashFaults,
		Traits:  reckon.ProcessOnly | reckon.HitsAll,
		Doc: "all nodes are killed (SIGKILL) and restarted a second later. The page cache survives, so this " +
			"cannot find a missing fsync",
		Source: "Jepsen's etcd test (kill all)",
		New: func(fs *pflag.FlagSet) reckon.Fault {
			r := &restartAll{}
			signalVar(fs, &r.signal)
			return r
		},
	})
}

type restartAll struct{ signal reckon.State }

var _ reckon.Validator = (*restartAll)(nil)

func (*restartAll) Validate(s reckon.Setting) error { return requireNoTarget(s) }

var _ reckon.SelfHealing = (*restartAll)(nil)

func (*restartAll) HealsItself() bool { return true }

func (r *restartAll) Strikes(s reckon.Setting, _ *rand.Rand) []reckon.Strike {
	from, to := s.Window(s.Duration/3, s.Duration/3+time.Second)
	verb, pastTense := stateVerbs(r.signal)
	apply := func(ctx context.Context, c reckon.Cluster) (reckon.Injection, error) {
		nodes := slices.DeleteFunc(c.Nodes(), func(n reckon.Node) bool { return n.State() == reckon.Dead })
		if len(nodes) == 0 {
			return reckon.Injection{}, errors.New("all nodes are dead already")
		}
		return inject(ctx, pastTense+" "+joinNames(nodeNames(nodes)), holdAll(c, nodes, r.signal)...)
	}
	return []reckon.Strike{{From: from, To: to, Name: verb + " all nodes", Inject: apply}}
}
