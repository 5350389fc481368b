package hunt

import (
	"context"
	"errors"
	"fmt"

	"github.com/reckon-bench/reckon/cmd/reckon/cli"
	"github.com/reckon-bench/reckon/cmd/reckon/cli/launch"
	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/check"
	"github.com/reckon-bench/reckon/reckon/lib/seed"
	"github.com/reckon-bench/reckon/reckon/plan"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/study/hunt/zoo"
	"github.com/reckon-bench/reckon/results/study/matrix"
	"github.com/reckon-bench/reckon/results/study/series"
	"github.com/reckon-bench/reckon/systems"
)

// A bugRunner makes the runs that provoke bugs. It does not retry inconclusive runs: the command decides what is next.
type bugRunner struct {
	*series.Series
	ctx context.Context
	// start, if not nil, replaces the reckon process of each run. Tests set it.
	start func(ctx context.Context, dir string) series.Exit
}

// withRunner calls runs with a bugRunner that stores its runs in location, by default runs/TIME-NAME.
func withRunner(location, name string, runs func(k bugRunner) error) error {
	s := &series.Series{Location: launch.Place(location, name)}
	unlock, err := launch.Lock(s.Location, matrix.Shard{})
	if err != nil {
		return err
	}
	defer unlock()
	return launch.Series(s, func(ctx context.Context) error { return runs(bugRunner{Series: s, ctx: ctx}) })
}

// A server is the program that a run's arguments resolve to on this machine.
type server struct {
	args    plan.Args // with the system's exact version
	program string    // distinguishes programs of the same name, such as two builds of one file
}

// programOf returns the value for server.program: the program's digest if it is known, else its version.
func programOf(found *reckon.Prepared, version string) string {
	if found != nil && found.SHA256 != "" {
		return "the program with SHA-256 " + found.SHA256
	}
	return version
}

// prepare plans a run of the bug, and finds or builds its server. It returns the bug with its flags named as that
// server names them. If the server lacks a flag that provokes the bug, refused says which.
func prepare(b zoo.Bug, w plan.Args) (ready zoo.Bug, s server, refused string, err error) {
	b = b.With(w)
	for _, ready := range []zoo.Bug{b, b.Later()} {
		p, err := plan.New(w, ready.Given())
		if err == nil {
			err = launch.Ready(p)
		}
		switch {
		case err == nil:
			version, err := p.SystemVersion()
			return ready, server{p.Args, programOf(p.Prepared, version)}, "", err
		case !errors.Is(err, systems.ErrNoFlag):
			return b, s, "", err
		}
		refused = err.Error()
	}
	return b, s, refused, nil
}

// A trial is the result of one run.
type trial struct {
	verdict  check.Verdict // Invalid: it shows the bug
	evidence string
	name     string // of its directory
}

// try makes the n-th run of the bug on the server, counting from 1. It reuses the run of an earlier call, unless that
// was inconclusive.
func (r bugRunner) try(b zoo.Bug, s server, n int) (t trial, err error) {
	t.name = fmt.Sprintf("%s-%s-%d", b.Issue, launch.InPath(launch.ShortSystem(s.args.System)+" "+s.args.Fault), n)
	args := append(s.args.List(), b.Arguments()...)
	p := series.Plan{Name: t.name, Args: append(args, fmt.Sprintf("--seed=%d", seed.Derive(1, t.name))), Start: r.start}
	if err := launch.SetAsideStale(r.Location, t.name); err != nil {
		return t, err
	}
	run, exists := r.CompletedRun(p)
	if exists {
		if err := s.checkSameServer(run.Dir); err != nil {
			return t, fmt.Errorf("--result-location %s: %s %w: want another directory", r.Location, t.name, err)
		}
		if t.verdict, t.evidence = b.Judge(run.Summary); t.verdict != check.Unknown {
			return t, nil
		}
		if _, err := r.SetAside(t.name); err != nil {
			return t, cli.HarnessError(err)
		}
	}
	if run, err = r.One(r.ctx, p); err == nil {
		t.verdict, t.evidence = b.Judge(run.Summary)
	}
	return t, err
}

// checkSameServer returns an error if another server made the run in the directory.
func (s server) checkSameServer(path string) error {
	dir, err := results.Open(path)
	if err != nil {
		return err
	}
	defer dir.Close()
	f, err := dir.ReadPlan()
	switch program := programOf(f.Prepared, f.Versions["system"]); {
	case err != nil:
		return err
	case f.Args.System != s.args.System:
		return fmt.Errorf("is a run of %s, not of %s", f.Args.System, s.args.System)
	case program != s.program:
		return fmt.Errorf("is a run of %s, and %s is now %s", program, s.args.System, s.program)
	}
	return nil
}

// truncate shortens evidence to one line.
func truncate(text string) string {
	const maxRunes = 160
	if r := []rune(text); len(r) > maxRunes {
		return string(r[:maxRunes-1]) + "…"
	}
	return text
}
