package app

import (
	"bufio"
	"cmp"
	"context"
	"fmt"
	"net/netip"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/apprecord"
	"github.com/reckon-bench/reckon/reckon/apprecord/rules"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/lib/clock"
	"github.com/reckon-bench/reckon/reckon/worker"
)

const (
	snapshotInterval = 250 * time.Millisecond
	watchersInterval = time.Second
)

// An observer feeds a tracker with the members' traces and with snapshots, and records all that it feeds.
type observer struct {
	apprecord.Source
	env     worker.Env
	cancel  context.CancelFunc
	running sync.WaitGroup

	hasRevoked, hasSparedProbe, hasBegunLoad atomic.Bool
	// heldWatches counts the watches that wait for their write. The tracker learns of one only after that write.
	heldWatches atomic.Int32

	requesting sync.Mutex    // held during a snapshot or a fault's requests; taken before mu
	member     int           // the index of the member that answered last
	failures   int           // since then
	lastTook   time.Duration // that answer

	mu         sync.Mutex
	instances  map[netip.Addr]followedInstance
	probes     map[int]string // the hosts of running command probes, by process ID
	tracker    *rules.Judge
	traces     map[string]*traceReader // by node
	traceErr   error
	recorder   *apprecord.Recorder // nil once the record has ended
	recordFile *os.File
}

type followedInstance struct {
	name, host string
	since      time.Duration
}

// follow attributes the requests of each instance's host to it, from its launch on.
func (o *observer) follow(instances ...*instance) {
	o.mu.Lock()
	defer o.mu.Unlock()
	for _, in := range instances {
		o.instances[o.env.Addrs[in.host]] = followedInstance{in.name, in.host, in.launchedAt}
		in.observer.Store(o)
	}
}

// startObserver observes the instances, which have all been launched, until stop is called.
func startObserver(c Config, env worker.Env, instances []*instance) (*observer, error) {
	source := c.Rules.Source
	tracking := c.Rules.Tracking
	tracking.Traced = source.TraceDir != ""
	tracking.Recovery = c.Recovery
	file, err := os.Create(source.RecordPath)
	if err != nil {
		return nil, fmt.Errorf("record the application: %w", err)
	}
	ctx, cancel := context.WithCancel(context.Background())
	o := &observer{
		Source: source, env: env, cancel: cancel, tracker: rules.New(tracking),
		recorder: apprecord.NewRecorder(file, tracking), recordFile: file,
		instances: map[netip.Addr]followedInstance{}, probes: map[int]string{}, traces: map[string]*traceReader{},
	}
	if o.TraceDir == "" {
		o.running.Go(func() { clock.Every(ctx, watchersInterval, func() { o.countWatchers(ctx) }) })
	} else if err := o.openTraces(ctx); err != nil {
		o.stop()
		return nil, err
	}
	o.follow(instances...)
	if o.RequestFault != "" {
		if err := o.answerQuestions(ctx); err != nil {
			o.stop()
			return nil, fmt.Errorf("intercept the application's requests: %w", err)
		}
	}
	o.running.Go(func() {
		clock.Every(ctx, snapshotInterval, func() { o.tell(apprecord.Input{Kind: apprecord.UsageSampled}) })
	})
	o.running.Go(func() {
		// Snapshots fail while there is no quorum. awaitRules needs one of the settled cluster.
		clock.Every(ctx, snapshotInterval, func() { _, _ = o.takeSnapshot(ctx) })
	})
	return o, nil
}

// openTraces opens the members' traces until ctx ends.
func (o *observer) openTraces(ctx context.Context) error {
	for _, m := range o.env.Members {
		file, err := os.Open(filepath.Join(o.TraceDir, m.Name))
		if err != nil {
			return fmt.Errorf("observe the application: %w", err)
		}
		context.AfterFunc(ctx, func() { file.Close() })
		o.traces[m.Name] = &traceReader{in: bufio.NewReader(file)}
	}
	return nil
}

func (o *observer) stop() {
	if o != nil {
		o.cancel()
		o.running.Wait()
		o.mu.Lock()
		defer o.mu.Unlock()
		o.endRecord()
	}
}

// endRecord closes the record, unless that has been done. The caller holds mu.
func (o *observer) endRecord() {
	if o.recorder == nil {
		return
	}
	recorderErr := o.recorder.Close()
	fileErr := o.recordFile.Close()
	if err := cmp.Or(recorderErr, fileErr); err != nil {
		o.env.Event(history.NewInconclusive(fmt.Sprintf("record the application: %v", err)))
	}
	o.recorder = nil
}

