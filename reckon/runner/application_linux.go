package runner

import (
	"context"
	"path/filepath"
	"time"

	"github.com/reckon-bench/reckon/internal/run/appstate"
	"github.com/reckon-bench/reckon/internal/run/firstleader"
	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/internal/clusterstate"
	"github.com/reckon-bench/reckon/reckon/trigger"
)

// observeApplication connects the workload app to the store, before the members start.
func (r *run) observeApplication(context.Context) error {
	store, ok := r.plan.System.(appstate.Store)
	if !ok {
		return nil
	}
	for _, w := range r.plan.Workloads {
		observed, ok := w.Value.(appstate.Observed)
		if !ok {
			continue
		}
		dir, err := r.journal.Scratch(appstate.ScratchName)
		if err != nil {
			return err
		}
		source := appstate.Source{
			Store: store, RecordPath: r.appRecordPath(dir), BaselineAt: r.plan.Options.Duration / 2,
			RequestFault: r.firstRequestFault(), IsOwnKey: observed.IsOwnKey, Slack: r.plan.Options.Duration,
		}
		if source.RequestFault != "" {
			store.InterceptRequests()
		}
		if r.plan.Setting.Traced {
			store.TraceTo(dir)
			source.TraceDir = dir
		}
		for _, s := range r.plan.Strikes {
			source.BaselineAt = r.plan.Options.Duration // the first injection comes sooner
			source.Slack = min(source.Slack, r.plan.Options.Duration-s.To-s.Within)
		}
		observed.ObserveAt(source)
		r.omitApplicationValues(observed)
	}
	return nil
}

// firstRequestFault returns the plan's first fault on single requests, or "".
func (r *run) firstRequestFault() appstate.RequestFault {
	for _, s := range r.plan.Strikes {
		if appstate.IsRequestFault(s.Fault) {
			return appstate.RequestFault(s.Fault)
		}
	}
	return ""
}

// appRecordPath returns the file for the record of the application. It has names of keys, so with a user's snapshot it
// goes into scratch, beside the nodes' data.
func (r *run) appRecordPath(scratch string) string {
	if dir, ok := r.journal.Recorder.(directoryRecorder); ok && !r.plan.HasUserData() {
		return dir.Path(appstate.RecordFile)
	}
	return filepath.Join(scratch, appstate.RecordFile)
}

// A directoryRecorder is a reckon.Recorder that writes a run's directory.
type directoryRecorder interface{ Path(...string) string }

// clusterForInjection returns the cluster that an injection acts on. It first notes what the application holds. A
// timer would race with the injection, and could miss a watch that the fault has just ended.
func (r *run) clusterForInjection(strike int, shown *clusterstate.Snapshot) reckon.Cluster {
	if app, ok := r.workers.holder().(appstate.Target); ok {
		app.NoteBaseline()
	}
	return r.administrator.ViewFor(strike, shown)
}

// awaitCondition waits until the condition of a fault holds. It implements nemesis.Config.Until.
func (r *run) awaitCondition(ctx context.Context, c trigger.Condition, bound time.Duration) (why string, err error) {
	if app, ok := r.workers.holder().(appstate.Target); ok && c.Kind == trigger.AppJudged {
		return app.JudgeStep(ctx, bound)
	}
	return r.detector.Until(ctx, firstleader.Discount(c, r.placementTerms), bound)
}

// endsEarly stops the load if the application has recovered from the last fault of a drill's scenario.
func (r *run) endsEarly(ctx context.Context) bool {
	app, ok := r.workers.holder().(appstate.Target)
	if ok = ok && app.AwaitLoadEnd(ctx); ok {
		r.drivers.Stop()
	}
	return ok
}

// omitApplicationValues keeps the application's values out of the recorded changes. That is not possible beside
// another workload, whose checks need its values, and whose keys cannot be told from the application's.
func (r *run) omitApplicationValues(app appstate.Observed) {
	teller := r.plan.Can().Teller
	if teller == nil || len(r.plan.Workloads) > 1 {
		return
	}
	teller.TellAs(func(c history.Change, _ string) (history.Change, bool) {
		if !app.IsOwnKey(c.Key) && c.Key != history.ServingKey {
			c.Value = ""
		}
		return c, true
	})
}
