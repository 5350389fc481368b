package cluster

import (
	"context"
	"errors"

	"github.com/reckon-bench/reckon/reckon/admin"
	"github.com/reckon-bench/reckon/reckon/apprecord"
	"github.com/reckon-bench/reckon/reckon/link"
)

var (
	_ apprecord.NodeFinder     = view{}
	_ apprecord.FaultSkipper   = view{}
	_ apprecord.ServiceLocator = view{}
)

var errNoApplication = errors.New("the run has no application")

// AppNode returns the node that the user's application depends on most.
func (v view) AppNode() (string, error) {
	app, ok := v.administrator.Workers.Holder().(apprecord.Target)
	if !ok {
		return "", errNoApplication
	}
	return app.AppNode()
}

// SkipsFaults reports whether the faults on the user's application do nothing.
func (v view) SkipsFaults() bool {
	app, ok := v.administrator.Workers.Holder().(apprecord.Target)
	return ok && app.SkipsFaults()
}

// InstanceHosts returns the hosts of the service's instances.
func (v view) InstanceHosts(service string) []string {
	if app, ok := v.administrator.Workers.Holder().(apprecord.ServiceLocator); ok {
		return app.InstanceHosts(service)
	}
	return nil
}

// noteDropped tells the user's application, if there is one, which connections have gone silent.
func (t task) noteDropped(paths []link.Path) {
	if app, ok := t.Workers.Holder().(apprecord.Target); ok {
		for _, p := range paths {
			app.NoteDropped(p.From, p.To)
		}
	}
}

// changesApplicationData reports whether the step acts on the keys or leases of the user's application.
func changesApplicationData(step admin.Step) bool {
	_, revokes := apprecord.RevokedHost(step)
	return revokes || step == apprecord.RewriteKeys || step == apprecord.ChangeKeys
}

// administerApplication performs a step on the data of the user's application.
func (t task) administerApplication(ctx context.Context, step admin.Step) (string, undoFunc, error) {
	app, ok := t.Workers.Holder().(apprecord.Target)
	if !ok {
		return "", nil, errNoApplication
	}
	seen, err := app.Administer(ctx, step)
	return seen, t.noUndo, err
}

// interceptRequests begins a round of the fault, which the undo function ends.
func (t task) interceptRequests(step admin.Step) (string, undoFunc, error) {
	f := apprecord.RequestFault(step)
	app, ok := t.Workers.Holder().(apprecord.Target)
	if !ok {
		return "", nil, errNoApplication
	}
	seen, err := app.BeginRound(f)
	return seen, func(ctx context.Context) error {
		seen, err := app.EndRound(ctx, f)
		if err == nil {
			t.recordHeal(seen)
		}
		return err
	}, err
}
