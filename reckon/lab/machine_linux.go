package lab

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"slices"
	"strings"
	"syscall"
	"time"

	"golang.org/x/sys/unix"

	"github.com/reckon-bench/reckon/reckon/machine/proc"
)

// A Machine is a virtual machine whose clock counts instructions. What runs in it depends on
// its fields and on nothing else.
type Machine struct {
	Kernel  Kernel
	Program []byte            // reckon's binary
	Files   map[string][]byte // other programs, by their paths in the machine, without the first slash
	Memory  int               // MiB
	Seed    uint64            // of all random numbers

	Args []string // of reckon in the machine, its name first; it starts in [guestOut]
	Env  []string // in addition to PATH, HOME and TMPDIR

	Stdout, Stderr io.Writer // get what the job writes, while it runs
	Answers        io.Writer // gets what commands print that are run in the stopped machine ([Guest.RunCommand])

	// States is a directory that keeps the states of booted machines, so that only the first run of a
	// program boots; "": none is kept.
	States string
}

// An Outcome is what a machine left.
type Outcome struct {
	GuestEnd
	Console []byte
	CPU     time.Duration // that the machine took of the host, with Boot
	Boot    time.Duration // of it, for booting; 0: the machine went on from a state that was kept
}

const qemu = "qemu-system-x86_64"

// Version returns the first line of QEMU's description of itself.
func Version() (string, error) {
	b, err := exec.Command(qemu, "--version").Output()
	if err != nil {
		return "", fmt.Errorf("ask QEMU for its version: %w", err)
	}
	line, _, _ := strings.Cut(string(b), "\n")
	return line, nil
}

// kernelArguments let no random number and no address come from the host, and leave out what takes long:
// measuring the CPU's timer (so another is used), tests of ciphers, accounts of memory.
const kernelArguments = "console=ttyS0 quiet panic=-1 nokaslr norandmaps mitigations=off no_timer_check tsc=reliable " +
	"noapictimer cryptomgr.notests cgroup_disable=memory retain_initrd " +
	"transparent_hugepage=never init_on_alloc=0 clearcpuid=rep_good " + // to clear as little memory as possible, and fast
	"random.trust_cpu=off random.trust_bootloader=on rdinit=" + GuestRole

// Arguments returns QEMU's arguments, without those that name the host's files.
func (m Machine) Arguments() []string {
	return []string{
		"-nodefaults", "-no-user-config", "-display", "none", "-no-reboot", "-net", "none",
		"-machine", "pc", "-smp", "1", "-m", fmt.Sprint(m.Memory),
		// cx16=off: TCG of QEMU 7.2 spoils EFLAGS after cmpxchg16b, and kernels from 6.12 on die of it. erms, fsrm:
		// an emulated CPU copies a byte at a time where it says that it is fast at that.
		"-cpu", "max,la57=off,cx16=off,rdrand=off,rdseed=off,erms=off,fsrm=off",
		"-accel", "tcg,thread=single,tb-size=256", "-icount", "shift=0,sleep=off", "-rtc", "base=2026-01-01,clock=vm", "-seed", "1",
		"-append", kernelArguments,
		"-device", "ivshmem-plain,memdev=region,master=on", "-device", "ib700", "-action", "watchdog=pause",
	}
}

// A Guest is a machine that runs.
type Guest struct {
	machine Machine
	region  GuestRegion
	console *os.File
	monitor *monitor
	files   []*os.File

	read   int  // bytes of text that were passed on
	asking bool // so what the job writes is undone, and written again

	booted   booted
	readThen int      // read, in the state to which the guest returns
	touches  []string // commands whose effects stay

	ended chan struct{}
	err   error // how QEMU ended
	cmd   *exec.Cmd
	said  bytes.Buffer // by QEMU
}

// Start starts the machine. It ends at the latest with ctx, or with this process. At the time, by its own
// clock, it stops; the zero time is never.
//
// Every run goes on from the state of a machine that has booted and waits for a job, whether that was kept
// or is made now: so the first run with a state is as all others.
func (m Machine) Start(ctx context.Context, stop time.Time) (g *Guest, err error) {
	b, err := m.boot(ctx)
	if err != nil {
		return nil, err
	}
	defer b.state.Close()
	own, err := m.launch(ctx, []*os.File{b.state}, "-S")
	if err != nil {
		return nil, err
	}
	defer func() {
		if err != nil {
			own.Close() // g is nil then
		}
	}()
	g = own
	g.booted = b
	if err := g.monitor.resume(stateFile); err != nil {
		return nil, fmt.Errorf("start the machine from its state: %w", err)
	}
	if err := g.region.PutJob(guestJob{Args: m.Args, Env: m.Env, Seed: m.Seed}); err != nil {
		return nil, err
	}
	g.region.StopAt(stop)
	return g, g.monitor.do("cont", nil, nil)
}

