package command

import (
	"errors"
	"fmt"
	"os"
	"os/exec"

	"github.com/moby/sys/reexec"
	"golang.org/x/term"

	"github.com/reckon-bench/reckon/cmd/reckon/cli"
	"github.com/reckon-bench/reckon/cmd/reckon/cli/launch"
	"github.com/reckon-bench/reckon/cmd/reckon/cli/shell"
	"github.com/reckon-bench/reckon/reckon/machine/host"
	"github.com/reckon-bench/reckon/reckon/plan"
	"github.com/reckon-bench/reckon/reckon/plan/preview"
	"github.com/reckon-bench/reckon/results"
)

// runDebug starts the plan's cluster for a person or a script, with its logs in a new directory. The exit status is
// 0, or 1 if a script's command failed, or 2 or 3 as for any run.
func runDebug(p *plan.Plan, l localFlags) error {
	t, err := foregroundTerminal()
	if err != nil {
		return err
	}
	dir, err := launch.Create(p, l.location)
	if err != nil {
		return err
	}
	if err := dir.WritePlan(results.NewPlanFile(p, dir.Path())); err != nil {
		return cli.HarnessError(err)
	}
	fmt.Fprintf(os.Stderr, "seed %d  %s  %s\n", p.Options.Seed, p.Args, dir)
	printNotes(preview.InputNotes(p))
	status, err := runShellIsolated(dir)
	defer l.finishUserData(dir)
	if t != nil {
		err = errors.Join(err, t.Recover())
	}
	switch {
	case launch.Refused(err):
		err = errors.Join(err, dir.RemoveScratch(), os.RemoveAll(dir.Path()))
	case status != launch.Failed && !l.keepData:
		err = errors.Join(err, dir.RemoveScratch(), dir.ReturnToOwner())
	default:
		err = errors.Join(err, dir.ReturnToOwner())
	}
	switch {
	case launch.Refused(err):
		return err
	case err != nil:
		return cli.HarnessError(err)
	case status != 0:
		return cli.ExitStatus(status)
	}
	launch.PrintPackets(os.Stderr, dir)
	return nil
}

// foregroundTerminal returns the terminal at standard input, or nil if there is none. It is an error to be
// in the terminal's background, where nobody can type commands.
func foregroundTerminal() (*shell.Terminal, error) {
	fd := int(os.Stdin.Fd())
	if !term.IsTerminal(fd) {
		return nil, nil
	}
	t, err := shell.OpenTerminal(fd)
	if err != nil {
		return nil, err
	}
	if !t.InForeground() {
		return nil, errors.New("--debug reads commands: " +
			"run it in the foreground, or give it a script as standard input")
	}
	return t, nil
}

// runShellIsolated runs the shell in a private process tree, with standard input and output as they
// are.
func runShellIsolated(dir *results.Dir) (status int, err error) {
	cmd := reexec.Command(shell.Role, dir.Path())
	cmd.Stdin = os.Stdin
	cmd.Stdout = os.Stdout
	cmd.Stderr = os.Stderr
	err = host.RunIsolated(cmd)
	var exitErr *exec.ExitError
	if errors.As(err, &exitErr) && exitErr.Exited() {
		if exitErr.ExitCode() == launch.NotPermitted { // it has said why
			return 0, launch.ErrLacking
		}
		return exitErr.ExitCode(), nil
	}
	return 0, err
}
