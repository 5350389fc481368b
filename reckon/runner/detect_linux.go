package runner

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"sync"
	"time"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/admin"
	"github.com/reckon-bench/reckon/reckon/lib/clock"
	"github.com/reckon-bench/reckon/reckon/machine/proc"
	"github.com/reckon-bench/reckon/reckon/runner/clusterstate"
)

// Polling must not become a load of its own. Polls of one member start at least minPollInterval apart, and at least
// pollBackoffFactor times the last poll's duration apart. A poll is abandoned after pollTimeout and repeated.
const (
	minPollInterval   = time.Millisecond
	pollBackoffFactor = 5 // polling takes at most a fifth of the time
	pollTimeout       = 100 * time.Millisecond
)

// A detectedCluster is the detector's interface to the running store.
type detectedCluster interface {
	// Answers receives the statuses that the detector polls, which count as the run's own observations.
	Answers(member string, st reckon.Status, err error)
	// MemberOfProcess returns the member that owns the process, or "" if none does.
	MemberOfProcess(pid int) string
}

// A triggerDetector waits for conditions. It is safe for concurrent use.
type triggerDetector struct {
	System  reckon.System
	Members []reckon.Member
	Clock   *clock.Monotonic
	Dial    func(member string) reckon.Dial // from the member's own host
	Ops     func() int64                    // how many operations of the load have ended
	Logs    *detectedLogs
	Cluster detectedCluster
	// Monitor derives the leader and its term from all responses. One member's status is not enough: during an election
	// it may name its new leader with its old term.
	Monitor *clusterstate.Monitor
}

// Until waits until the condition holds or the run's clock reaches bound. It returns a description of what was
// observed.
func (d *triggerDetector) Until(ctx context.Context, c reckon.Trigger, bound time.Duration) (why string, err error) {
	ctx, cancel := context.WithTimeoutCause(ctx, bound-d.Clock.Now(), errors.New("it was never seen to hold"))
	defer cancel()
	seen := make(chan string, 1)
	found := func(why string) {
		if why != "" {
			select {
			case seen <- why:
			default: // it held before
			}
		}
	}
	var tasks sync.WaitGroup
	defer tasks.Wait()
	defer cancel()
	if err := d.watch(ctx, &tasks, c, found); err != nil {
		return "", err
	}
	select {
	case why := <-seen:
		return why, nil
	case <-ctx.Done():
		return "", context.Cause(ctx)
	}
}

// watch begins the observations that decide the condition.
func (d *triggerDetector) watch(ctx context.Context, tasks *sync.WaitGroup, c reckon.Trigger, found func(string)) error {
	switch c.Kind {
	case reckon.TriggerOps:
		w := reckon.NewTriggerWatch(c, nil)
		tasks.Go(func() { clock.Every(ctx, minPollInterval, func() { found(w.Counted(d.Ops())) }) })
	case reckon.TriggerLog:
		d.Logs.subscribe(ctx, &lineWatcher{reckon.NewTriggerWatch(c, nil), found})
	case reckon.TriggerUprobe:
		return d.watchUprobe(ctx, tasks, c.Name, found)
	case reckon.TriggerMetric:
		system, ok := d.System.(admin.MetricQuerier)
		if !ok {
			return fmt.Errorf("%s: this store has no metrics", c)
		}
		w := reckon.NewTriggerWatch(c, nil)
		d.poll(ctx, tasks, func(ctx context.Context, m reckon.Member) {
			if x, err := system.Measure(ctx, m, c.Name, d.Dial(m.Name)); err == nil {
				found(w.Measured(m.Name, x))
			}
		})
	default:
		w := reckon.NewTriggerWatch(c, []reckon.TriggerMember{d.leader()})
		d.poll(ctx, tasks, func(ctx context.Context, m reckon.Member) {
			st, err := d.System.Status(ctx, m, d.Dial(m.Name))
			if ctx.Err() != nil || err != nil {
				return
			}
			d.Cluster.Answers(m.Name, st, err)
			found(w.Saw(reckon.TriggerMember{Name: m.Name, Term: st.Term, Revision: st.Revision}))
			found(w.Saw(d.leader()))
		})
	}
	return nil
}

