package launch

import (
	"bufio"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"strings"

	"github.com/moby/sys/reexec"

	"github.com/reckon-bench/reckon/cmd/reckon/cli"
	"github.com/reckon-bench/reckon/reckon/check"
	"github.com/reckon-bench/reckon/reckon/machine/host"
	"github.com/reckon-bench/reckon/reckon/machine/resources"
	"github.com/reckon-bench/reckon/reckon/runner"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/judge"
)

// ErrLacking is the error of a machine that does not permit, or does not have, what the run
// requires.
var ErrLacking = errors.New("this machine cannot run it")

// A SettingsError says why a member cannot start with the settings that the user gave. The exit status is 2.
type SettingsError string

func (e SettingsError) Error() string { return string(e) }

// Refused reports whether the machine refused the run before anything was started, so that nothing
// is lost. The exit status is 2.
func Refused(err error) bool {
	return errors.Is(err, host.ErrNotPermitted) || errors.Is(err, ErrLacking)
}

// Run executes the plan in dir in a private process tree, and shows its progress. With follow, the run is checked while
// it is recorded, and the first violation is shown. The error is nil if the run failed but recorded why. If the
// caller catches interrupts, it passes their channel, so that the run also gets those that came before it started.
func Run(dir *results.Dir, follow bool, interrupts <-chan os.Signal) error {
	cmd := reexec.Command(role, dir.Path())
	cmd.Env = resources.InheritCommand(os.Environ())
	out, in := io.Pipe()
	var complaint strings.Builder
	cmd.Stdout = in
	cmd.Stderr = &complaint
	shown := make(chan struct{})
	ended := make(chan struct{})
	early := make(chan string, 1)
	ctx, stop := context.WithCancel(context.Background())
	go func() {
		defer close(ended)
		if !follow {
			return
		}
		judge.Follow(ctx, dir, func(r check.Result) { early <- "invalid already: " + r.Name + ": " + r.Detail })
	}()
	go func() {
		defer close(shown)
		showProgress(out, early)
	}()
	runErr := runIsolated(cmd, dir, interrupts)
	ownerErr := giveNodeFolders(dir)
	err := cmp.Or(runErr, ownerErr)
	stop()
	in.Close()
	<-shown
	<-ended
	var exit *exec.ExitError
	if !errors.As(err, &exit) {
		return err
	}
	switch exit.ExitCode() {
	case Failed: // the record says why
		return nil
	case badSettings:
		return SettingsError(strings.TrimSpace(complaint.String()))
	case unrecorded:
		return errors.New(strings.TrimSpace(complaint.String()))
	case NotPermitted:
		return fmt.Errorf("%w: %s", ErrLacking, strings.TrimSpace(complaint.String()))
	}
	err = fmt.Errorf("the runner ended by itself (%w)", err)
	if last := strings.TrimSpace(complaint.String()); last != "" {
		err = fmt.Errorf("%w: %s", err, last[:min(len(last), 2000)])
	}
	return err
}

// runIsolated runs the runner. Only containers get the user's subordinate IDs. They write to memory, while other
// programs could leave files on the disk that the user cannot remove.
func runIsolated(cmd *exec.Cmd, dir *results.Dir, interrupts <-chan os.Signal) error {
	p, err := dir.ReadPlan() // the runner reports an error
	hasContainers := err == nil && p.Prepared != nil && p.Prepared.Front != nil && p.Prepared.Front.Arg == "app"
	return host.Isolation{OtherUsers: hasContainers, Interrupts: interrupts}.Run(cmd)
}

// showProgress displays the runner's progress, which r has as one JSON object per line, until the runner exits. It adds the
// violations from early as notes.
func showProgress(r io.Reader, early <-chan string) {
	s := cli.New(os.Stderr)
	defer s.Close()
	sc := bufio.NewScanner(r)
	sc.Buffer(nil, 1<<20)
	for sc.Scan() {
		var p runner.Progress
		if json.Unmarshal(sc.Bytes(), &p) != nil {
			continue // a lost line costs no more than that line
		}
		select {
		case line := <-early:
			p.Notes = append(p.Notes, line)
		default:
		}
		s.Update(p)
	}
	_, _ = io.Copy(io.Discard, r) // never let the runner wait for a reader
}
