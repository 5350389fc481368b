package journal

import (
	"context"
	"fmt"
	"sync"
	"time"

	"github.com/reckon-bench/reckon/reckon/amount"
)

// reportEvery is the time between two lines about a long step.
const reportEvery = 5 * time.Second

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
			text := line()
			j.progress.mu.Lock()
			j.progress.note(j.Clock.Now(), "%s", text)
			j.progress.mu.Unlock()
		}
	})
	return func() { cancel(); reporting.Wait() }
}

// ReportOps is Report for a step that records total operations. what names them, such as "keys written".
func (j *Journal) ReportOps(step string, total int, what string) (stop func()) {
	before := j.ops.Load()
	return j.Report(func() string {
		done := min(int(j.ops.Load()-before), total) // an operation may be tried again
		return fmt.Sprintf("%s: %s of %s %s", step, amount.Count(done), amount.Count(total), what)
	})
}
