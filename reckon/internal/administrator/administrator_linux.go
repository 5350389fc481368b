// Package administrator performs administrative steps on the members of a real cluster, and verifies that each step
// took effect.
package administrator

import (
	"context"
	"errors"
	"fmt"
	"iter"
	"slices"
	"sync"
	"syscall"
	"time"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/admin"
	"github.com/reckon-bench/reckon/reckon/certificate"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/host"
	"github.com/reckon-bench/reckon/reckon/internal/cluster"
	"github.com/reckon-bench/reckon/reckon/internal/clusterstate"
	"github.com/reckon-bench/reckon/reckon/internal/links"
)

// Config has what an administrator needs from the run.
type Config struct {
	*cluster.Cluster // the administered cluster, which is unaware of the administrator

	Next   reckon.System // the version that members are switched to; nil if there is none
	Hosts  map[string]*host.Host
	Newest func() int64 // the revision up to which the store's change history is recorded
	// Skip records the changes that the recorded change history lacks, and resumes recording after revision to.
	Skip func(changes iter.Seq2[history.Change, error], to int64) error
	// Scratch returns a directory of the run for the administrator's own files.
	Scratch func(name string) (string, error)
	// Certificates are those of the run, and Clients the hosts that show them to members.
	Certificates certificate.Store
	Clients      []string
}

// An Administrator administers one run's members. It is safe for concurrent use.
type Administrator struct {
	Config

	mu      sync.Mutex
	saved   snapshot
	lowered bool           // a downgrade was allowed: from then on new members get the older version
	expired map[string]int // by host: the number of active faults that expire its certificate
}

// New returns an administrator.
func New(c Config) *Administrator { return &Administrator{Config: c, expired: map[string]int{}} }

// As returns the view of the cluster for one injection, based on the snapshot. The view implements admin.Cluster.
func (o *Administrator) As(strike int, shown *clusterstate.Snapshot) reckon.Cluster {
	return view{o.Cluster.As(strike, shown), o}
}

type view struct {
	*cluster.View
	administrator *Administrator
}

var _ admin.Cluster = view{}

// Administer has the administrator take the step on the node.
func (v view) Administer(ctx context.Context, n reckon.Node, s admin.Step) (func(context.Context) error, error) {
	return v.administrator.Do(ctx, v.View, n.Name(), s)
}

// Running returns the members that answer, the leader first.
func (o *Administrator) Running() []string { return o.Monitor.Answering() }

// retryInterval is the pause before retrying a request that the store was not ready for.
const retryInterval = 50 * time.Millisecond

// eventually retries do until it succeeds. If ctx ends first, it returns the last error.
func eventually(ctx context.Context, do func() error) error {
	for {
		err := do()
		if err == nil {
			return nil
		}
		select {
		case <-ctx.Done():
			return err
		case <-time.After(retryInterval):
		}
	}
}

// Do performs the step on the member for the injection s, and returns a function that undoes it.
func (o *Administrator) Do(ctx context.Context, s links.Strike, member string, step admin.Step) (func(context.Context) error, error) {
	t := task{o, s, o.member(member)}
	s.Begin()
	var undo func(context.Context) error
	var seen string
	var err error
	switch step {
	case admin.Refuse:
		seen, undo, err = t.refuseConnections(ctx)
	case admin.Disconnect:
		seen, undo, err = t.disconnect()
	case admin.Expire:
		seen, undo, err = t.expire(ctx)
	case admin.ExpireClients:
		seen, undo, err = t.expireClients(ctx)
	case admin.TrustBoth:
		seen, undo, err = t.trust(certificate.First, certificate.Second)
	case admin.TrustSecond:
		seen, undo, err = t.trust(certificate.Second)
	case admin.Renew:
		seen, undo, err = t.renew(ctx)
	case admin.Switch:
		seen, undo, err = t.switchVersion()
	case admin.Erase:
		seen, undo, err = t.erase()
	case admin.Promote:
		seen, undo = "it is to be promoted once it has caught up", t.promote
	default:
		system, ok := o.System.(admin.System)
		if !ok {
			return nil, errors.New("this store has no members that could be administered")
		}
		switch bump, restores := step.Restores(); step {
		case admin.Fill:
			seen, undo, err = t.fill(ctx, system)
		case admin.Lose:
			seen, undo, err = t.loseData(system)
		case admin.Salvage:
			seen, undo, err = t.salvage(ctx, system)
		case admin.Save:
			seen, undo, err = t.save(ctx, system)
		case admin.Compact:
			seen, undo, err = t.compact(ctx, system)
		case admin.Defragment:
			seen, undo, err = t.defragment(ctx, system)
		case admin.Lower:
			seen, undo, err = t.allowDowngrade(ctx, system)
		case admin.Replace, admin.ReplaceByLearner:
			seen, undo, err = t.replace(ctx, system, step == admin.ReplaceByLearner)
		default:
			if !restores {
				return nil, fmt.Errorf("no administrator knows the step %q", step)
			}
			seen, undo, err = t.restore(system, bump)
		}
	}
	if errors.Is(err, syscall.ECONNREFUSED) { // as when another fault has made the member exit
		err = fmt.Errorf("%w: %s refuses connections", reckon.ErrNotReady, member)
	} else if asks := step == admin.Fill || step == admin.Compact || step == admin.Defragment; err != nil && asks &&
		!slices.Contains(t.Running(), member) {
		err = fmt.Errorf("%w: %s does not run", reckon.ErrNotReady, member)
	}
	if err != nil {
		return nil, err
	}
	s.Verified(history.EndStruck, member, seen)
	return s.Enter(member+" "+string(step), undo), nil
}

func (o *Administrator) member(name string) reckon.Member {
	return o.Members[slices.IndexFunc(o.Members, func(m reckon.Member) bool { return m.Name == name })]
}

// Lead transfers leadership to the member, and returns once the member is observed to lead.
func (o *Administrator) Lead(ctx context.Context, member string) error {
	system := o.Can.LeadershipMover
	if system == nil {
		return errors.New("this store's leader does not hand over")
	}
	err := eventually(ctx, func() error {
		running := o.Running()
		if len(running) > 0 && running[0] == member {
			return nil
		}
		if len(running) > 0 {
			if err := system.MoveLeadership(ctx, o.member(running[0]), o.member(member), o.Hosts[running[0]].Dial); err != nil {
				return err
			}
		}
		return errors.New("it does not lead yet")
	})
	if err != nil {
		return fmt.Errorf("have %s lead before the load: %w", member, err)
	}
	return nil
}
