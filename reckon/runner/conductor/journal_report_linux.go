package conductor

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/reckon-bench/reckon/reckon/lib/human"
)

// reportEvery is the time between two lines about a long step.
const reportEvery = 5 * time.Second

// Note shows one line of progress.
func (j *Journal) Note(format string, args ...any) {
	j.progress.mu.Lock()
	defer j.progress.mu.Unlock()
	j.progress.note(j.Clock.Now(), format, args...)
}

// Report shows a line of progress every few seconds until stop is called. A short step shows none.
func (j *Journal) Report(line func() string) (stop func()) {
	ctx, cancel := context.WithCancel(context.Background())
	var reporting sync.WaitGroup
	reporting.Go(func() {
		for {
			select {
			case <-ctx.Done():
				return
			case <-time.After(reportEvery):
			}
			j.Note("%s", line())
		}
	})
	return func() { cancel(); reporting.Wait() }
}

// ReportAfterInterrupt is Report for whatever the run still waits for once ctx has ended.
func (j *Journal) ReportAfterInterrupt(ctx context.Context) (stop func()) {
	done := make(chan struct{})
	var reporting sync.WaitGroup
	reporting.Go(func() {
		select {
		case <-ctx.Done():
			defer j.Report(j.progress.stoppingLine)()
			<-done
		case <-done:
		}
	})
	return func() {
		close(done)
		reporting.Wait()
	}
}

// stoppingLine names the current phase, or the faults whose end it waits for.
func (p *progress) stoppingLine() string {
	p.mu.Lock()
	defer p.mu.Unlock()
	what := "the step " + string(p.now.Phase)
	if p.now.Phase == "drain" && len(p.activeFaults) > 0 {
		what = "the end of " + strings.Join(slices.Sorted(maps.Values(p.activeFaults)), "; ")
	}
	return "stopping: waiting for " + what + " (a second interrupt does not wait)"
}

// ReportOps is Report for a step that needs total acknowledged operations. what names them, such as "keys written".
func (j *Journal) ReportOps(step string, total int, what string) (stop func()) {
	before := j.acknowledged.Load()
	return j.Report(func() string {
		done := int(j.acknowledged.Load() - before)
		return fmt.Sprintf("%s: %s of %s %s", step, human.Count(done), human.Count(total), what)
	})
}
