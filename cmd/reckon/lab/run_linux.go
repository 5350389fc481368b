package lab

import (
	"bytes"
	"context"
	"debug/elf"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"os/signal"
	"slices"
	"strings"
	"time"

	"github.com/moby/sys/reexec"

	"github.com/reckon-bench/reckon/cmd/reckon/cli"
	"github.com/reckon-bench/reckon/cmd/reckon/cli/launch"
	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/lab"
	"github.com/reckon-bench/reckon/reckon/machine/proc"
	"github.com/reckon-bench/reckon/reckon/machine/resources"
	"github.com/reckon-bench/reckon/reckon/plan"
	"github.com/reckon-bench/reckon/reckon/plan/simplify"
	"github.com/reckon-bench/reckon/results"
)

func init() { reexec.Register(lab.GuestRole, lab.GuestMain) }

// guestRunDir is where the run's directory is in the machine.
const guestRunDir = "run"

// Run executes the plan in the virtual machine. It checks and draws the record on the host, which is faster. With a
// breakpoint, it then replays the run up to there.
func Run(p *plan.Plan, o Options) error {
	if err := errors.Join(o.check(), launch.CheckUnused(o.Location, "a run never overwrites another")); err != nil {
		return err
	}
	proc.SurviveClosedOutput()
	ctx, stop := signal.NotifyContext(context.Background(), proc.Interrupts()...)
	defer stop()
	m, err := newMachine(ctx, p, o)
	if err != nil {
		return err
	}
	c := labRun{machine: m, plan: p, options: o}
	dir, status, err := c.execute(ctx)
	if err != nil {
		return err
	}
	if o.BreakAt != "" {
		stop()
		o.Location = "" // the first run occupies it
		return Replay(dir, o)
	}
	return status
}

// A labRun executes one plan in one virtual machine.
type labRun struct {
	machine lab.Machine
	plan    *plan.Plan
	options Options

	// stop is the breakpoint by the guest's clock. The zero time means none.
	stop time.Time
	// inspect, if not nil, takes over the stopped guest. It returns when the guest is to run to its end.
	inspect func(context.Context, *lab.Guest) (touched []string, err error)
}

// execute makes the run and prints its summary. It returns the run's directory, and the exit status for its verdict.
func (r labRun) execute(ctx context.Context) (dir *results.Dir, status, err error) {
	began := time.Now()
	out, touched, err := r.runMachine(ctx)
	switch {
	case ctx.Err() != nil:
		fmt.Fprintln(os.Stderr, "interrupted: nothing is kept; the same seed gives the same run")
		return nil, nil, cli.ExitStatus(results.StatusUnknown.Exit())
	case err != nil:
		return nil, nil, cli.HarnessError(err)
	}
	if dir, err = saveRun(r.plan, r.options, out); err != nil {
		return nil, nil, cli.HarnessError(err)
	}
	if dir == nil { // refused before anything was started, or lost; the machine said why
		return nil, nil, cli.ExitStatus(min(out.Status, cli.HarnessStatus))
	}
	summary, h, err := r.conclude(dir, began, out, touched)
	if err != nil && len(touched) > 0 { // no seed gives this run again
		return nil, nil, cli.HarnessError(fmt.Errorf("%w; the record is kept in %s", err, dir))
	}
	if err != nil { // usually a full disk; a partial run is not worth keeping, as its seed reproduces it
		_ = os.Remove(launch.LabHostFile(dir.Path())) // it may not exist
		first, _, _ := strings.Cut(err.Error(), "\n") // there may be one for each figure
		return nil, nil, cli.HarnessError(errors.Join(fmt.Errorf("%s; nothing is kept", first), os.RemoveAll(dir.Path())))
	}
	if r.options.Location == "" {
		_ = results.PointLatest(dir.Path()) // only a convenience: the path is printed below
	}
	cli.Summary(os.Stdout, dir, summary, r.options.Verbose)
	fmt.Println(digestLine(h, touched))
	return dir, cli.StatusOf(summary.Verdict), nil
}

// digestLine returns the line with the run's digest, and whether the same seed reproduces the run.
func digestLine(h host, touched []string) string {
	s := fmt.Sprintf("digest: %s (%d files); ", h.Digest[:16], len(h.Files))
	if len(touched) > 0 {
		return s + "commands at the prompt changed this run, so its seed alone does not give it again"
	}
	return s + "the same seed, reckon, kernel and QEMU give it again"
}

// conclude completes the directory: what the run depends on, its verdict and figures, and the digests.
func (r labRun) conclude(dir *results.Dir, began time.Time, out lab.Outcome, touched []string) (s results.Summary, h host, err error) {
	record, err := newRecord(r.machine, r.options)
	if err != nil {
		return s, h, err
	}
	record.Touched = touched
	if err := writeJSON(dir.Path(results.LabName), record); err != nil {
		return s, h, err
	}
	if s, err = launch.Judge.Conclude(dir); err != nil {
		return s, h, err
	}
	if h, err = writeHost(dir, began, out); err != nil {
		return s, h, err
	}
	return s, h, dir.ReturnToOwner()
}

