package faults

import (
	"cmp"
	"context"
	"fmt"
	"math/rand/v2"
	"slices"
	"sync"
	"time"

	"github.com/spf13/pflag"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/admin"
)

// A majority of the nodes is lost permanently, as in etcd's guide to disaster recovery. Writes that the survivor had
// not received are lost, and the administrator accepts that.
func init() {
	register(reckon.Word[reckon.Fault]{
		Name:    "lose-quorum",
		Summary: "lose all nodes but one, and rebuild from it",
		Group:   reckon.AdminFaults,
		Traits:  reckon.Irreversible,
		Doc: "all nodes except one follower are lost with their disks. The survivor, which is the target, " +
			"becomes a new cluster (--force-new-cluster), and new members join it in turn. Only writes that " +
			"it never received may be lost",
		Source: "etcd's guide to disaster recovery",
		New:    func(*pflag.FlagSet) reckon.Fault { return loseQuorum{} },
	})
}

type loseQuorum struct{}

var _ reckon.Describer[reckon.FaultInfo] = (*loseQuorum)(nil)

func (loseQuorum) Info() reckon.FaultInfo {
	return reckon.FaultInfo{Only: reckon.RealOnly, Rebuilds: true}
}

var _ reckon.Targeter = (*loseQuorum)(nil)

func (loseQuorum) Targets() reckon.Targets { return reckon.OneNode }

var _ reckon.Validator = (*loseQuorum)(nil)

func (q loseQuorum) Validate(s reckon.Setting) error {
	errs := []error{
		s.CheckClusterKind(q), validateTarget(s, q.Targets()), requireNodes(s, 3, 0, "so that a majority can be lost"),
		checkAdminSupport(s),
	}
	if _, to := middleThird(s); replacementTime(to, len(s.Nodes)-2) >= s.Duration {
		errs = append(errs, fmt.Errorf("etcd adds members one at a time, so recovery would outlast the load of %v: "+
			"want --duration %v, or an earlier or shorter fault", s.Duration, minRecoveryLoad(s)))
	}
	return cmp.Or(errs...)
}

// minRecoveryLoad returns the shortest load, in whole seconds, within which all lost nodes are replaced. A longer load
// also moves the fault later, unless the user has set its time.
func minRecoveryLoad(s reckon.Setting) time.Duration {
	for {
		s.Duration = s.Duration.Truncate(time.Second) + time.Second
		if _, to := middleThird(s); replacementTime(to, len(s.Nodes)-2) < s.Duration {
			return s.Duration
		}
	}
}

// The time between two new members joining. etcd accepts a member only after the others have been connected for
// minConnectedTime. The first join takes longer: it turns a cluster of one into a cluster of two, which has no quorum
// until the new member runs. The new member meanwhile sends a request that needs a quorum, and waits until that times
// out.
const (
	firstJoinDelay = 7 * time.Second
	joinInterval   = minConnectedTime + 2*time.Second
)

// replacementTime returns when the i-th lost node is replaced, if the fault's window ends at to.
func replacementTime(to time.Duration, i int) time.Duration {
	if i == 0 {
		return to
	}
	return to + firstJoinDelay + time.Duration(i)*joinInterval
}

var _ reckon.Trialer = (*loseQuorum)(nil)

// Trial returns test settings with a load that is long enough for three nodes.
func (loseQuorum) Trial() reckon.Trial {
	return reckon.Trial{Flags: map[string][]string{"duration": {"24s"}, "fault-at": {"2s"}, "fault-for": {"4s"}}}
}

func (loseQuorum) Strikes(s reckon.Setting, rng *rand.Rand) (all []reckon.Strike) {
	from, to := middleThird(s)
	chosen := &survivor{target: drawTarget(s, roleFollower, rng)}
	for i := range len(s.Nodes) - 1 {
		name := fmt.Sprintf("%s (%d of %d)", chosen.target.describe("lose every node but WHO for good"), i+1,
			len(s.Nodes)-1)
		apply := func(ctx context.Context, c reckon.Cluster) (reckon.Injection, error) {
			kept, err := chosen.resolve(ctx, c)
			if err != nil {
				return reckon.Injection{}, err
			}
			n := slices.DeleteFunc(c.Nodes(), func(n reckon.Node) bool { return n.Name() == kept.Name() })[i]
			acts := append(holdAll(c, []reckon.Node{n}, reckon.Dead), adminActions(c, n, admin.Lose)...)
			return inject(ctx, fmt.Sprintf("lost %s with its disk; %s is to survive", n.Name(), kept.Name()), acts...)
		}
		all = append(all, reckon.Strike{
			From: from, To: replacementTime(to, i), Line: lostNodeLine(i), Name: name, Inject: apply,
		})
	}
	halfway := from + (to-from)/2
	salvage := func(ctx context.Context, c reckon.Cluster) (reckon.Injection, error) {
		n, err := chosen.resolve(ctx, c)
		if err != nil {
			return reckon.Injection{}, err
		}
		acts := append(adminActions(c, n, admin.Salvage), holdAll(c, []reckon.Node{n}, reckon.Dead)...)
		return inject(ctx, "ended "+n.Name()+", to make a new cluster of it", acts...)
	}
	return append(all, reckon.Strike{
		From: halfway, To: halfway + (to-halfway)/4, Line: "salvage", Joins: lostNodeLine(0),
		Name: "make a new cluster of the survivor", Inject: salvage,
	})
}

// lostNodeLine returns the Strike.Line of the i-th lost node.
func lostNodeLine(i int) string { return fmt.Sprintf("lost %d", i) }

// A survivor is the node that is not lost. The first injection that needs it chooses it for all.
type survivor struct {
	target target
	mu     sync.Mutex
	name   string
}

func (s *survivor) resolve(ctx context.Context, c reckon.Cluster) (reckon.Node, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.name == "" {
		n, err := s.target.resolveIn(c).targetNode(ctx)
		if err != nil {
			return nil, err
		}
		s.name = n.Name()
	}
	return c.Nodes()[slices.IndexFunc(c.Nodes(), func(n reckon.Node) bool { return n.Name() == s.name })], nil
}
