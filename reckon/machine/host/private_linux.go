package host

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"os/exec"
	"os/signal"
	"runtime"
	"slices"
	"strconv"
	"strings"
	"sync"
	"syscall"

	"github.com/vishvananda/netlink"
	"golang.org/x/sys/unix"

	"github.com/reckon-bench/reckon/reckon/lib/human"
	"github.com/reckon-bench/reckon/reckon/machine/proc"
)

// ErrNotPermitted is returned where the machine does not let this process make namespaces. Errors
// that wrap it say what is missing and what to do.
var ErrNotPermitted = errors.New("not permitted")

// lifelineEnv names the variable with the descriptor of the lifeline: a socket whose other end the
// parent holds open, so that end of file means that the parent has ended. What the process writes
// to it means that it has settled, and handles signals.
const lifelineEnv = "RECKON_LIFELINE"

// isolate prepares the command to start as the first process of a private tree: in PID, IPC, UTS, mount and
// network namespaces of its own, and, where this process is not privileged, in a user namespace in
// which the present user is root. The command gets a process group of its own, so Ctrl-C reaches
// only the caller. It dies with the thread that starts it, which RunIsolated keeps alive. The
// command must call Settle first.
//
// It returns both ends of the lifeline. ours must stay open for as long as the command should
// live, and theirs until the command has started.
func isolate(cmd *exec.Cmd) (ours, theirs *os.File, err error) {
	attr := cmd.SysProcAttr
	if attr == nil {
		attr = &syscall.SysProcAttr{}
		cmd.SysProcAttr = attr
	}
	attr.Cloneflags |= unix.CLONE_NEWPID | unix.CLONE_NEWNS | unix.CLONE_NEWNET | unix.CLONE_NEWIPC | unix.CLONE_NEWUTS
	attr.Setpgid = true
	attr.Pdeathsig = syscall.SIGKILL
	if !isPrivileged() {
		attr.Cloneflags |= unix.CLONE_NEWUSER
		attr.UidMappings = []syscall.SysProcIDMap{{ContainerID: 0, HostID: os.Geteuid(), Size: 1}}
		attr.GidMappings = []syscall.SysProcIDMap{{ContainerID: 0, HostID: os.Getegid(), Size: 1}}
		attr.GidMappingsEnableSetgroups = false
	}
	return addLifeline(cmd)
}

// addLifeline gives the command one end of a socket, theirs, as a second line of defence besides the
// parent-death signal.
func addLifeline(cmd *exec.Cmd) (ours, theirs *os.File, err error) {
	if ours, theirs, err = socketPair("lifeline"); err != nil {
		return nil, nil, err
	}
	cmd.ExtraFiles = append(cmd.ExtraFiles, theirs)
	if cmd.Env == nil {
		cmd.Env = os.Environ()
	}
	cmd.Env = append(cmd.Env, lifelineEnv+"="+strconv.Itoa(2+len(cmd.ExtraFiles)))
	return ours, theirs, nil
}

func socketPair(name string) (ours, theirs *os.File, err error) {
	ends, err := unix.Socketpair(unix.AF_UNIX, unix.SOCK_STREAM|unix.SOCK_CLOEXEC|unix.SOCK_NONBLOCK, 0)
	if err != nil {
		return nil, nil, fmt.Errorf("make the %s: %w", name, err)
	}
	return os.NewFile(uintptr(ends[0]), name), os.NewFile(uintptr(ends[1]), name), nil
}

// RunIsolated isolates the command, runs it to its end, and forwards proc.Interrupts to it. Early signals are held
// until the command has called Settle, because the kernel drops signals that the first process of a namespace does not
// handle yet. The error is the command's own *exec.ExitError, or wraps ErrNotPermitted.
func RunIsolated(cmd *exec.Cmd) error { return Isolation{}.Run(cmd) }

// Isolation has the options of RunIsolated.
type Isolation struct {
	// OtherUsers gives the tree of an ordinary user that user's subordinate IDs, where the machine allows it. See
	// HasOtherUsers.
	OtherUsers bool
	// Interrupts is the channel of a caller that already catches proc.Interrupts. Those that wait in it are forwarded
	// too. If it is nil, Run catches them itself.
	Interrupts <-chan os.Signal
}

