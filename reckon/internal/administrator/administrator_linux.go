// Package administrator takes an administrator's steps on the members of a real cluster, and observes that
// each had its effect.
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
	*cluster.Cluster // whose members it administers; the cluster knows nothing of it

	Next   reckon.System // what members are switched to; nil where none is
	Hosts  map[string]*host.Host
	Newest func() int64 // the revision up to which the store's account is recorded
	// Skip records the changes that the store's account lacks, and has it go on after the revision.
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
	expired map[string]int // by host: strikes that want its certificate to have expired
}

// New returns an administrator.
func New(c Config) *Administrator { return &Administrator{Config: c, expired: map[string]int{}} }

// As returns the cluster for one strike, as the snapshot shows it, with an administrator at hand.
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

// again is the pause before a request is repeated that the store was not ready for.
const again = 50 * time.Millisecond

// eventually repeats what fails until it succeeds, or ctx ends.
func eventually(ctx context.Context, do func() error) error {
	for {
		err := do()
		if err == nil {
			return nil
		}
		select {
		case <-ctx.Done():
			return err
		case <-time.After(again):
		}
	}
}

// Do takes the step on the member for the strike.
func (o *Administrator) Do(ctx context.Context, s links.Strike, member string, step admin.Step) (func(context.Context) error, error) {
	t := task{o, s, o.member(member)}
	s.Begin()
	var undo func(context.Context) error
	var seen string
	var err error
	switch step {
	case admin.Refuse:
		seen, undo, err = t.refuse(ctx)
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
		seen, undo, err = t.change()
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
			seen, undo, err = t.lose(system)
		case admin.Salvage:
			seen, undo, err = t.salvage(ctx, system)
		case admin.Save:
			seen, undo, err = t.save(ctx, system)
		case admin.Compact:
			seen, undo, err = t.compact(ctx, system)
		case admin.Defragment:
			seen, undo, err = t.defragment(ctx, system)
		case admin.Lower:
			seen, undo, err = t.lower(ctx, system)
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

// Lead has the member lead, and returns once it is observed to.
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
