package faults

import (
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

// The disaster that etcd's documentation is about: no majority is left that could ever come back. What the
// survivor had not received is gone, and the administrator accepts that.
func init() {
	reckon.Faults.Register(reckon.Word[reckon.Fault]{
		Name: "lose-quorum",
		Doc: "all nodes except one follower are lost with their disks. The survivor, which is the target, " +
			"becomes a new cluster (--force-new-cluster), and new members join it in turn. Only writes that " +
			"it never received may be lost",
		Source: "etcd's guide to disaster recovery",
		New:    func(*pflag.FlagSet) reckon.Fault { return loseQuorum{} },
	})
}

type loseQuorum struct{}

func (loseQuorum) Only() reckon.ClusterKind { return reckon.RealOnly }

func (loseQuorum) Salvages() bool { return true }

func (loseQuorum) HealsItself() bool { return false } // what was lost stays lost

func (f loseQuorum) Validate(s reckon.Setting) error {
	errs := []error{s.Suffers(f), oneTarget.check(s), wantNodes(s, 3, 0, "so that a majority can be lost"), administrable(s)}
	if _, to := middle(s); back(to, len(s.Nodes)-2) >= s.Duration {
		errs = append(errs, fmt.Errorf("etcd accepts new members one by one, which takes longer than the load of %v: want --duration %v, or an earlier or shorter fault", s.Duration, enough(s)))
	}
	return first(errs)
}

// enough returns the shortest load, in whole seconds, within which all lost nodes are replaced. A longer load also has a
// later fault, unless the user says when it is.
func enough(s reckon.Setting) time.Duration {
	for {
		s.Duration = s.Duration.Truncate(time.Second) + time.Second
		if _, to := middle(s); back(to, len(s.Nodes)-2) < s.Duration {
			return s.Duration
		}
	}
}

// How long after one new member the next can join: etcd accepts it once the others have been connected for a
// while. The first takes longer, as it makes two members of one, which agree on nothing until it runs; and it
// asks the other for what the two would have to agree on, until it gives up.
const (
	joinsFirst = 7 * time.Second
	joins      = connected + 2*time.Second
)

// back returns when the i-th lost node is replaced.
func back(to time.Duration, i int) time.Duration {
	if i == 0 {
		return to
	}
	return to + joinsFirst + time.Duration(i)*joins
}

// Trial is long enough for three nodes.
func (loseQuorum) Trial() reckon.Trial {
	return reckon.Trial{Flags: map[string][]string{"duration": {"24s"}, "fault-at": {"2s"}, "fault-for": {"4s"}}}
}

func (loseQuorum) Strikes(s reckon.Setting, rng *rand.Rand) (all []reckon.Strike) {
	from, to := middle(s)
	left := &survivor{of: draw(s, follows, rng)}
	for i := range len(s.Nodes) - 1 {
		name := fmt.Sprintf("%s (%d of %d)", left.of.name("lose every node but WHO for good"), i+1, len(s.Nodes)-1)
		all = append(all, reckon.Strike{From: from, To: back(to, i), Line: lost(i), Name: name, Inject: func(ctx context.Context, c reckon.Cluster) (reckon.Injection, error) {
			stays, err := left.on(ctx, c)
			if err != nil {
				return reckon.Injection{}, err
			}
			n := slices.DeleteFunc(c.Nodes(), func(n reckon.Node) bool { return n.Name() == stays.Name() })[i]
			acts := append(holdAll(c, []reckon.Node{n}, reckon.Dead), administer(c, n, admin.Lose)...)
			return inject(ctx, fmt.Sprintf("lost %s with its disk; %s is to survive", n.Name(), stays.Name()), acts...)
		}})
	}
	halfway := from + (to-from)/2
	return append(all, reckon.Strike{From: halfway, To: halfway + (to-halfway)/4, Line: "salvage", Joins: lost(0), Name: "make a new cluster of the survivor", Inject: func(ctx context.Context, c reckon.Cluster) (reckon.Injection, error) {
		n, err := left.on(ctx, c)
		if err != nil {
			return reckon.Injection{}, err
		}
		acts := append(administer(c, n, admin.Salvage), holdAll(c, []reckon.Node{n}, reckon.Dead)...)
		return inject(ctx, "ended "+n.Name()+", to make a new cluster of it", acts...)
	}})
}

// lost names the line of the i-th node that is lost.
func lost(i int) string { return fmt.Sprintf("lost %d", i) }

// A survivor is the node that is left: the same for all strikes, whichever asks first.
type survivor struct {
	of   target
	mu   sync.Mutex
	name string
}

func (s *survivor) on(ctx context.Context, c reckon.Cluster) (reckon.Node, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.name == "" {
		n, err := s.of.on(c).one(ctx)
		if err != nil {
			return nil, err
		}
		s.name = n.Name()
	}
	return c.Nodes()[slices.IndexFunc(c.Nodes(), func(n reckon.Node) bool { return n.Name() == s.name })], nil
}
