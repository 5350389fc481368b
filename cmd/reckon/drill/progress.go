package drill

import (
	"fmt"
	"io"
	"sync"
	"time"

	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/study/matrix/campaign"
	"github.com/reckon-bench/reckon/results/study/matrix/index"
	"github.com/reckon-bench/reckon/results/study/series"
	"github.com/reckon-bench/reckon/workloads/app/drill"
)

// progress prints how a drill goes. It is safe for concurrent use.
type progress struct {
	out   io.Writer
	drill *drill.Drill
	jobs  int

	mu        sync.Mutex
	runs      []*plannedRun // in the order in which they begin
	announced map[string]bool
}

// A plannedRun is a scenario or the control.
type plannedRun struct {
	name         string
	estimate     time.Duration
	began, ended time.Time
}

// startProgress prints the estimate for the unfinished scenarios.
func startProgress(out io.Writer, d *drill.Drill, x *index.Index, jobs int) *progress {
	p := &progress{out: out, drill: d, jobs: jobs, announced: map[string]bool{}}
	var failing []time.Duration
	if d.Control != nil {
		failing = append(failing, p.controlEstimate())
	}
	for _, c := range campaign.RunOrder(x) {
		if task := drill.TaskOf(c); c.State != index.Finished {
			p.runs = append(p.runs, &plannedRun{name: c.Label, estimate: d.Estimate(task)})
			failing = append(failing, d.Estimate(task)+task.Recovery())
		}
	}
	if len(p.runs) > 0 {
		fmt.Fprintf(out, "scenarios to run: %d, in about %s if all pass, or %s if all fail\n",
			len(p.runs), showEstimate(p.timeLeft(time.Now())), showEstimate(drill.TotalTime(failing, jobs)))
	}
	return p
}

func (p *progress) controlEstimate() time.Duration {
	return p.drill.Estimate(drill.Task{Flags: p.drill.Control.Flags})
}

// showEstimate rounds the time to ten seconds, or a long one to minutes.
func showEstimate(d time.Duration) string {
	const step = 10 * time.Second
	switch d = max(step, d.Round(step)); {
	case d < time.Minute:
		return fmt.Sprintf("%.0f s", d.Seconds())
	case d%time.Minute == 0 || d > 10*time.Minute:
		return fmt.Sprintf("%.0f min", d.Minutes())
	}
	return fmt.Sprintf("%d min %.0f s", d/time.Minute, (d % time.Minute).Seconds())
}

// track notes that a run begins, and returns the function to call at its end.
func (p *progress) track(name string, estimate time.Duration) (end func()) {
	p.mu.Lock()
	defer p.mu.Unlock()
	var run *plannedRun
	for _, r := range p.runs {
		if r.name == name && r.began.IsZero() {
			run = r
		}
	}
	if run == nil { // the control, or a repetition
		run = &plannedRun{name: name, estimate: estimate}
		p.runs = append(p.runs, run)
	}
	run.began = time.Now()
	return func() {
		p.mu.Lock()
		defer p.mu.Unlock()
		run.ended = time.Now()
	}
}

// timeLeft expects each remaining run to exceed its estimate by as much as the finished ones did on average. That
// covers both a busy machine and the waits of failing scenarios. The caller holds mu.
func (p *progress) timeLeft(now time.Time) time.Duration {
	var excess, finished time.Duration
	for _, r := range p.runs {
		if !r.ended.IsZero() {
			excess = excess + r.ended.Sub(r.began) - r.estimate
			finished = finished + 1
		}
	}
	var running, waiting []time.Duration
	for _, r := range p.runs {
		switch length := max(0, r.estimate+excess/max(1, finished)); {
		case r.began.IsZero():
			waiting = append(waiting, length)
		case r.ended.IsZero():
			running = append(running, max(0, length-now.Sub(r.began)))
		}
	}
	return drill.TotalTime(append(running, waiting...), p.jobs)
}

// announceProblems prints the failures of a run that has just ended, unless an earlier one had the same. The control
// may still excuse them. Of an inconclusive run, which may be repeated, it prints the reason.
func (p *progress) announceProblems(scenario, run string) {
	s, err := series.Summary(run)
	r := &drill.Result{Scenario: scenario, Name: scenario, Verdict: s.Verdict, Reason: s.Reason}
	p.mu.Lock()
	defer p.mu.Unlock()
	if s.Verdict == results.StatusInconclusive {
		fmt.Fprintf(p.out, "%s: %s\n", scenario, s.Reason)
	}
	if err != nil || s.Verdict != results.StatusInvalid || drill.ReadRun(r, run) != nil {
		return // the result reports a run that cannot be read
	}
	for _, problem := range new(drill.Drill).Report([]*drill.Result{r}).Problems {
		if title := problem.Title(); !problem.Warning && !p.announced[title] {
			p.announced[title] = true
			fmt.Fprintf(p.out, "suspected in %s: %s\n", scenario, title)
		}
	}
}

// announceInterrupt explains the delay after an interrupt: a scenario still gives the application its time to recover.
func (p *progress) announceInterrupt() {
	p.mu.Lock()
	defer p.mu.Unlock()
	fmt.Fprintln(p.out, "interrupted: waiting for the checks of the running scenarios; press Ctrl-C again to stop now")
}

// printVerdict prints the line of a finished scenario, whose run is in that directory.
func (p *progress) printVerdict(x *index.Index, c *index.Cell, run string) {
	r := &drill.Result{Scenario: c.Label, Name: c.Label, Verdict: c.Worst()}
	_ = drill.ReadRun(r, run) // the result reports a run that cannot be read
	outcome := p.drill.ScenarioOutcome(r, x.FailOnWarning)
	p.mu.Lock()
	defer p.mu.Unlock()
	line := fmt.Sprintf("%2d/%d  %-17s%s", len(x.Cells)-x.Unfinished, len(x.Cells), c.Label, outcome)
	if left := p.timeLeft(time.Now()); left > 0 {
		line += "; about " + showEstimate(left) + " left"
	}
	fmt.Fprintln(p.out, line)
}
