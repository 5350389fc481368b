package lab

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/signal"
	"slices"
	"time"

	"github.com/reckon-bench/reckon/cmd/reckon/cli"
	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/lab"
	"github.com/reckon-bench/reckon/reckon/machine/proc"
	"github.com/reckon-bench/reckon/results"
)

// Replay repeats a run that was recorded in the lab. With a breakpoint, it stops there and shows a prompt. Otherwise it
// compares every file with the recorded one.
func Replay(recorded *results.Dir, o Options) error {
	stop, err := cli.ParseBreakpoint(o.BreakAt)
	if o.BreakAt != "" && err != nil {
		return err
	}
	p, file, err := recorded.PlanAgain()
	if err != nil {
		return err
	}
	old, err := readRecord(recorded)
	if err != nil {
		return err
	}
	o.Suite = old.Suite
	o.Memory = old.Memory
	proc.SurviveClosedOutput()
	ctx, end := signal.NotifyContext(context.Background(), proc.Interrupts()...)
	defer end()
	m, err := newMachine(ctx, p, o)
	if err != nil {
		return err
	}
	m.Args = file.Secrets.RevealArguments(old.Arguments)
	now, err := newRecord(m, o)
	if err != nil {
		return err
	}
	for _, d := range append(old.differences(now), changedPrograms(file.Prepared, p.Prepared)...) {
		fmt.Fprintf(os.Stderr, "note: %s is another than that of %s, so the run may differ\n", d, recorded)
	}
	if len(old.Touched) > 0 {
		fmt.Fprintf(os.Stderr, "note: commands typed at the prompt changed %s; they are not repeated, "+
			"so this run differs from the first of them on\n", recorded)
	}
	c := labRun{machine: m, plan: p, options: o}
	if o.BreakAt == "" {
		return c.replayAndCompare(ctx, recorded)
	}
	if c.stop, err = guestTime(recorded, stop); err != nil {
		return err
	}
	i := newInspector(recorded, c.stop)
	defer func() { _ = os.Remove(i.socket) }() // there may be none
	prompt := i.prompt(p.Hosts)
	c.inspect = func(ctx context.Context, g *lab.Guest) ([]string, error) { return i.inspect(ctx, g, prompt) }
	_, status, err := c.execute(ctx)
	if i.failed {
		status = cli.ExitStatus(1)
	}
	return errors.Join(err, status, prompt.Close())
}

// guestTime returns the time of the breakpoint by the guest's clock.
func guestTime(recorded *results.Dir, stop cli.Breakpoint) (time.Time, error) {
	h, _, err := recorded.History()
	if err != nil {
		return time.Time{}, err
	}
	s, err := recorded.ReadSummary()
	if err != nil {
		return time.Time{}, err
	}
	at, err := stop.Find(h, s.Checks)
	if err != nil {
		return time.Time{}, err
	}
	for _, e := range h.Events {
		if epoch, ok := e.Epoch(); ok {
			return epoch.Add(at), nil
		}
	}
	return time.Time{}, errors.New("the record does not say when the run began")
}

func readRecord(dir *results.Dir) (r record, err error) {
	b, err := results.ReadRegular(dir.Path(results.LabName))
	if errors.Is(err, os.ErrNotExist) {
		return r, fmt.Errorf("%s has no %s: only runs of reckon lab can be replayed", dir, results.LabName)
	}
	if err != nil {
		return r, err
	}
	return r, json.Unmarshal(b, &r)
}

// differences names what the two runs do not have in common, apart from what the user asked for.
func (r record) differences(now record) (names []string) {
	for _, f := range []struct {
		name string
		same bool
	}{
		{"reckon", r.Program == now.Program}, {"the kernel", r.Files == now.Files}, {"QEMU", r.QEMU == now.QEMU},
		{"the machine", slices.Equal(r.Machine, now.Machine)},
	} {
		if !f.same {
			names = append(names, f.name)
		}
	}
	return names
}

// changedPrograms returns the paths of the store's programs that have changed since the recorded run.
func changedPrograms(then, now *reckon.Prepared) (names []string) {
	for ; then != nil && now != nil; then, now = then.Next, now.Next {
		if then.SHA256 != now.SHA256 {
			names = append(names, now.Path)
		}
	}
	return names
}

// errDiffers reports that a replay produced different files.
var errDiffers = errors.New("the run did not repeat")

// compareFiles returns the names of files that differ between the recorded run and the new one.
func compareFiles(a, b string) (names []string, all int, err error) {
	_, left, err := digest(a)
	if err != nil {
		return nil, 0, err
	}
	_, right, err := digest(b)
	if err != nil {
		return nil, 0, err
	}
	for name, digest := range right {
		if left[name] != digest {
			names = append(names, name)
		}
	}
	for name := range left {
		if _, both := right[name]; !both {
			names = append(names, name)
		}
	}
	slices.Sort(names)
	return names, len(right), nil
}

// replayAndCompare runs the plan once more and says whether every file is the same.
func (r labRun) replayAndCompare(ctx context.Context, recorded *results.Dir) error {
	dir, _, err := r.execute(ctx)
	if err != nil {
		return err
	}
	names, all, err := compareFiles(recorded.Path(), dir.Path())
	if err != nil {
		return cli.HarnessError(err)
	}
	if len(names) > 0 {
		fmt.Printf("of %d files, %d differ from those of %s: %q\n", all, len(names), recorded, names)
		return cli.HarnessError(errDiffers)
	}
	fmt.Printf("all %d files are those of %s, byte for byte\n", all, recorded)
	return nil
}
