package runner

import (
	"context"
	"path/filepath"
	"time"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/apprecord"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/runner/clusterstate"
	"github.com/reckon-bench/reckon/reckon/runner/nemesis"
	"github.com/reckon-bench/reckon/reckon/worker"
)

// application is the extension of the workload app, which drills use.
type application struct {
	faultTarget
	observed apprecord.Observed
}

var _ nemesis.EarlyEnder = application{}

// prepare connects the workload to the store.
func (a application) prepare(context.Context) error {
	store, ok := a.plan.System.(apprecord.Store)
	if !ok {
		return nil
	}
	dir, err := a.journal.Scratch(apprecord.ScratchName)
	if err != nil {
		return err
	}
	source := apprecord.Source{
		Store: store, RecordPath: a.recordPath(dir), BaselineAt: a.plan.Options.Duration / 2,
		RequestFault: a.firstRequestFault(), IsOwnKey: a.observed.IsOwnKey, Slack: a.plan.Options.Duration,
	}
	if source.RequestFault != "" {
		store.InterceptRequests()
	}
	if a.plan.Setting.Traced {
		store.TraceTo(dir)
		source.TraceDir = dir
	}
	for _, s := range a.plan.Injections {
		source.BaselineAt = a.plan.Options.Duration // the first injection comes sooner
		source.Slack = min(source.Slack, a.plan.Options.Duration-s.To-s.Within)
	}
	a.observed.ObserveAt(source)
	a.omitValues()
	return nil
}

// firstRequestFault returns the plan's first fault on single requests, or "".
func (a application) firstRequestFault() apprecord.RequestFault {
	for _, s := range a.plan.Injections {
		if apprecord.IsRequestFault(s.Fault) {
			return apprecord.RequestFault(s.Fault)
		}
	}
	return ""
}

// recordPath returns the file for the record of the application. It has names of keys, so with a user's snapshot it
// goes into scratch, beside the nodes' data.
func (a application) recordPath(scratch string) string {
	if dir, ok := a.journal.Recorder.(directoryRecorder); ok && !a.plan.HasUserData() {
		return dir.Path(apprecord.RecordFile)
	}
	return filepath.Join(scratch, apprecord.RecordFile)
}

// A directoryRecorder is a history.Recorder that writes a run's directory.
type directoryRecorder interface{ Path(...string) string }

// ViewFor first notes what the application holds. A timer would race with the injection, and could miss a watch
// that the fault has just ended.
func (a application) ViewFor(injection int, shown *clusterstate.Snapshot) reckon.Cluster {
	if app, ok := a.workers.Holder().(apprecord.Target); ok {
		app.NoteBaseline()
	}
	return a.faultTarget.ViewFor(injection, shown)
}

func (a application) AwaitCondition(ctx context.Context, c reckon.Trigger, bound time.Duration) (string, error) {
	if app, ok := a.workers.Holder().(apprecord.Target); ok && c.Kind == reckon.TriggerAppJudged {
		return app.JudgeStep(ctx, bound)
	}
	return a.faultTarget.AwaitCondition(ctx, c, bound)
}

// EndsEarly stops the load if the application has recovered from the last fault of a drill's scenario.
func (a application) EndsEarly(ctx context.Context) bool {
	app, ok := a.workers.Holder().(apprecord.Target)
	if ok = ok && app.AwaitLoadEnd(ctx); ok {
		a.drivers.Stop()
	}
	return ok
}

// omitValues keeps the application's values out of the recorded changes. That is not possible beside
// another workload, whose checks need its values, and whose keys cannot be told from the application's.
func (a application) omitValues() {
	teller, ok := a.plan.System.(worker.ChangeConverter)
	if !ok || len(a.plan.Workloads) > 1 {
		return
	}
	teller.ConvertChanges(func(c history.Change, _ string) (history.Change, bool) {
		if !a.observed.IsOwnKey(c.Key) && c.Key != history.ServingKey {
			c.Value = ""
		}
		return c, true
	})
}
