package app

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/admin"
	"github.com/reckon-bench/reckon/reckon/apprecord"
	"github.com/reckon-bench/reckon/reckon/apprecord/rules"
)

var (
	_ apprecord.Target         = (*Application)(nil)
	_ apprecord.ServiceLocator = (*Application)(nil)
)

// InstanceHosts returns the hosts of the service's instances.
func (a *Application) InstanceHosts(service string) []string {
	for _, s := range a.config.Services {
		if s.Name == service {
			return slices.Clone(s.Hosts)
		}
	}
	if service == apprecord.LockHolder {
		return a.lockHolders()
	}
	return nil
}

var errUnobserved = errors.New("this system does not show what the application holds")

// AppNode returns the node that the application depends on most.
func (a *Application) AppNode() (node string, err error) {
	if a.observer == nil {
		return "", errUnobserved
	}
	a.observer.withTracker(func(t *rules.Judge) { node = t.BusiestNode() })
	if node == "" {
		return "", errors.New("the application has no watch and no lease on any node")
	}
	a.env.Event(apprecord.New(apprecord.UsedNode, node, ""))
	return node, nil
}

// NoteDropped ends the watches that the instance on the host has on the node.
func (a *Application) NoteDropped(host, node string) {
	for _, in := range a.lastingInstances() {
		if in.host == host && a.observer != nil {
			a.observer.tell(apprecord.Input{Kind: apprecord.StreamsDropped, Instance: in.name, Node: node})
		}
	}
}

// Administer revokes the application's leases, rewrites keys that it watches, or runs the user's change.
func (a *Application) Administer(ctx context.Context, step admin.Step) (seen string, err error) {
	if step == apprecord.ChangeKeys {
		return a.changeKeys(ctx)
	}
	o := a.observer
	if o == nil {
		return "", errUnobserved
	}
	a.NoteBaseline() // for a fault that is injected from the prompt
	if a.SkipsFaults() {
		return startFailedNote, nil
	}
	before, err := o.awaitSnapshot(ctx)
	if err != nil {
		return "", err
	}
	if host, ok := apprecord.RevokedHost(step); ok {
		return o.revokeLeases(ctx, before, host)
	}
	return o.rewriteKeys(ctx, before)
}

// revokeLeases revokes the host's leases, or all if host is "". It fails if there never was one. If there has been none
// since an earlier revocation, the rule registrations decides.
func (o *observer) revokeLeases(ctx context.Context, before apprecord.Snapshot, host string) (seen string, err error) {
	ids := slices.Clone(before.LeaseIDs)
	o.withTracker(func(t *rules.Judge) {
		ids = slices.DeleteFunc(ids, func(id int64) bool { return host != "" && t.LeaseHost(id) != host })
	})
	switch {
	case len(ids) == 0 && o.hasRevoked.Load():
		return "the application has no new lease since the last revocation", nil
	case len(ids) == 0 && o.RequestFault != "": // its grant may have failed, or it takes only short locks
		return "the application has no lease just now", nil
	case len(ids) == 0 && host != "":
		return "", errors.New("the application has no lease on " + host)
	case len(ids) == 0:
		return "", errors.New("the application has no lease")
	}
	o.hasRevoked.Store(true)
	after, err := applyToEach(ctx, o, ids, o.Store.RevokeLease)
	if err != nil {
		return "", fmt.Errorf("revoke the application's leases: %w", err)
	}
	// An application that chooses its leases' IDs may have some of them again already.
	gone := slices.DeleteFunc(slices.Clone(ids), func(id int64) bool { return slices.Contains(after.LeaseIDs, id) })
	if len(gone) == 0 {
		return "", errors.New("revoke the application's leases: etcd still lists them")
	}
	return fmt.Sprintf("etcd no longer lists %d of %d leases", len(gone), len(ids)), nil
}

func (o *observer) rewriteKeys(ctx context.Context, before apprecord.Snapshot) (seen string, err error) {
	var keys []string
	o.withTracker(func(t *rules.Judge) { keys = t.KeysToRewrite() })
	if len(keys) == 0 {
		return "the watched ranges have no key to write", nil // the rule updates says so too
	}
	after, err := applyToEach(ctx, o, keys, o.Store.RewriteKey)
	if err != nil {
		return "", fmt.Errorf("rewrite watched keys: %w", err)
	}
	for _, key := range keys {
		if revision := after.Modified(key); revision != 0 && revision == before.Modified(key) {
			return "", fmt.Errorf("rewrite %v: it still has revision %d", apprecord.Range{Key: key}, revision)
		}
	}
	return fmt.Sprintf("watched keys with a new revision: %d", len(keys)), nil
}

// applyToEach sends a request for each item, and returns a snapshot from after that.
func applyToEach[T any](
	ctx context.Context, o *observer, items []T, request func(context.Context, reckon.Member, T, reckon.Dial) error,
) (apprecord.Snapshot, error) {
	for batch := range slices.Chunk(items, 100) {
		send := func(ctx context.Context, m reckon.Member, dial reckon.Dial) error {
			var requests errgroup.Group
			for _, item := range batch {
				requests.Go(func() error { return request(ctx, m, item, dial) })
			}
			return requests.Wait()
		}
		if err := o.retry(ctx, func() error { return o.askMember(ctx, send) }); err != nil {
			return apprecord.Snapshot{}, err
		}
	}
	return o.awaitSnapshot(ctx)
}

func (o *observer) awaitSnapshot(ctx context.Context) (s apprecord.Snapshot, err error) {
	err = o.retry(ctx, func() (err error) {
		s, err = o.takeSnapshot(ctx)
		return err
	})
	return s, err
}

// retry calls try until it succeeds, for long enough to ask every member twice. Other faults may affect some of them.
func (o *observer) retry(ctx context.Context, try func() error) error {
	deadline := o.env.Clock.Now() + time.Duration(2*len(o.env.Members))*o.requestTimeout()
	return poll(ctx, func() (bool, error) {
		err := try()
		if err != nil && o.env.Clock.Now() < deadline {
			return false, nil
		}
		return true, err
	})
}
