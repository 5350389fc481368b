package app

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net"
	"os"
	"slices"
	"time"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/apprecord"
	"github.com/reckon-bench/reckon/reckon/apprecord/rules"
)

// observeStart begins the first round of a drill's fault on single requests, if the run has one.
func (a *Application) observeStart() (err error) {
	rules := a.config.Rules
	if rules.Source.RequestFault == "" || !rules.Tracking.Expected.InjectsAtStart() {
		return nil
	}
	if a.observer, err = startObserver(a.config, a.env, nil); err != nil {
		return err
	}
	a.observer.tell(apprecord.Input{Kind: apprecord.RoundBegan, Fault: rules.Source.RequestFault})
	for _, in := range a.lastingInstances() {
		if slices.Contains(rules.Tracking.Expected.Hosts, in.host) { // only the survey knows all jobs
			in.observer.Store(a.observer)
		}
	}
	return nil
}

// noteNotServing lets the tracker name the request after which the instance no longer served.
func (a *Application) noteNotServing(in *instance, why string) {
	if o := a.observer; o != nil && o.RequestFault != "" {
		from := time.Duration(in.failedAt.Load())
		o.tell(apprecord.Input{Kind: apprecord.NotServing, Instance: in.name, Reason: why, From: from})
	}
}

// isStartInjected reports whether a fault has affected a request of the starting application.
func (a *Application) isStartInjected() (is bool) {
	if a.observer != nil {
		a.observer.withTracker(func(t *rules.Judge) { is = t.IsStartInjected() })
	}
	return is
}

// isReadyOrFailed replaces checkReady once isStartInjected. The application did start in the survey, so nothing is
// the user's mistake now. It may exit after each failed request, and has failed the run if it never becomes ready.
func (a *Application) isReadyOrFailed(deadline time.Duration) bool {
	a.observer.withTracker(func(t *rules.Judge) {
		deadline = max(deadline+t.InjectedUntil()-t.Injections[0].At, t.InjectedUntil()+a.config.Recovery)
	})
	ready, _ := a.checkReady(false)
	if !ready && a.env.Clock.Now() <= deadline {
		return false
	}
	a.observer.tell(apprecord.Input{Kind: apprecord.StartEnded, Failed: !ready})
	return true
}

// BeginRound makes the fault affect the next request of each kind, until EndRound.
func (a *Application) BeginRound(f apprecord.RequestFault) (seen string, err error) {
	o := a.observer
	if o == nil || o.RequestFault == "" {
		return "", errors.New("the nodes intercept requests only in a run that plans such a fault from its start")
	}
	a.NoteBaseline()
	o.tell(apprecord.Input{Kind: apprecord.RoundBegan, Fault: f})
	if a.SkipsFaults() {
		a.env.Event(apprecord.New(apprecord.FaultsSkipped, apprecord.Whole, ""))
		return startFailedNote, nil
	}
	return "the nodes intercept the application's requests", nil
}

const startFailedNote = "nothing more is injected: the application has not recovered from the faults at its start"

// SkipsFaults reports whether the application has not recovered from the first round.
func (a *Application) SkipsFaults() (failed bool) {
	if a.observer != nil {
		a.observer.withTracker(func(t *rules.Judge) { failed = t.StartFailed })
	}
	return failed
}

// EndRound waits for the requests that are still held. In a scenario, the round first goes on until the application
// has recovered. EndRound fails if the fault has had no effect.
func (a *Application) EndRound(ctx context.Context, f apprecord.RequestFault) (seen string, err error) {
	o := a.observer
	confirmed := 0
	a.awaitRecovery(ctx)
	o.tell(apprecord.Input{Kind: apprecord.RoundEnded, Fault: f})
	err = poll(ctx, func() (done bool, _ error) {
		o.withTracker(func(t *rules.Judge) {
			confirmed = len(t.ConfirmedKinds(f))
			done = o.heldWatches.Load() == 0 && a.env.Clock.Now() > t.InjectedUntil()+time.Second
		})
		return done, nil
	})
	if err == nil && confirmed == 0 && !o.hasSparedProbe.Load() {
		err = errors.New("the application sent no request that this fault can affect")
	}
	return fmt.Sprintf("affected requests: %d", confirmed), err
}

