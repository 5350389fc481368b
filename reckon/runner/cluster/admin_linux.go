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
	Journal reckon.Recorder // gives the directories for the administrator's own files
	// Certificates are those of the run, and Clients the hosts that show them to members.
	Certificates certificate.Store
	Clients      []string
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
	downgraded bool           // a downgrade was allowed: from then on new members get the older version
	expired    map[string]int // by host: the number of active faults that expire its certificate
}

// NewAdministrator returns an administrator.
func NewAdministrator(c AdministratorConfig) *Administrator {
	return &Administrator{AdministratorConfig: c, network: newConnections(c.Hosts), expired: map[string]int{}}
}

// ViewFor returns the view of the cluster for one injection, based on the snapshot. The view implements reckon.AdminCluster.
func (a *Administrator) ViewFor(strike int, shown *clusterstate.Snapshot) reckon.Cluster {
	return view{a.Cluster.ViewFor(strike, shown), a}
}

// A view adds administrative steps to a View.
type view struct {
	*View
	administrator *Administrator
}

var _ reckon.AdminCluster = view{}

// Administer performs the step on the node, and returns a function that undoes it.
func (v view) Administer(ctx context.Context, n reckon.Node, s reckon.AdminStep) (func(context.Context) error, error) {
	return v.administrator.Do(ctx, v.View, n.Name(), s)
}

// Running returns the members that answer, the leader first.
func (a *Administrator) Running() []string { return a.Monitor.Answering() }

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
func (a *Administrator) Do(ctx context.Context, s Strike, member string, step reckon.AdminStep) (undoFunc, error) {
	if action, ok := connectionSteps[step]; ok {
		return a.breakConnectionsOf(ctx, s, member, action)
	}
	t := task{a, s, a.member(member)}
	s.Begin()
	seen, undo, err := t.perform(ctx, step)
	_, administered := a.System.(reckon.AdminSystem)
	_, isBackup := step.BacksUp()
	isRequest := slices.Contains([]reckon.AdminStep{reckon.AdminFill, reckon.AdminCompact, reckon.AdminDefragment}, step)
	needsMember := administered && (isRequest || isBackup)
	switch {
	case errors.Is(err, syscall.ECONNREFUSED): // as when another fault has made the member exit
		return nil, fmt.Errorf("%w: %s refuses connections", reckon.ErrNotReady, member)
	case err != nil && needsMember && t.isUnresponsive():
		return nil, fmt.Errorf("%w: %s does not run", reckon.ErrNotReady, member)
	case err != nil:
		return nil, err
	}
	s.Verified(history.EndStruck, member, seen)
	return s.Enter(member+" "+string(step), t.recordingFailure(undo)), nil
}

// perform performs the step. It returns what was observed, and the function that undoes the step.
func (t task) perform(ctx context.Context, step reckon.AdminStep) (seen string, undo undoFunc, err error) {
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
	case reckon.AdminExpire:
		return t.expire(ctx)
	case reckon.AdminExpireClients:
		return t.expireClients(ctx)
	case reckon.AdminTrustBoth:
		return t.trust(certificate.First, certificate.Second)
	case reckon.AdminTrustSecond:
		return t.trust(certificate.Second)
	case reckon.AdminRenew:
		return t.renew(ctx)
	case reckon.AdminSwitch:
		return t.switchVersion()
	case reckon.AdminReconfigure:
		return t.reconfigure()
	case reckon.AdminErase:
		return t.erase()
	case reckon.AdminPromote:
		return "it is to be promoted once it has caught up", t.promote, nil
	}

	// The remaining steps use the store's administrative API.
	system, ok := t.System.(reckon.AdminSystem)
	if !ok {
		return "", nil, errors.New("this store has no members that could be administered")
	}
	switch step {
	case reckon.AdminFill:
		return t.fill(ctx, system)
	case reckon.AdminLose:
		return t.loseData(system)
	case reckon.AdminSalvage:
		return t.salvage(ctx, system)
	case reckon.AdminSave:
		return t.save(ctx, system)
	case reckon.AdminCompact:
		return t.compact(ctx, system)
	case reckon.AdminDefragment:
		return t.defragment(ctx, system)
	case reckon.AdminLower:
		return t.allowDowngrade(ctx, system)
	case reckon.AdminReplace, reckon.AdminReplaceByLearner:
		return t.replace(ctx, system, step == reckon.AdminReplaceByLearner)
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
