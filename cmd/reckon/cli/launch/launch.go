// Package launch prepares a run and starts it: it asks whether this machine can do what the plan
// requires, gets the system's program ready, makes the run's directory, and carries the plan out in
// a private process tree.
//
// The processes of a run are this program's binary under other names. The package registers the names that every run
// uses, so a program that imports it must call reexec.Init first.
package launch

import (
	"context"
	"encoding/json"
	"fmt"
	"os"
	"os/signal"

	"github.com/moby/sys/reexec"

	"github.com/reckon-bench/reckon/cmd/reckon/cli"
	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/machine/host"
	"github.com/reckon-bench/reckon/reckon/machine/proc"
	"github.com/reckon-bench/reckon/reckon/plan"
	"github.com/reckon-bench/reckon/results/judge"
	"github.com/reckon-bench/reckon/results/show/report"
)

// PreparedVariable names the environment variable that describes an already prepared program, as JSON. It is for
// machines that cannot find or build the program themselves.
const PreparedVariable = "RECKON_PREPARED"

// Judge concludes the runs of all commands. The program may set its Notes in an init function.
var Judge = &judge.Judge{Draw: report.Write}

func init() {
	reexec.Register(role, runnerMain)
	reexec.Register(judge.Role, Judge.Main)
	reexec.Register(DoctorRole, doctorMain)
}

// Ready checks that this machine can run the plan, and prepares the system.
func Ready(p *plan.Plan) error { return ReadyForJobs(p, false, 1) }

// ReadyForJobs is Ready for that many runs at a time. Runs in the lab skip the check, because the lab's kernel has
// every feature.
func ReadyForJobs(p *plan.Plan, lab bool, jobs int) error {
	if _, err := (plan.Secrets{}).Reveal(p.Flags); err != nil { // the command was copied from a result
		return fmt.Errorf("%w; put it in place of its mask", err)
	}
	if err := inheritImport(p); err != nil {
		return err
	}
	if err := CheckLinks(p); err != nil {
		return err
	}
	if !lab {
		if err := CheckPlacement(p, jobs); err != nil {
			return err
		}
		if err := Allowed(p); err != nil {
			return err
		}
	}
	return Prepare(p)
}

// Prepare finds or builds the system's program. An interrupt ends that with [cli.ErrInterrupted], and leaves
// nothing half built.
func Prepare(p *plan.Plan) error {
	if given := os.Getenv(PreparedVariable); given != "" {
		var found reckon.Prepared
		if err := json.Unmarshal([]byte(given), &found); err != nil {
			return fmt.Errorf("%s: %w", PreparedVariable, err)
		}
		p.Use(&found)
		return nil
	}
	return unlessInterrupted(func() error { return prepare(p) })
}

// unlessInterrupted catches interrupts while f runs. It returns [cli.ErrInterrupted] if there was one, also if f has
// missed it or has failed because of it. Otherwise it returns the error of f.
func unlessInterrupted(f func() error) error {
	signals := make(chan os.Signal, 1)
	signal.Notify(signals, proc.Interrupts()...)
	err := f()
	signal.Stop(signals) // it waits until a signal that is on its way has been delivered
	if len(signals) > 0 {
		return cli.ErrInterrupted
	}
	return err
}

func prepare(p *plan.Plan) error {
	ctx, stop := signal.NotifyContext(context.Background(), proc.Interrupts()...)
	defer stop()
	err := p.Prepare(ctx, os.Stderr)
	if err == nil && p.Prepared != nil && p.Prepared.Root != "" {
		err = host.TryRoot(p.Prepared.Root)
	}
	if err == nil && p.Prepared != nil && p.Prepared.Front != nil && p.Prepared.Front.Root != "" {
		err = host.TryRoot(p.Prepared.Front.Root)
	}
	if err != nil {
		return err
	}
	return checkUprobeTargets(p)
}

// checkUprobeTargets returns an error if a fault waits for a function that the store's program does not have.
func checkUprobeTargets(p *plan.Plan) error {
	for _, s := range p.Injections {
		if s.Once.Kind != reckon.TriggerUprobe {
			continue
		}
		command := p.System.Command(p.Members[0], p.Members)
		if command.Root != "" {
			return fmt.Errorf("fault %s, once %s: cannot probe a program that runs in its own root file system; "+
				"use one that is installed on this machine", s.Fault, s.Once)
		}
		path, err := proc.ExecutablePath(command.Path)
		if err == nil {
			_, err = proc.FindFunction(path, s.Once.Name)
		}
		if err != nil {
			return fmt.Errorf("fault %s, once %s: %w", s.Fault, s.Once, err)
		}
	}
	return nil
}