// Run is RunIsolated with the options.
func (i Isolation) Run(cmd *exec.Cmd) error {
	subordinateIDs := i.OtherUsers && !isPrivileged()
	lifeline, theirs, err := isolate(cmd)
	if err != nil {
		return err
	}
	defer lifeline.Close()
	if attr := cmd.SysProcAttr; subordinateIDs { // it is not root yet when it starts, and would lose its capabilities
		attr.UidMappings = nil
		attr.GidMappings = nil
		attr.AmbientCaps = allCapabilities()
	}
	// The command dies with the thread that forked it.
	runtime.LockOSThread()
	defer runtime.UnlockOSThread()
	if i.Interrupts == nil {
		signals := make(chan os.Signal, 8)
		signal.Notify(signals, proc.Interrupts()...)
		defer signal.Stop(signals)
		i.Interrupts = signals
	}
	err = cmd.Start()
	_ = theirs.Close() // the command has its own
	if err == nil && subordinateIDs {
		if err = mapSubordinateIDs(cmd.Process.Pid); err != nil {
			_ = cmd.Process.Kill()
			_ = cmd.Wait() // it has done nothing yet
		}
	}
	if err != nil {
		return explain(fmt.Errorf("start %s in namespaces of its own: %w", cmd.Args[0], err))
	}
	ended := make(chan struct{})
	settled := make(chan struct{})
	go func() {
		if n, _ := lifeline.Read(make([]byte, 1)); n > 0 {
			close(settled)
		}
	}()
	var forwarding sync.WaitGroup
	defer forwarding.Wait() // later interrupts are the caller's
	forwarding.Go(func() {
		select {
		case <-settled:
		case <-ended: // it never settled
			return
		}
		for {
			select {
			case s := <-i.Interrupts:
				cmd.Process.Signal(s) // it may have ended meanwhile
			case <-ended:
				return
			}
		}
	})
	stopped := make(chan bool, 1)
	go func() { stopped <- killIfStopped(cmd.Process.Pid, ended, func() { _ = cmd.Process.Kill() }) }()
	err = cmd.Wait()
	close(ended)
	if <-stopped {
		return fmt.Errorf("%w: %w", errStopped, err)
	}
	return err
}

// Isolated reports whether RunIsolated started this process and Settle has not been called yet.
func Isolated() bool { return os.Getenv(lifelineEnv) != "" }

// Settle completes the setup of an isolated process from inside: mounts become private, /proc shows
// the tree's own processes, loopback is up, and the process ends when its parent does. Nothing
// outside the tree changes. From now on the parent passes signals on, so those that are to be
// handled must be already.
func Settle() error {
	if err := watchLifeline(); err != nil {
		return fmt.Errorf("settle: %w", err)
	}
	awaitIDMaps()
	unsetProxies()
	if err := unix.Mount("", "/", "", unix.MS_REC|unix.MS_PRIVATE, ""); err != nil {
		return explain(fmt.Errorf("settle: make mounts private: %w", err))
	}
	if err := unix.Mount("proc", "/proc", "proc", unix.MS_NOSUID|unix.MS_NODEV|unix.MS_NOEXEC, ""); err != nil {
		return explainProc(fmt.Errorf("settle: mount /proc: %w", err))
	}
	nl, err := netlink.NewHandle(unix.NETLINK_ROUTE)
	if err != nil {
		return fmt.Errorf("settle: open netlink: %w", err)
	}
	defer nl.Close()
	if err := loopbackUp(nl); err != nil {
		return fmt.Errorf("settle: %w", err)
	}
	return limitConnectionTables()
}

// proxyVariables name a web proxy, in lower or upper case.
var proxyVariables = []string{"http_proxy", "https_proxy", "all_proxy", "grpc_proxy"}

// unsetProxies keeps the tree's processes from sending their requests to a proxy. The tree has no route to one.
func unsetProxies() {
	for _, v := range os.Environ() {
		if name, _, _ := strings.Cut(v, "="); slices.Contains(proxyVariables, strings.ToLower(name)) {
			_ = os.Unsetenv(name) // it never fails on Linux
		}
	}
}

