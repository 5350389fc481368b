package cluster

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
	"github.com/reckon-bench/reckon/reckon/apprecord"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/lib/certificate"
	"github.com/reckon-bench/reckon/reckon/machine/host"
	"github.com/reckon-bench/reckon/reckon/runner/clusterstate"
)

// AdministratorConfig has what an administrator needs from the run.
type AdministratorConfig struct {
	*Cluster // the administered cluster, which is unaware of the administrator

	Next    reckon.System // the version that members are switched to; nil if there is none
	Hosts   map[string]*host.Host
	Changes ChangeLog
	Journal history.Recorder // gives the directories for the administrator's own files
	// Certificates are those of the run, and Clients the hosts that show them to members.
	Certificates certificate.Store
	Clients      []string
	// RunCtx ends when the run is interrupted or aborted.
	RunCtx context.Context
}

// A ChangeLog is the store's change history, as far as the run has recorded it.
type ChangeLog interface {
	// Newest returns the revision up to which it is recorded.
	Newest() int64
	// SkipTo records the changes that it lacks, and resumes recording after revision to.
	SkipTo(changes iter.Seq2[history.Change, error], to int64) error
}

// An Administrator administers one run's members. It is safe for concurrent use.
type Administrator struct {
	AdministratorConfig
	network *Connections

	mu         sync.Mutex
	saved      snapshot
	unopened   []arrivedSnapshot // backups, the oldest first
	downgraded bool              // a downgrade was allowed: from then on new members get the older version
	expired    map[string]int    // by host: the number of active faults that expire its certificate
}

// NewAdministrator returns an administrator.
func NewAdministrator(c AdministratorConfig) *Administrator {
	return &Administrator{AdministratorConfig: c, network: newConnections(c.Hosts), expired: map[string]int{}}
}

// ViewFor returns the view of the cluster for one injection, based on the snapshot. The view implements admin.Cluster.
func (a *Administrator) ViewFor(injection int, shown *clusterstate.Snapshot) reckon.Cluster {
	return view{a.Cluster.ViewFor(injection, shown), a}
}

// A view adds administrative steps to a View.
type view struct {
	*View
	administrator *Administrator
}

var _ admin.Cluster = view{}

// Administer performs the step on the node, and returns a function that undoes it.
func (v view) Administer(ctx context.Context, n reckon.Node, s admin.Step) (func(context.Context) error, error) {
	return v.administrator.Do(ctx, v.View, n.Name(), s)
}

// Running returns the members that answer, the leader first.
func (a *Administrator) Running() []string { return a.Monitor.Answering() }

// retryInterval is the pause before retrying a request that the store was not ready for.
const retryInterval = 50 * time.Millisecond

// eventually retries do until it succeeds. If ctx ends first, it returns the last error before that, because an attempt
// that is cut short says nothing about the store.
func eventually(ctx context.Context, do func() error) error {
	var last error
	for {
		err := do()
		if err == nil {
			return nil
		}
		if last == nil || !hasEnded(ctx) {
			last = err
		}
		select {
		case <-ctx.Done():
			return last
		case <-time.After(retryInterval):
		}
	}
}

// hasEnded reports whether ctx has ended. A server may notice its deadline before ctx does.
func hasEnded(ctx context.Context) bool {
	deadline, ok := ctx.Deadline()
	return ctx.Err() != nil || (ok && time.Until(deadline) <= 0)
}

// Do performs the step on the member for the injection s, and returns a function that undoes it.
func (a *Administrator) Do(ctx context.Context, s Injection, member string, step admin.Step) (undoFunc, error) {
	if action, ok := connectionSteps[step]; ok {
		return a.breakConnectionsOf(ctx, s, member, action)
	}
	t := task{a, s, a.member(member)}
	s.Begin()
	seen, undo, err := t.perform(ctx, step)
	_, administered := a.System.(admin.System)
	_, isBackup := step.BacksUp()
	isRequest := slices.Contains([]admin.Step{admin.Fill, admin.Compact, admin.Defragment}, step)
	needsMember := administered && (isRequest || isBackup)
	switch {
	case errors.Is(err, syscall.ECONNREFUSED): // as when another fault has made the member exit
		return nil, fmt.Errorf("%w: %s refuses connections", reckon.ErrNotReady, member)
	case err != nil && needsMember && t.isUnresponsive():
		return nil, fmt.Errorf("%w: %s does not run", reckon.ErrNotReady, member)
	case err != nil:
		return nil, err
	}
	s.Verified(history.EndInjected, member, seen)
	return s.Enter(member+" "+string(step), t.recordingFailure(undo)), nil
}

// perform performs the step. It returns what was observed, and the function that undoes the step.
func (t task) perform(ctx context.Context, step admin.Step) (seen string, undo undoFunc, err error) {
	if changesApplicationData(step) {
		return t.administerApplication(ctx, step)
	}
	if apprecord.IsRequestFault(string(step)) {
		return t.interceptRequests(step)
	}
	if to, ok := step.BacksUp(); ok {
		return t.backUp(ctx, to)
	}
	switch step {
	case admin.Expire:
		return t.expire(ctx)
	case admin.ExpireClients:
		return t.expireClients(ctx)
	case admin.TrustBoth:
		return t.trust(certificate.First, certificate.Second)
	case admin.TrustSecond:
		return t.trust(certificate.Second)
	case admin.Renew:
		return t.renew(ctx)
	case admin.Switch:
		return t.switchVersion()
	case admin.Reconfigure:
		return t.reconfigure()
	case admin.Erase:
		return t.erase()
	case admin.Promote:
		return "it is to be promoted once it has caught up", t.promote, nil
	}

	// The remaining steps use the store's administrative API.
	system, ok := t.System.(admin.System)
	if !ok {
		return "", nil, errors.New("this store has no members that could be administered")
	}
	switch step {
	case admin.Fill:
		return t.fill(ctx, system)
	case admin.Lose:
		return t.loseData(system)
	case admin.Salvage:
		return t.salvage(ctx, system)
	case admin.Save:
		return t.save(ctx, system)
	case admin.Compact:
		return t.compact(ctx, system)
	case admin.Defragment:
		return t.defragment(ctx, system)
	case admin.Lower:
		return t.allowDowngrade(ctx, system)
	case admin.Replace:
		return t.replace(ctx, system, history.Voter)
	case admin.ReplaceByLearner:
		return t.replace(ctx, system, history.Learner)
	}
	if bump, ok := step.Restores(); ok {
		return t.restore(system, bump)
	}
	return "", nil, fmt.Errorf("no administrator knows the step %q", step)
}

// member returns the member with that name, which must exist.
func (a *Administrator) member(name string) reckon.Member {
	return a.Members[slices.IndexFunc(a.Members, func(m reckon.Member) bool { return m.Name == name })]
}

// Lead transfers leadership to the member, and returns once the member is observed to lead.
func (a *Administrator) Lead(ctx context.Context, member string) error {
	if a.Can.LeadershipMover == nil {
		return errors.New("this store's leader does not hand over")
	}
	err := eventually(ctx, func() error {
		leader := a.Monitor.Leading().Node
		switch leader {
		case member:
			return nil
		case "":
			return reckon.ErrNoLeader
		}
		if err := a.HandOver(ctx, leader, member); err != nil {
			return err
		}
		return errors.New("it does not lead yet")
	})
	if err != nil {
		return fmt.Errorf("have %s lead before the load: %w", member, err)
	}
	return nil
}
