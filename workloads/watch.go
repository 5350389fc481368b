package workloads

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/spf13/pflag"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/check"
	"github.com/reckon-bench/reckon/reckon/flags"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/plan"
	"github.com/reckon-bench/reckon/reckon/plan/trait"
)

func init() {
	reckon.Workloads.Register(reckon.Word[reckon.Workload]{
		Name: "watch",
		Doc: "the operations of mixed, and watch streams on their keys from now, from the past and from the " +
			"future, some of which move between members",
		New: func(fs *pflag.FlagSet) reckon.Workload {
			w := &watch{mixed: newMixed(fs, "w"), loadVersion: reckon.LoadVersion}
			fs.IntVar(&w.streams, "watchers", 10, "watch streams, of all clients together")
			flags.SecondsVar(fs, &w.move, "watch-move", 5*time.Second,
				"how often half of the watch streams move to the next node")
			patientVar(fs, &w.patient)
			flags.IntervalVar(fs, &w.progress, "watch-progress",
				"how often each stream requests a progress notification; 0: only at the end")
			return w
		},
	})
}

// watch is mixed with watch streams. The streams start in turn from the current, a past and a future revision. Every
// fourth watches the first group of keys, and the others watch all keys.
type watch struct {
	*mixed
	streams int
	move    time.Duration

	progress time.Duration
	patient  bool

	loadVersion int
}

var _ plan.VersionedLoad = (*watch)(nil)

// UseLoadVersion implements plan.VersionedLoad.
func (w *watch) UseLoadVersion(version int) {
	w.mixed.UseLoadVersion(version)
	w.loadVersion = version
}

// maxWatchers bounds the streams of a run.
const maxWatchers = 10_000

var _ reckon.Describer[reckon.WorkloadInfo] = (*watch)(nil)

func (w *watch) Info() reckon.WorkloadInfo {
	info := w.Uniform.Info()
	info.Needs = []reckon.Feature{reckon.Transactions, reckon.Watches}
	return info
}

var _ reckon.Validator = (*watch)(nil)

// Validate returns an error for a load that cannot be sent.
func (w *watch) Validate(s reckon.Setting) error {
	switch {
	case w.streams < 0 || w.streams > maxWatchers:
		return fmt.Errorf("--watchers %d: must be from 0 to %d", w.streams, maxWatchers)
	case w.move < 100*time.Millisecond:
		return fmt.Errorf("--watch-move %v: must be at least 100ms", w.move)
	}
	if err := checkPatient(w.patient, s); err != nil {
		return err
	}
	return w.mixed.Validate(s)
}

// patientVar declares --watch-patient.
func patientVar(fs *pflag.FlagSet, p *bool) {
	flags.BoolVar(fs, p, "watch-patient", false,
		"keep streams open on a node without a leader, like clients that do not use WithRequireLeader")
}

// checkPatient rejects --watch-patient for simulated clusters, whose clients always require a leader.
func checkPatient(patient bool, s reckon.Setting) error {
	if patient && s.Simulated {
		return errors.New("--watch-patient: cannot be simulated, because simulated watches always require a leader; " +
			"leave it out")
	}
	return nil
}

var _ reckon.WatchStarter = (*watch)(nil)

// Watches returns the client's share of the streams.
func (w *watch) Watches(s reckon.Setting, client int) (all []reckon.Watch) {
	starts := plan.WatchLayout{Streams: w.streams, Clients: len(s.Clients), LoadVersion: w.loadVersion}.Starts()
	for i := client; i < w.streams; i += len(s.Clients) {
		from := []int64{plan.WatchPast: -200, plan.WatchFuture: 200}[starts[i]] // relative to the current revision
		stream := reckon.Watch{Key: w.prefix, Prefix: true, First: i, From: from, Progress: w.progress, Patient: w.patient}
		if i%4 == 3 {
			stream.Key = w.groupPrefix(0)
		}
		if i%2 == 1 {
			stream.Move = w.move
		}
		stream.Open = time.Duration(starts[i]) * s.Duration / 10 // a past revision must exist first
		all = append(all, stream)
	}
	return all
}

// Checks returns the checks of mixed, and the check of watch streams if there are any.
func (w *watch) Checks(s reckon.Setting) []reckon.Check {
	if w.streams == 0 {
		return w.mixed.Checks(s)
	}
	return append(w.mixed.Checks(s), SharedCheck("watch", CheckWatches))
}

// CheckWatches runs check.Watch, which excuses a silent stream while a fault lasts. Connections that a fault has
// silenced stay silent, so such a fault counts as never healed.
func CheckWatches(h *reckon.History) check.Result {
	edited := *h
	edited.Events = slices.DeleteFunc(slices.Clone(h.Events), func(e history.Event) bool {
		return e.Kind == history.Healed && trait.Has(e.Subject, reckon.Silent)
	})
	return check.Watch(&edited)
}
