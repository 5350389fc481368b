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

	"github.com/reckon-bench/reckon/internal/command/prompt"
	"github.com/reckon-bench/reckon/reckon/plan"
	"github.com/reckon-bench/reckon/reckon/runner"
	"github.com/reckon-bench/reckon/results"
)

// longest is how long a load at the prompt may last.
const longest = "1h"

// A loadAtPrompt is the load that people have offered while they act on the cluster.
type loadAtPrompt struct {
	console *console
	session *runner.Session
	record  *sessionRecord
	offered bool // now
	had     bool // one was

	mu   sync.Mutex
	seen []sighting // of the last seconds
}

// A sighting is how far the load was at an instant.
type sighting struct {
	at                  time.Time
	ok, failed, unknown int
}

// recent is over how long the rate is taken that people see.
const recent = 2 * time.Second

func (l *loadAtPrompt) watch(p runner.Progress) {
	l.mu.Lock()
	defer l.mu.Unlock()
	now := time.Now()
	l.seen = append(l.seen, sighting{now, p.OK, p.Failed, p.Unknown})
	for len(l.seen) > 2 && now.Sub(l.seen[1].at) > recent {
		l.seen = l.seen[1:]
	}
}

// command is the word load, at the prompt of the shell.
func (l *loadAtPrompt) command(s *Shell) prompt.Command {
	return prompt.Command{
		Name: "load", Args: "[RATE | stop]", Most: 1,
		Doc: "send so many operations a second, and record them; without a rate, show how they fare; stop ends the load and collects what reckon check needs",
		Run: func(ctx context.Context, args []string) error {
			switch {
			case len(args) == 0 && !l.offered:
				return errors.New("no load is being sent: want a rate, as in load 100")
			case len(args) == 0:
				return l.show(ctx)
			case args[0] == "stop" && !l.offered:
				return errors.New("no load is being sent")
			case args[0] == "stop":
				return l.end(context.WithoutCancel(ctx), s) // half of a record would speak against the store
			case l.offered:
				return errors.New("a load is running already: load stop ends it")
			case l.had:
				return errors.New("a session has one load, and this one had it; begin another session for the next")
			}
			if rate, err := strconv.ParseFloat(args[0], 64); err != nil || !(rate > 0) {
				return errors.New("want how many operations a second, as in load 100")
			}
			return l.begin(ctx, args[0])
		},
	}
}

// begin makes the session's plan again with the rate, and has its load offered and recorded.
func (l *loadAtPrompt) begin(ctx context.Context, rate string) error {
	dir := l.console.dir
	f, err := dir.ReadPlan()
	if err != nil {
		return err
	}
	if f.Flags["rate"] == nil {
		return fmt.Errorf("the workload %s has no rate", f.Words.Workload)
	}
	flags, given := maps.Clone(f.Flags), slices.Clone(f.Given)
	for name, value := range map[string]string{"rate": rate, "duration": longest} {
		flags[name] = []string{value}
		if !slices.Contains(given, name) {
			given = append(given, name)
		}
	}
	slices.Sort(given)
	p, err := plan.Again(f.Words, flags, given, false)
	if err != nil {
		return err
	}
	p.Use(f.Prepared)
	fresh := results.NewPlanFile(p, dir.Path())
	fresh.Started, fresh.Session, fresh.Command = f.Started, true, f.Command+" --debug"
	if err := errors.Join(dir.WritePlan(fresh), l.record.begin()); err != nil {
		return err
	}
	l.offered, l.had = true, true
	if err := l.session.Load(ctx, p); err != nil {
		return err
	}
	fmt.Printf("offering %s operations/s; load shows how they fare\n", rate)
	return nil
}

// show prints the load's rate and errors: for a person each second, until it is interrupted.
func (l *loadAtPrompt) show(ctx context.Context) error {
	for {
		line := l.line()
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

// line says how the load fares: "99.5 op/s, 3,000 ok, 2 failed, 5 unknown; not answered by n2: 7".
func (l *loadAtPrompt) line() string {
	l.mu.Lock()
	defer l.mu.Unlock()
	if len(l.seen) < 2 {
		return "the load begins"
	}
	first, last := l.seen[0], l.seen[len(l.seen)-1]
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
	l.offered = false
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