// limitConnectionTables gives hosts made from now on a small table of TCP connections each, instead
// of a share in the machine's. That one has a hundred thousand slots, and listing the connections
// of one host walks through all of them. Kernels before 6.1 lack the setting; there a listing costs
// a millisecond.
func limitConnectionTables() error {
	err := os.WriteFile("/proc/sys/net/ipv4/tcp_child_ehash_entries", []byte("1024"), 0)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return fmt.Errorf("settle: %w", err)
	}
	return nil
}

func watchLifeline() error {
	fd, err := strconv.Atoi(os.Getenv(lifelineEnv))
	if err != nil {
		return errors.New("this process was not isolated")
	}
	if err := os.Unsetenv(lifelineEnv); err != nil {
		return err
	}
	unix.CloseOnExec(fd)
	lifeline := os.NewFile(uintptr(fd), "lifeline")
	go func() {
		_, _ = lifeline.Write([]byte{0}) // the parent may have ended
		io.Copy(io.Discard, lifeline)
		os.Exit(137) // as after SIGKILL; the kernel ends the rest with the first process
	}()
	return nil
}

// isPrivileged reports whether this process may make namespaces without a user namespace around them.
func isPrivileged() bool {
	const need = 1<<unix.CAP_SYS_ADMIN | 1<<unix.CAP_NET_ADMIN | 1<<unix.CAP_NET_RAW
	var data [2]unix.CapUserData
	header := unix.CapUserHeader{Version: unix.LINUX_CAPABILITY_VERSION_3}
	if err := unix.Capget(&header, &data[0]); err != nil {
		return os.Geteuid() == 0
	}
	return data[0].Effective&need == need
}

// explain puts the remedy before the kernel's refusal to make namespaces.
func explain(err error) error {
	switch {
	case errors.Is(err, unix.ENOSPC) || errors.Is(err, unix.EUSERS):
		return notPermitted("run as root, or raise sysctl user.max_user_namespaces and user.max_net_namespaces",
			"this machine's limit on namespaces is used up or zero", err)
	case !errors.Is(err, unix.EPERM) && !errors.Is(err, unix.EACCES):
		return err
	case os.Geteuid() == 0 && !isPrivileged():
		return notPermitted("start the container with --privileged, or as "+human.ManualPage("start/install")+" describes",
			"root needs CAP_SYS_ADMIN, CAP_NET_ADMIN and CAP_NET_RAW", err)
	case errors.Is(err, unix.EACCES) && isContainerProfile(procFile("self/attr/current")):
		return notPermitted("start the container with --security-opt apparmor=unconfined",
			"its AppArmor profile forbids mounts", err)
	case sysctl("kernel/apparmor_restrict_unprivileged_userns") == "1":
		return notPermitted("run as root, or set sysctl kernel.apparmor_restrict_unprivileged_userns=0",
			"AppArmor denies user namespaces to ordinary programs", err)
	case sysctl("kernel/unprivileged_userns_clone") == "0":
		return notPermitted("run as root, or set sysctl kernel.unprivileged_userns_clone=1",
			"ordinary users may not create user namespaces", err)
	}
	return notPermitted("run as root, or start the container with --privileged",
		"the kernel or a seccomp profile forbids namespaces", err)
}

// isContainerProfile reports whether the label of a process names an enforced AppArmor profile. Ubuntu's profile for
// the user namespaces of ordinary programs does not count, because it has another remedy.
func isContainerProfile(label string) bool {
	return strings.HasSuffix(label, " (enforce)") && !strings.HasPrefix(label, "unprivileged_userns")
}

// explainProc does the same for mounting /proc, which the kernel refuses where parts of the present
// /proc are hidden.
func explainProc(err error) error {
	if errors.Is(err, unix.EPERM) || errors.Is(err, unix.EACCES) {
		return notPermitted("start the container with --privileged, or with --security-opt systempaths=unconfined",
			"parts of /proc are masked, so the kernel refuses to mount it again", err)
	}
	return err
}

func notPermitted(remedy, reason string, err error) error {
	return fmt.Errorf("%s: %s (%w: %v)", remedy, reason, ErrNotPermitted, err)
}

// sysctl returns the setting's value; "" if the kernel does not have it.
func sysctl(path string) string { return procFile("sys/" + path) }

func procFile(path string) string {
	b, err := os.ReadFile("/proc/" + path)
	if err != nil {
		return ""
	}
	return strings.TrimSpace(string(b))
}
