package faults

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"time"

	"github.com/spf13/pflag"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/link"
)

// OmniPaxos' constrained election (Ng et al., EuroSys 2023, section 2), published for five nodes. Only one node is
// connected to a majority. It misses what the leader writes between the two cuts, so its voters have longer logs, and
// Raft elects nobody until the heal.
func init() {
	register(reckon.Word[reckon.Fault]{
		Name:    "constrained",
		Summary: "leave only a stale follower connected to a majority",
		Group:   reckon.NetworkFaults,
		Doc: "one follower is cut from the leader; after half an election timeout and a write, every other link is " +
			"cut except those of that follower. It is then the only node connected to a majority, and lacks that write",
		Source: "OmniPaxos (EuroSys'23)",
		New: func(fs *pflag.FlagSet) reckon.Fault {
			f := &constrained{}
			reckon.CutModeVar(fs, &f.mode)
			return f
		},
	})
}

type constrained struct{ mode reckon.CutMode }

var _ reckon.Validator = (*constrained)(nil)

func (c *constrained) Validate(s reckon.Setting) error {
	from, to := middleThird(s)
	err := requireNoTarget(s)
	if err == nil {
		err = requireNodes(s, 5, 0, "so that a node that sees one other sees no majority")
	}
	if err == nil {
		err = rejectLinkDown(c.mode)
	}
	if half := s.ElectionTimeout / 2; err == nil && to-from <= half {
		return fmt.Errorf("the fault lasts %v, but its second cut comes after half an election timeout; "+
			"set --fault-for above %v", to-from, half)
	}
	return err
}

var _ reckon.Requirer = (*constrained)(nil)

func (c *constrained) Requires() []reckon.Requirement { return cutRequirements(c.mode) }

var _ reckon.SelfHealing = (*constrained)(nil)

func (*constrained) HealsItself() bool { return true }

var _ reckon.Trialer = (*constrained)(nil)

func (*constrained) Trial() reckon.Trial { return fiveNodeTrial() }

func (c *constrained) Strikes(s reckon.Setting, rng *rand.Rand) []reckon.Strike {
	from, to := middleThird(s)
	tgt := drawTarget(s, roleLeader, rng)
	var hub string // empty until the first injection chooses it
	maxWait := (to - from) / 4
	awaitWrite := func(context.Context, time.Duration) bool { return true } // if the store has no global revisions
	first := func(ctx context.Context, cluster reckon.Cluster) (reckon.Injection, error) {
		leader, follower, err := tgt.resolveIn(cluster).leaderAndFollower(ctx)
		if err != nil {
			return reckon.Injection{}, err
		}
		hub = follower
		detail := fmt.Sprintf("cut %s from %s", hub, leader)
		in, err := inject(ctx, detail, cut(cluster, link.Cut([]string{hub}, []string{leader}).Paths(), c.mode))
		if s.Revisions == reckon.GlobalRevisions {
			awaitWrite = cluster.WatchWrites(longestRoundTrip(s)) // an earlier write may have reached the follower
		}
		return in, err
	}
	second := func(ctx context.Context, cluster reckon.Cluster) (reckon.Injection, error) {
		if hub == "" {
			return reckon.Injection{}, errors.New("no follower has been cut from the leader before")
		}
		wasWritten := awaitWrite(ctx, maxWait)
		rest := tgt.resolveIn(cluster).otherNames(hub)
		detail := fmt.Sprintf("cut %s from everyone but %s", joinHosts(rest), hub)
		if !wasWritten {
			detail += ", without a write since the first cut"
		}
		in, err := inject(ctx, detail, cut(cluster, link.Cut(rest, rest).Paths(), c.mode))
		in.Ineffective = !wasWritten
		return in, err
	}
	return []reckon.Strike{
		{From: from, To: to, Name: "cut one follower and the leader from each other", Inject: first},
		{
			From: from + s.ElectionTimeout/2, To: to, Within: maxWait,
			Name: "cut all others from everyone but that follower", Inject: second,
		},
	}
}

// longestRoundTrip returns the longest planned round trip between two nodes.
func longestRoundTrip(s reckon.Setting) (longest time.Duration) {
	for _, p := range link.Cut(s.Nodes, s.Nodes).Paths() {
		longest = max(longest, s.Links[p].Delay+s.Links[link.Path{From: p.To, To: p.From}].Delay)
	}
	return longest
}