// tell gives the tracker the newest entries of the traces, and then the input.
func (o *observer) tell(in apprecord.Input) {
	o.withTracker(func(*rules.Judge) { o.feedTracker(in) })
}

// feedTracker records the input with the current time, and gives it to the tracker. The caller holds mu.
func (o *observer) feedTracker(in apprecord.Input) {
	if o.recorder == nil {
		return
	}
	in.At = o.env.Clock.Now()
	o.recorder.Add(in)
	for _, e := range o.tracker.Apply(in) {
		o.env.Event(e)
	}
	if in.Kind == apprecord.WaitEnded {
		o.endRecord()
	}
}

// withTracker calls do with the tracker, after it has been given the newest entries of the traces.
func (o *observer) withTracker(do func(*rules.Judge)) {
	o.mu.Lock()
	defer o.mu.Unlock()
	for node, trace := range o.traces {
		if err := trace.readNew(func(e apprecord.Entry) { o.addEntry(node, e) }); err != nil {
			o.traceErr = fmt.Errorf("read the trace of %s: %w", node, err)
		}
	}
	do(o.tracker)
}

// addEntry leaves out the requests of jobs, and those that a host sent before its instance was launched.
func (o *observer) addEntry(node string, e apprecord.Entry) {
	input := apprecord.Input{Kind: apprecord.EntryRead, Node: node, Entry: e}
	input.Entry.From = netip.Addr{}
	input.Entry.Time = time.Time{} // the input has the instance and its own time
	isSender := func(host string) bool { return o.env.Addrs[host] == e.From }
	switch in, known := o.instances[e.From]; {
	case e.Kind == apprecord.MemberStarted:
		o.feedTracker(input)
	case known && o.env.Clock.Now()-time.Since(e.Time) >= in.since:
		input.Instance = in.name
		o.feedTracker(input)
	case e.Kind == apprecord.WatchOpened && !slices.ContainsFunc(o.env.Setting.Clients, isSender):
		o.feedTracker(input) // the gateway does not pass on the address of a WebSocket's client
	}
}

// askMember sends requests to the member that answered last. If that fails, the next call tries the next member.
// Members get more time if all have failed, or if the last answer was slow.
func (o *observer) askMember(ctx context.Context, ask func(context.Context, reckon.Member, reckon.Dial) error) error {
	o.requesting.Lock()
	defer o.requesting.Unlock()
	start := o.env.Clock.Now()
	timeout := o.requestTimeout()
	if o.failures >= len(o.env.Members) || o.lastTook > timeout/4 {
		timeout *= 4
	}
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	m := o.env.Members[o.member]
	if err := ask(ctx, m, o.env.Dial(m.Name)); err != nil {
		o.member = (o.member + 1) % len(o.env.Members)
		o.failures = o.failures + 1
		return err
	}
	o.failures, o.lastTook = 0, o.env.Clock.Now()-start
	return nil
}

// requestTimeout grows with the election timeout, which must suit the links' latency.
func (o *observer) requestTimeout() time.Duration {
	return 2 * max(time.Second, o.env.Setting.ElectionTimeout)
}

func (o *observer) takeSnapshot(ctx context.Context) (s apprecord.Snapshot, err error) {
	err = o.askMember(ctx, func(ctx context.Context, m reckon.Member, dial reckon.Dial) (err error) {
		from := o.env.Clock.Now()
		var q apprecord.Query
		o.withTracker(func(t *rules.Judge) { q = t.Query() })
		if s, err = o.Store.Inspect(ctx, m, q, dial); err == nil {
			o.tell(apprecord.Input{Kind: apprecord.SnapshotTaken, Snapshot: s, From: from})
		}
		return err
	})
	return s, err
}

// countWatchers adds up the members' watchers. It changes nothing unless all members answer.
func (o *observer) countWatchers(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, o.requestTimeout())
	defer cancel()
	total := 0
	for _, m := range o.env.Members {
		n, err := o.Store.CountWatchers(ctx, m, o.env.Dial(m.Name))
		if err != nil {
			return
		}
		total += n
	}
	o.tell(apprecord.Input{Kind: apprecord.WatchersCounted, Watchers: total})
}