// launch starts QEMU with more arguments, and with files, whose numbers are 6 and above there.
func (m Machine) launch(ctx context.Context, files []*os.File, more ...string) (g *Guest, err error) {
	own := &Guest{machine: m, ended: make(chan struct{})}
	g = own
	defer func() {
		if err != nil {
			own.Close() // g is nil then
		}
	}()
	shared, err := g.share()
	if err != nil {
		return nil, err
	}
	if g.console, err = memory("console"); err != nil {
		return nil, err
	}
	g.files = append(g.files, g.console)
	sockets, err := unix.Socketpair(unix.AF_UNIX, unix.SOCK_STREAM|unix.SOCK_CLOEXEC, 0)
	if err != nil {
		return nil, fmt.Errorf("reach the machine: %w", err)
	}
	ours := os.NewFile(uintptr(sockets[0]), "monitor")
	theirs := os.NewFile(uintptr(sockets[1]), "monitor")
	g.files = append(g.files, ours)
	g.cmd = exec.CommandContext(ctx, qemu, slices.Concat(m.Arguments(), []string{
		"-kernel", m.Kernel.Image, "-serial", "file:/proc/self/fd/4",
		"-object", fmt.Sprintf("memory-backend-file,id=region,size=%d,mem-path=/proc/self/fd/3,share=on", guestSize),
		"-chardev", "socket,id=monitor,fd=5", "-mon", "chardev=monitor,mode=control",
	}, more)...)
	g.cmd.ExtraFiles = append([]*os.File{shared, g.console, theirs}, files...)
	g.cmd.Stdout = &g.said
	g.cmd.Stderr = &g.said
	g.cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true, Pdeathsig: syscall.SIGKILL}
	started := make(chan struct{})
	go func() {
		defer close(g.ended)
		defer pinToOneCPU()()
		g.err = proc.Run(g.cmd, func(ended <-chan struct{}) { close(started); <-ended })
	}()
	select {
	case <-started:
	case <-g.ended:
	}
	theirs.Close() // so that the monitor ends with QEMU
	g.monitor = attach(ours)
	err = g.monitor.do("qmp_capabilities", nil, nil)
	if errors.Is(err, errMachineEnded) {
		<-g.ended
		err = fmt.Errorf("start the machine: %s", cmp.Or(lastLine(g.said.String()), fmt.Sprint(g.err)))
	}
	if err != nil {
		return nil, err
	}
	mainFirst(g.cmd.Process.Pid)
	return g, nil
}

// share makes the region.
func (g *Guest) share() (*os.File, error) {
	f, err := memory("region")
	if err != nil {
		return nil, err
	}
	g.files = append(g.files, f)
	if err := f.Truncate(guestSize); err != nil {
		return nil, fmt.Errorf("share memory with the machine: %w", err)
	}
	if g.region, err = unix.Mmap(int(f.Fd()), 0, guestSize, unix.PROT_READ|unix.PROT_WRITE, unix.MAP_SHARED); err != nil {
		return nil, fmt.Errorf("share memory with the machine: %w", err)
	}
	return f, nil
}

// memory returns a file that exists in memory only, and ends with the processes that have it open.
func memory(name string) (*os.File, error) {
	fd, err := unix.MemfdCreate(name, unix.MFD_CLOEXEC)
	if err != nil {
		return nil, fmt.Errorf("make a file in memory: %w", err)
	}
	return os.NewFile(uintptr(fd), name), nil
}

// Close ends the machine, if it has not ended, and frees its memory.
func (g *Guest) Close() {
	if g.cmd != nil && g.cmd.Process != nil {
		_ = g.cmd.Process.Kill() // it may have ended
		<-g.ended
	}
	for _, f := range g.files {
		f.Close()
	}
	if g.region != nil {
		_ = unix.Munmap(g.region)
	}
}

// Wait waits for the machine's end, while it passes on what the job writes.
func (g *Guest) Wait() (o Outcome, err error) {
	for running := true; running; {
		select {
		case <-g.ended:
			running = false
		case <-time.After(50 * time.Millisecond):
		}
		g.pass()
	}
	o.Boot = g.booted.cpu
	o.CPU = o.Boot + g.cpuTime()
	o.Console = append(g.booted.console, contents(g.console)...)
	end, ended := g.region.End()
	if !ended {
		return o, fmt.Errorf("the machine died (%v): %s", g.err, lastLine(string(o.Console)+"\n"+g.said.String()))
	}
	o.GuestEnd = end
	return o, nil
}

// cpuTime returns the CPU time that QEMU took, which has ended.
func (g *Guest) cpuTime() time.Duration {
	return g.cmd.ProcessState.UserTime() + g.cmd.ProcessState.SystemTime()
}

// pass passes on what the job has written since the last time.
func (g *Guest) pass() {
	to := map[uint32]io.Writer{guestAnswers: g.machine.Answers, guestComplaints: g.machine.Stderr}
	if !g.asking {
		to[guestStdout], to[guestStderr] = g.machine.Stdout, g.machine.Stderr
	}
	g.read = g.region.Text(g.read, func(stream uint32, b []byte) {
		if w := to[stream]; w != nil {
			_, _ = w.Write(b) // a run goes on if nobody reads
		}
	})
}

func contents(f *os.File) []byte {
	info, err := f.Stat()
	if err != nil {
		return nil
	}
	b := make([]byte, info.Size())
	n, err := f.ReadAt(b, 0)
	if err != nil && !errors.Is(err, io.EOF) {
		return nil
	}
	return b[:n]
}

func lastLine(s string) string {
	lines := strings.Split(strings.TrimSpace(s), "\n")
	return strings.TrimSpace(lines[len(lines)-1])
}