// runMachine runs the machine to its end.
func (r labRun) runMachine(ctx context.Context) (out lab.Outcome, touched []string, err error) {
	g, err := r.machine.Start(ctx, r.stop)
	if err != nil {
		return out, nil, err
	}
	defer g.Close()
	if r.inspect != nil {
		if touched, err = r.inspect(ctx, g); err != nil {
			return out, nil, err
		}
	}
	out, err = g.Wait()
	return out, touched, err
}

// newMachine configures the virtual machine for the plan.
func newMachine(ctx context.Context, p *plan.Plan, o Options) (m lab.Machine, err error) {
	if err := checkProgramsAvailable(p); err != nil {
		return m, err
	}
	kernel, err := lab.Find(ctx, o.Suite, os.Stderr)
	if err != nil {
		return m, err
	}
	self, err := os.ReadFile("/proc/self/exe")
	if err != nil {
		return m, fmt.Errorf("read reckon's own binary: %w", err)
	}
	const instead = "make build, or CGO_ENABLED=0 go install ./cmd/reckon"
	if err := checkStaticallyLinked("this reckon", self, instead); err != nil {
		return m, err
	}
	if p.HasUserData() {
		return m, errors.New("--from-snapshot: the lab's machine cannot read your file; use --database-size")
	}
	if err := launch.CheckLinks(p); err != nil {
		return m, err
	}
	if err := launch.Prepare(p); err != nil {
		return m, err
	}
	m = lab.Machine{
		Kernel: kernel, Program: self, Memory: o.Memory, Seed: p.Options.Seed,
		Args:   guestArgs(p, o.KeepData),
		Env:    []string{"RECKON_MACHINE=" + resources.LabName, resources.LabEnvironment},
		Stdout: io.Discard, Stderr: os.Stderr, Answers: os.Stdout,
		States: kernel.States,
	}
	err = addSystemPrograms(&m, p.Prepared)
	return m, err
}

// checkProgramsAvailable returns an error for a plan that needs programs which the machine does not have.
func checkProgramsAvailable(p *plan.Plan) error {
	const has = "the lab's machine has no programs but reckon, busybox and your own etcd"
	switch {
	case p.Args.System == "program":
		return errors.New("system program: " + has)
	case p.Options.ClientCmd != "":
		return errors.New("--client-cmd: " + has)
	}
	return nil
}

// addSystemPrograms adds the system's program to the machine's files, and the program that a fault switches nodes to.
// It skips those that are reckon's own binary.
func addSystemPrograms(m *lab.Machine, found *reckon.Prepared) error {
	if found == nil {
		return nil
	}
	if found.Root != "" {
		return errors.New("the lab has no room for a store's own file system: run it without --lab")
	}
	m.Files = map[string][]byte{}
	inGuest := *found // a copy, with the paths that the programs have in the machine
	if found.Next != nil {
		inGuest.Next = new(*found.Next)
	}
	for p, path := &inGuest, "/usr/bin/system"; p != nil; p, path = p.Next, "/usr/bin/next" {
		if p.Path == "" { // reckon's own
			continue
		}
		program, err := os.ReadFile(p.Path)
		if err != nil {
			return fmt.Errorf("bring the system into the machine: %w", err)
		}
		if err := checkStaticallyLinked(p.Path, program, "build it with CGO_ENABLED=0"); err != nil {
			return err
		}
		m.Files[path[1:]] = program
		p.Path = path
	}
	b, err := json.Marshal(inGuest)
	m.Env = append(m.Env, launch.PreparedVariable+"="+string(b))
	return err
}

// guestArgs returns the command line of reckon in the machine. It has only the flags that were given, because some flags
// refuse others even with their default values.
func guestArgs(p *plan.Plan, keepData bool) []string {
	args := append([]string{lab.GuestProgram, "run"}, simplify.Given(p.Args, p.Flags, p.Given).Arguments()...)
	if len(p.Origin.Warnings) > 0 { // the guest prints and records them with its own
		args = append(args, launch.OriginArgument(plan.Origin{Warnings: p.Origin.Warnings}))
	}
	if keepData {
		args = append(args, "--keep-data")
	}
	return append(args, "--record-only", "--result-location="+guestRunDir, fmt.Sprintf("--seed=%d", p.Options.Seed))
}

// checkStaticallyLinked returns an error for a script or a dynamically linked program, which the machine cannot run.
// instead is the advice that the error gives.
func checkStaticallyLinked(name string, program []byte, instead string) error {
	f, err := elf.NewFile(bytes.NewReader(program))
	if err != nil || slices.ContainsFunc(f.Progs, func(p *elf.Prog) bool { return p.Type == elf.PT_INTERP }) {
		return fmt.Errorf("the lab needs a statically linked program, and %s is not one: %s", name, instead)
	}
	return nil
}
