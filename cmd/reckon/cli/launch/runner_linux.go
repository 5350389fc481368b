package launch

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/signal"
	"runtime"
	"runtime/debug"
	"slices"

	"github.com/reckon-bench/reckon/cmd/reckon/cli"
	"github.com/reckon-bench/reckon/reckon/link/netem"
	"github.com/reckon-bench/reckon/reckon/machine/host"
	"github.com/reckon-bench/reckon/reckon/machine/proc"
	"github.com/reckon-bench/reckon/reckon/machine/resources"
	"github.com/reckon-bench/reckon/reckon/plan"
	"github.com/reckon-bench/reckon/reckon/runner"
	"github.com/reckon-bench/reckon/results"
)

// role is the process name under which the binary executes a plan: reckon-run DIR.
const role = "reckon-run"

// Exit statuses of the runner. Each differs from that of a Go program that panics (2).
const (
	Failed       = 3  // the run failed, and the record says why
	NotPermitted = 77 // this machine does not permit what the run needs; standard error says what
	badSettings  = 79 // a member cannot start with the user's settings; standard error says why
	unrecorded   = 78 // the run failed, and so did recording why: standard error says it
)

// runnerGC is the runner's GOGC. It makes collections rare: the live heap is small, but polling the nodes and
// forwarding the results produces garbage.
const runnerGC = 400

// runnerMain is the first process of the private tree.
func runnerMain() {
	debug.SetGCPercent(runnerGC)
	proc.EaseMonitor()
	// PID 1 of a namespace gets only the signals that it handles, and none of those may end it.
	interrupts := make(chan os.Signal, 2)
	signal.Notify(interrupts, proc.Interrupts()...)
	filter := results.SecretFilter(os.Args[1]) // messages quote what programs have printed
	err := runPlan(os.Args[1], filter, interrupts)
	if err == nil {
		return
	}
	fmt.Fprintln(os.Stderr, filter.Redact(err.Error()))
	switch {
	case Forbidden(err):
		os.Exit(NotPermitted)
	case errors.Is(err, runner.ErrSettings):
		cli.PrintFailedOutput(os.Stderr, os.Args[1])
		os.Exit(badSettings)
	case errors.Is(err, runner.ErrRecorded):
		os.Exit(Failed)
	}
	os.Exit(unrecorded)
}

// Forbidden reports whether err says that this machine does not permit, or does not have, what the
// run needs.
func Forbidden(err error) bool {
	return errors.Is(err, host.ErrNotPermitted) || errors.Is(err, netem.ErrUnavailable)
}

func runPlan(path string, filter *plan.SecretFilter, interrupts <-chan os.Signal) error {
	resources.AttachCommand()
	if err := host.Settle(); err != nil {
		return err
	}
	host.ReapOrphans()
	dir, err := results.Open(path)
	if err != nil {
		return err
	}
	defer dir.Close()
	plan, _, err := dir.PlanWithSecrets()
	if err != nil {
		return err
	}
	if plan.Setting.InFlight > 0 && len(plan.Injections) == 0 {
		// At peak throughput every cycle is taken from the store, and no fault must be on time. With one thread, the
		// scheduler does not wake a second one for each message.
		runtime.GOMAXPROCS(1)
	}
	ctx, stop := context.WithCancel(context.Background())
	defer stop()
	go func() {
		proc.AwaitSecondInterrupt(interrupts, nil, stop) // which ends the run at once
		_ = dir.Close()
		os.Exit(Failed)
	}()
	progress := json.NewEncoder(os.Stdout)
	err = runner.Run(ctx, plan, Packets{dir}, func(p runner.Progress) {
		p.Notes = slices.Clone(p.Notes)
		for i, note := range p.Notes {
			p.Notes[i] = filter.Redact(note)
		}
		_ = progress.Encode(p) // a run goes on if nobody watches
	})
	if cerr := dir.Close(); cerr != nil {
		return fmt.Errorf("record: %w", cerr)
	}
	return err
}
