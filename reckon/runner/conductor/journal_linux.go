package conductor

import (
	"bytes"
	"context"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/check/answers"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/lib/clock"
	"github.com/reckon-bench/reckon/reckon/machine/capture"
	"github.com/reckon-bench/reckon/reckon/runner/load"
)

// A Journal is the record of a run that is under way. It is safe for concurrent use.
type Journal struct {
	history.Recorder
	Clock    *clock.Monotonic
	progress progress
	packets  *capture.Set // running packet captures, which also receive the events
	failed   func(error)  // called once, when something cannot be recorded

	ops, changes, passes, notices atomic.Int64      // recorded
	acknowledged                  atomic.Int64      // writes of the preload, and operations of the runner itself
	Answers                       *answers.Recorder // of the workers; nil if there are none

	mu      sync.Mutex
	failure error // the first error of the recorder
}

// NewJournal returns a journal that writes to rec and copies events to the packet captures. It calls failed once, on the
// first error of rec.
func NewJournal(rec history.Recorder, c *clock.Monotonic, packets *capture.Set, failed func(error)) *Journal {
	return &Journal{Recorder: rec, Clock: c, packets: packets, failed: failed}
}

// Leaderless marks the system as having no leader, so that the progress shows none.
func (j *Journal) Leaderless() { j.progress.setLeaderless() }

// Event records e. If e has no time, it gets the current time.
func (j *Journal) Event(e history.Event) {
	if e.At == 0 {
		e.At = j.Clock.Now()
	}
	j.progress.applyEvent(e)
	j.packets.Event(e, time.Now().Add(e.At-j.Clock.Now()))
	j.noteError(j.Recorder.Event(e))
}

// QuietEvent records an event at the current time, without showing it in the progress.
func (j *Journal) QuietEvent(e history.Event) { j.noteError(j.Recorder.Event(e.When(j.Clock.Now()))) }

// Phase records that the run enters the phase.
func (j *Journal) Phase(name history.PhaseName) {
	j.progress.setPhase(name)
	j.Event(history.NewPhase(name))
}

// Ops records operations that a load driver has encoded.
func (j *Journal) Ops(lines []byte) {
	j.ops.Add(int64(bytes.Count(lines, []byte{'\n'})))
	j.noteError(j.Recorder.Ops(lines))
}

// Notices records notices that a load driver has encoded.
func (j *Journal) Notices(lines []byte) {
	j.notices.Add(int64(bytes.Count(lines, []byte{'\n'})))
	j.noteError(j.Recorder.Notices(lines))
}

// API records a line of the workload api that a load driver has encoded.
func (j *Journal) API(line []byte) { j.noteError(j.Recorder.API(line)) }

// Op records one operation.
func (j *Journal) Op(op reckon.Op) {
	j.ops.Add(1)
	if op.Outcome == history.OK {
		j.acknowledged.Add(1)
	}
	j.noteError(j.Recorder.Op(op))
}

// Change records one entry of the store's own change history.
func (j *Journal) Change(c history.Change) {
	j.changes.Add(1)
	j.noteError(j.Recorder.Change(c))
}

// Pass records one pass of a workload's workers.
func (j *Journal) Pass(p history.Pass) {
	j.passes.Add(1)
	j.noteError(j.Recorder.Pass(p))
}

// Progress shows what a load driver reports.
func (j *Journal) Progress(p load.Progress) {
	j.acknowledged.Add(int64(p.Preloaded))
	j.progress.add(p)
}

// Done records how much was recorded, so that a reader notices if part of the record is missing.
func (j *Journal) Done() {
	j.progress.setPhase("done")
	done := history.NewDone(history.Counts{
		Ops: int(j.ops.Load()), Changes: int(j.changes.Load()), Passes: int(j.passes.Load()),
		Notices: int(j.notices.Load()),
	})
	j.Answers.AddLines(done)
	j.Event(done)
}

// noteError stores the recorder's first error and passes it to j.failed.
func (j *Journal) noteError(err error) {
	if err == nil {
		return
	}
	j.mu.Lock()
	first := j.failure == nil
	if first {
		j.failure = fmt.Errorf("record: %w", err)
	}
	failure := j.failure
	j.mu.Unlock()
	if first {
		j.failed(failure)
	}
}

// Err returns the first error of the recorder.
func (j *Journal) Err() error {
	j.mu.Lock()
	defer j.mu.Unlock()
	return j.failure
}

// Show calls watch with the progress periodically until ctx ends.
func (j *Journal) Show(ctx context.Context, watch func(Progress)) {
	j.progress.show(ctx, j.Clock, watch)
}

// BeginBuild records the start of the run's first phase, and the epoch of its clock as wall-clock time.
func (j *Journal) BeginBuild() {
	j.progress.setPhase("build")
	// A pause between reading the two clocks makes the epoch seem earlier. Crash states would then date an
	// acknowledgement before the flush that it waited for. Use the latest of several readings.
	var epoch time.Time
	for range 10 {
		at := time.Now().Round(0).Add(-j.Clock.Now())
		if at.After(epoch) {
			epoch = at
		}
	}
	j.Event(history.NewBuild(epoch))
}

// FinishedOps returns the number of finished load operations, which drivers report every few hundred milliseconds. It
// excludes probes. It includes a client program's operations, although they are recorded only after the load.
func (j *Journal) FinishedOps() int64 { return j.progress.finishedOps() }

// BeginLoad records that the load phase begins at start. The progress display counts towards end.
func (j *Journal) BeginLoad(start, end time.Duration) {
	j.Event(history.NewPhase("load").When(start))
	j.progress.startLoad(start, end)
}
