package shell

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"os"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/reckon-bench/reckon/cmd/reckon/cli"
	"github.com/reckon-bench/reckon/reckon/plan"
	"github.com/reckon-bench/reckon/reckon/runner"
	"github.com/reckon-bench/reckon/results"
)

// maxLoadDuration is the maximum duration of a load started at the prompt.
const maxLoadDuration = "1h"

// A loadAtPrompt is the load that the user starts at the prompt. It runs while the user acts on the cluster.
type loadAtPrompt struct {
	console *console
	session *runner.Session
	record  *sessionRecord
	running bool // a load is running
	started bool // a load was started in this session

	mu   sync.Mutex
	seen []progressSample // of the last seconds
}

// A progressSample holds the load's operation counts at one instant.
type progressSample struct {
	at                  time.Time
	ok, failed, unknown int
}

// rateWindow is the period over which the displayed rate is measured.
const rateWindow = 2 * time.Second

func (l *loadAtPrompt) watch(p runner.Progress) {
	l.mu.Lock()
	defer l.mu.Unlock()
	now := time.Now()
	l.seen = append(l.seen, progressSample{now, p.OK, p.Failed, p.Unknown})
	for len(l.seen) > 2 && now.Sub(l.seen[1].at) > rateWindow {
		l.seen = l.seen[1:]
	}
}

// command returns the shell's load command.
func (l *loadAtPrompt) command(s *Shell) cli.PromptCommand {
	return cli.PromptCommand{
		Name: "load", Args: "[RATE | stop]", Most: 1,
		Doc: "send so many operations a second, and record them; without a rate, show how they fare; stop ends the load and collects what reckon check needs",
		Run: func(ctx context.Context, args []string) error {
			switch {
			case len(args) == 0 && !l.running:
				return errors.New("no load is being sent: want a rate, as in load 100")
			case len(args) == 0:
				return l.show(ctx)
			case args[0] == "stop" && !l.running:
				return errors.New("no load is being sent")
			case args[0] == "stop":
				return l.end(context.WithoutCancel(ctx), s) // an incomplete history would count against the store
			case l.running:
				return errors.New("a load is running already: load stop ends it")
			case l.started:
				return errors.New("a session can send load only once; start a new session to send more")
			}
			if rate, err := strconv.ParseFloat(args[0], 64); err != nil || !(rate > 0) {
				return errors.New("want how many operations a second, as in load 100")
			}
			return l.begin(ctx, args[0])
		},
	}
}

// begin rebuilds the session's plan with the rate, and starts sending and recording its load.
func (l *loadAtPrompt) begin(ctx context.Context, rate string) error {
	dir := l.console.dir
	_, f, err := dir.PlanWithSecrets()
	if err != nil {
		return err
	}
	if f.Flags["rate"] == nil {
		return fmt.Errorf("the workload %s has no rate", f.Args.Workload)
	}
	flags := maps.Clone(f.Flags)
	given := slices.Clone(f.Given)
	for name, value := range map[string]string{"rate": rate, "duration": maxLoadDuration} {
		flags[name] = []string{value}
		if !slices.Contains(given, name) {
			given = append(given, name)
		}
	}
	slices.Sort(given)
	p, err := plan.Again(f.Args, flags, given, false)
	if err != nil {
		return err
	}
	p.Use(f.Prepared)
	fresh := results.NewPlanFile(p, dir.Path())
	fresh.Started = f.Started
	fresh.Session = true
	fresh.Command = f.Command + " --debug"
	if err := errors.Join(dir.WritePlan(fresh), l.record.begin()); err != nil {
		return err
	}
	l.running = true
	l.started = true
	if err := l.session.Load(ctx, p); err != nil {
		return err
	}
	fmt.Printf("sending %s operations/s; load shows how they fare\n", rate)
	return nil
}

// show prints the load's rate and errors. At a terminal it updates them each second until it is interrupted.
func (l *loadAtPrompt) show(ctx context.Context) error {
	for {
		line := l.statusLine()
		if l.console.terminal == nil || !l.console.watched {
			fmt.Println(line)
			return nil
		}
		fmt.Fprintf(os.Stderr, "\r\x1b[K%s (Ctrl-C ends this line, not the load)", line)
		select {
		case <-ctx.Done():
			fmt.Fprintln(os.Stderr)
			return nil
		case <-time.After(time.Second):
		}
	}
}

// statusLine describes the load: "99.5 op/s, 3,000 ok, 2 failed, 5 unknown; not answered by n2: 7".
func (l *loadAtPrompt) statusLine() string {
	l.mu.Lock()
	defer l.mu.Unlock()
	if len(l.seen) < 2 {
		return "the load begins"
	}
	first := l.seen[0]
	last := l.seen[len(l.seen)-1]
	text := fmt.Sprintf("%.1f op/s, %d ok, %d failed, %d unknown", float64(last.ok-first.ok)/last.at.Sub(first.at).Seconds(), last.ok, last.failed, last.unknown)
	var members []string
	for _, m := range l.session.Members() {
		if n := l.session.Unanswered(m.Name); n > 0 {
			members = append(members, fmt.Sprintf("%s: %d", m.Name, n))
		}
	}
	if len(members) > 0 {
		text += "; not answered by " + strings.Join(members, ", ")
	}
	return text
}

// end ends the load and completes the record. What the shell held and cut is healed.
func (l *loadAtPrompt) end(ctx context.Context, s *Shell) error {
	l.running = false
	fmt.Fprintln(os.Stderr, "ending the load, and collecting what the checks need")
	healed, err := l.session.EndLoad(ctx)
	if healed != "" {
		fmt.Println("healed", strings.ReplaceAll(healed, "\n", "; "))
	}
	clear(s.holds)
	s.overlays = nil
	if err != nil {
		return fmt.Errorf("end the load: %w", err)
	}
	fmt.Printf("recorded: reckon check %s\n", results.Quote(l.console.dir.Path()))
	return nil
}