// poll calls ask repeatedly for every member, in the background, until ctx ends.
func (d *triggerDetector) poll(ctx context.Context, tasks *sync.WaitGroup, ask func(context.Context, reckon.Member)) {
	for _, m := range d.Members {
		tasks.Go(func() {
			for ctx.Err() == nil {
				begun := d.Clock.Now()
				bounded, cancel := context.WithTimeout(ctx, pollTimeout)
				ask(bounded, m)
				cancel()
				took := d.Clock.Now() - begun
				// The loop's condition checks ctx.
				_ = clock.WaitUntil(ctx, d.Clock, begun+max(minPollInterval, pollBackoffFactor*took))
			}
		})
	}
}

// leader returns the member that leads.
func (d *triggerDetector) leader() reckon.TriggerMember {
	l := d.Monitor.Leading()
	return reckon.TriggerMember{Name: l.Node, Leads: l.Node != "", Term: l.Term}
}

// watchUprobe waits for a member's program to enter the function.
func (d *triggerDetector) watchUprobe(ctx context.Context, tasks *sync.WaitGroup, function string, found func(string)) error {
	path, err := proc.ExecutablePath(d.System.Command(d.Members[0], d.Members).Path)
	if err != nil {
		return err
	}
	offset, err := proc.FindFunction(path, function)
	if err != nil {
		return err
	}
	p, err := proc.AttachUprobe(path, offset)
	if err != nil {
		return err
	}
	tasks.Go(func() {
		defer p.Close()
		for {
			pid, err := p.Next(ctx)
			if err != nil {
				return
			}
			if member := d.Cluster.MemberOfProcess(pid); member != "" {
				found(fmt.Sprintf("%s entered %s", member, function))
			}
		}
	})
	return nil
}

// detectedLogs wraps the members' logs, so that conditions can wait for a line.
type detectedLogs struct {
	Create func(member string) (io.WriteCloser, error) // opens the file

	mu       sync.Mutex
	watchers []*lineWatcher
}

// A lineWatcher waits for a line of a member's log.
type lineWatcher struct {
	*reckon.TriggerWatch
	found func(why string)
}

// subscribe passes every log line to the watcher until ctx ends.
func (l *detectedLogs) subscribe(ctx context.Context, r *lineWatcher) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.watchers = append(l.watchers, r)
	context.AfterFunc(ctx, func() {
		l.mu.Lock()
		defer l.mu.Unlock()
		l.watchers = slices.DeleteFunc(l.watchers, func(other *lineWatcher) bool { return other == r })
	})
}

// Open returns the writer of a member's log.
func (l *detectedLogs) Open(member string) (io.WriteCloser, error) {
	w, err := l.Create(member)
	if err != nil {
		return nil, err
	}
	return &logWriter{WriteCloser: w, logs: l, member: member}, nil
}

// A logWriter writes a member's log, and passes each complete line to the watchers.
type logWriter struct {
	io.WriteCloser
	logs    *detectedLogs
	member  string
	partial []byte // of a line that has not ended
}

// maxLineBytes is how many bytes of a line are compared.
const maxLineBytes = 64 << 10

// Write is called by one goroutine at a time, as a process writes into one pipe.
func (l *logWriter) Write(b []byte) (int, error) {
	l.logs.mu.Lock()
	for line := range bytes.Lines(b) {
		l.partial = append(l.partial, line[:min(len(line), maxLineBytes-len(l.partial))]...)
		if line[len(line)-1] != '\n' {
			break
		}
		for _, r := range l.logs.watchers {
			r.found(r.Wrote(l.member, bytes.TrimSpace(l.partial)))
		}
		l.partial = l.partial[:0]
	}
	l.logs.mu.Unlock()
	return l.WriteCloser.Write(b)
}