// answerQuestions answers the members until ctx ends.
func (o *observer) answerQuestions(ctx context.Context) error {
	dir, err := os.Open(o.TraceDir)
	if err != nil {
		return err
	}
	listener, err := net.Listen("unix", apprecord.QuestionSocket(dir))
	if err != nil {
		dir.Close()
		return err
	}
	context.AfterFunc(ctx, func() { listener.Close() })
	o.running.Go(func() {
		defer dir.Close()
		defer listener.Close()
		for {
			conn, err := listener.Accept()
			if err != nil {
				return
			}
			o.running.Go(func() { o.answerOn(ctx, conn) })
		}
	})
	return nil
}

func (o *observer) answerOn(ctx context.Context, conn net.Conn) {
	defer conn.Close()
	defer context.AfterFunc(ctx, func() { conn.Close() })()
	var q apprecord.Question
	if json.NewDecoder(conn).Decode(&q) == nil {
		_ = json.NewEncoder(conn).Encode(o.answer(ctx, q)) // if the member has died, the injection stays unconfirmed
	}
}

func (o *observer) answer(ctx context.Context, q apprecord.Question) (a apprecord.Answer) {
	input := apprecord.Input{Kind: apprecord.RequestInjected, Fault: q.Fault, Request: q.Request}
	o.withTracker(func(t *rules.Judge) {
		in, known := o.instances[q.From.Addr()]
		switch {
		case !known, o.recorder == nil, !t.ShouldInject(q.Fault, q.Request), t.SparesWrite(in.name, q.Request):
		case o.isProbe(in.host, q.From.Port()):
			o.hasSparedProbe.Store(true)
		case q.Fault == apprecord.WatchGap:
			input.Instance = in.name
			o.heldWatches.Add(1)
		default:
			input.Instance = in.name
			input.Timeout = 5*time.Second + 2*o.env.Setting.ElectionTimeout // as in etcd
			o.feedTracker(input)
			a = apprecord.Answer{Injection: len(t.Injections), Timeout: input.Timeout}
		}
	})
	if q.Fault == apprecord.WatchGap && input.Instance != "" {
		defer o.heldWatches.Add(-1)
		// After an error the kind stays open for the next watch, and is otherwise listed as spared.
		_ = o.askMember(ctx, func(ctx context.Context, _ reckon.Member, _ reckon.Dial) error {
			return o.writeInGap(ctx, q.Node, input)
		})
	}
	return a
}

// writeInGap writes a key of the range that is about to be watched. It does so through the node that holds the watch.
// That node might apply another's write only after the watch has opened.
func (o *observer) writeInGap(ctx context.Context, node string, input apprecord.Input) error {
	m := o.env.Members[slices.IndexFunc(o.env.Members, func(m reckon.Member) bool { return m.Name == node })]
	dial := o.env.Dial(node)
	query := apprecord.Query{HasLease: func(int64) bool { return true }, Ranges: input.Request.Keys}
	var before apprecord.Snapshot
	key := ""
	found := false
	start := o.env.Clock.Now()
	err := pollEvery(ctx, snapshotInterval, func() (done bool, err error) {
		before, err = o.Store.Inspect(ctx, m, query, dial)
		o.withTracker(func(t *rules.Judge) {
			if done = !t.ShouldInject(input.Fault, input.Request); !done { // another instance may have come first
				key, found = t.GapKey(input.Instance, input.Request, before, o.IsOwnKey)
			}
		})
		// At the start, a peer may be about to register.
		return done || found || o.env.Clock.Now() > start+time.Second || o.hasBegunLoad.Load(), err
	})
	if err != nil || !found {
		return err
	}
	if err := o.Store.RewriteKey(ctx, m, key, dial); err != nil {
		return err
	}
	after, err := o.Store.Inspect(ctx, m, query, dial)
	if revision := after.Modified(key); err == nil && revision > before.Modified(key) {
		input.Entry = apprecord.Entry{Kind: apprecord.Wrote, Range: apprecord.Range{Key: key}, Revision: revision}
		o.tell(input)
	}
	return err
}
