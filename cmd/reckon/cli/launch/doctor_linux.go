package launch

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"os/signal"
	"runtime"
	"slices"
	"strings"
	"syscall"

	"github.com/moby/sys/reexec"
	"github.com/vishvananda/netlink"
	"golang.org/x/sys/unix"

	"github.com/reckon-bench/reckon/cmd/reckon/cli"
	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/flags"
	"github.com/reckon-bench/reckon/reckon/lib/human"
	"github.com/reckon-bench/reckon/reckon/link"
	"github.com/reckon-bench/reckon/reckon/link/netem"
	"github.com/reckon-bench/reckon/reckon/link/userspace"
	"github.com/reckon-bench/reckon/reckon/machine/cgroup"
	"github.com/reckon-bench/reckon/reckon/machine/host"
	"github.com/reckon-bench/reckon/reckon/machine/proc"
	"github.com/reckon-bench/reckon/reckon/machine/resources"
	"github.com/reckon-bench/reckon/reckon/machine/volume"
)

// A Finding says whether the machine has one capability that reckon uses.
type Finding struct {
	What   string
	OK     bool
	Needed bool   // no real cluster runs without it
	Detail string // what was observed
	Cost   string // what does not work without it
	Mend   string // how to get it
}

// The names of the findings about netem's rates. They are left out where there is no netem.
const (
	PathRates = "netem link rates"
	HostRates = "netem host rates"
)

const noRealRuns = "no real cluster runs"

// MachineHas reports whether the capability of that name was found.
func MachineHas(found []Finding, what string) bool {
	return slices.ContainsFunc(found, func(f Finding) bool { return f.What == what && f.OK })
}

// ProbeCapabilities probes every capability that a run may need, in a private process tree like that of a run. Some probes take a
// second, so names can limit it to those findings and the ones that every run needs. The only error is
// [cli.ErrInterrupted], which comes without findings.
func ProbeCapabilities(only ...string) ([]Finding, error) {
	var out, complaint bytes.Buffer
	cmd := reexec.Command(append([]string{DoctorRole}, only...)...)
	cmd.Stdout = &out
	cmd.Stderr = &complaint
	err := unlessInterrupted(func() error { return host.RunIsolated(cmd) })
	if errors.Is(err, cli.ErrInterrupted) {
		return nil, err
	}
	first := Finding{
		What: "private process tree", OK: err == nil, Needed: true, Detail: "PID, mount and network namespaces",
		Cost: noRealRuns, Mend: "start the container with --privileged, or as " + human.ManualPage("start/install") + " describes",
	}
	if os.Geteuid() != 0 {
		first.Detail += " in a user namespace"
		first.Mend = "run as root, in a container with --privileged, or where user namespaces are open to ordinary users"
	}
	if err != nil {
		if ended, ok := errors.AsType[*exec.ExitError](err); ok {
			switch ended.ExitCode() {
			case interruptedStatus:
				return nil, cli.ErrInterrupted
			case NoRoleStatus:
				return nil, ErrNoRole
			}
			err = errors.New(strings.TrimSpace(complaint.String()))
		}
		first.Detail = err.Error()
		return []Finding{first}, nil
	}
	var rest []Finding
	if err := json.Unmarshal(out.Bytes(), &rest); err != nil {
		first.OK = false
		first.Detail = "the output of the probe cannot be read: " + err.Error()
	}
	return append([]Finding{first}, rest...), nil
}

// DoctorRole is the process name under which the binary runs the probes.
const DoctorRole = "reckon-probe"

// interruptedStatus is the exit status of a probe that was interrupted by a signal.
const interruptedStatus = 4

// NoRoleStatus is the exit status of a program that finds that it was started as the probe, and has not called Main.
const NoRoleStatus = 5

// ErrNoRole is what ProbeCapabilities returns for NoRoleStatus.
var ErrNoRole = errors.New("the program does not call reexec.Init")

// doctorMain is the process that [ProbeCapabilities] starts.
func doctorMain() {
	interrupts := make(chan os.Signal, 1)
	signal.Notify(interrupts, proc.Interrupts()...)
	go func() {
		<-interrupts
		os.Exit(interruptedStatus) // mounts and images end with the process tree
	}()
	if err := host.Settle(); err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
	var all []Finding
	for _, p := range probes {
		if only := os.Args[1:]; !p.Needed && len(only) > 0 && !slices.Contains(only, p.What) {
			continue
		}
		if (p.What == PathRates || p.What == HostRates) && !MachineHas(all, reckon.KernelLinks) {
			continue
		}
		err := p.try()
		if p.OK = err == nil; err != nil {
			p.Detail = err.Error()
		}
		all = append(all, p.Finding)
	}
	if len(os.Args) == 1 {
		all = append(all, inheritedFindings()...)
	}
	if err := json.NewEncoder(os.Stdout).Encode(all); err != nil {
		os.Exit(1)
	}
}

// ifbDevices follows advice to load the module ifb.
const ifbDevices = " (ifb can leave two devices on the host)"

// probes lists the capabilities to test. Each Detail is the text for success; an error replaces it.
var probes = []struct {
	Finding
	try func() error
}{
	{Finding{
		What: "hosts", Needed: true, Detail: "network namespaces joined by veth",
		Cost: noRealRuns, Mend: "a kernel with CONFIG_NET_NS and CONFIG_VETH; in a container, CAP_NET_ADMIN",
	}, tryHost},
	{Finding{
		What: "packet sockets", Needed: true, Detail: "with PACKET_VNET_HDR: packets pass in large frames",
		Cost: "no links in user space", Mend: "a kernel with CONFIG_PACKET; in a container, CAP_NET_RAW",
	}, tryPacketSocket},
	{Finding{
		What: reckon.KernelLinks, Detail: "the kernel emulates links itself",
		Cost: "links add some tens of microseconds",
		Mend: "sudo modprobe -a sch_netem sch_htb cls_u32 (Red Hat has netem in kernel-modules-extra)",
	}, netem.Available},
	{Finding{
		What: PathRates, Detail: "netem can limit the rate of a link",
		Cost: "--links auto does not take netem",
		Mend: "sudo modprobe -a ifb sch_ingress act_mirred" + ifbDevices,
	}, netem.CanLimitPaths},
	{Finding{
		What: HostRates, Detail: "netem can limit the rate of a host",
		Cost: "--links auto does not take netem for --host-rate", Mend: "sudo modprobe -a ifb act_police" + ifbDevices,
	}, netem.CanLimitHosts},
	{Finding{
		What: reckon.DirectLinks, Detail: "the kernel carries packets between hosts whose link has no delay or loss",
		Cost: "links without delay take CPU time", Mend: "sudo modprobe -a sch_ingress cls_u32 act_mirred",
	}, userspace.DirectAvailable},
	{Finding{
		What: reckon.ConnectionResets, Detail: "connections over a cut link can be reset at both ends",
		Cost: "no reset or --cut reset, power-cut closes connections, and a drill cannot pass",
		Mend: "Linux 5.6 and CAP_SYS_PTRACE, or CONFIG_INET_DIAG_DESTROY",
	}, host.CanReset},
	{Finding{
		What: reckon.Refusals, Detail: "a host can refuse new connections while it keeps those that it has",
		Cost: "no refuse or drop-connections, power-cut closes connections, and a drill cannot pass",
		Mend: "a kernel with CONFIG_NF_TABLES and CONFIG_NFT_REJECT",
	}, host.CanRefuse},
	{Finding{
		What: reckon.FunctionProbes, Detail: "a fault can be injected as the store enters a function",
		Cost: "no --fault-when 'uprobe ...'", Mend: "root, and CONFIG_UPROBE_EVENTS",
	}, proc.CanUprobe},
	{Finding{
		What: reckon.ControlGroups, Detail: "a node's CPU and memory can be limited",
		Cost: "no fault starve", Mend: "root; in a container, --privileged --cgroupns host",
	}, cgroup.Available},
	{Finding{
		What: reckon.OwnDisks, Detail: "a member can have a file system of its own, whose power can be cut",
		Cost: "no disk faults", Mend: "root, loop devices and ext4; in a container, --privileged",
	}, func() error {
		// Images of disks are made in memory that ends with this process tree, however that ends.
		_ = unix.Mount("reckon-probe", os.TempDir(), "tmpfs", 0, "") // else they are made on the disk
		return volume.Available()
	}},
	{Finding{
		What: reckon.BlockDisks, Detail: "a member can have a disk that is slow, fails and lies: a program serves it",
		Cost: "no faults that need --disk block", Mend: "the same as for disks, and sudo modprobe fuse",
	}, volume.BlockAvailable},
	{Finding{
		What: "real-time priority", Detail: "SCHED_FIFO: links keep time on a busy machine",
		Cost: "packets are later on a busy machine", Mend: "root, or ulimit -r 1",
	}, tryPriority},
	{Finding{
		What: "pressure figures", Detail: "/proc/pressure: the report shows what waited for CPU, disk and memory",
		Cost: "the report shows less of the noise", Mend: "CONFIG_PSI, and psi=1 at boot",
	}, func() error { _, err := os.ReadFile("/proc/pressure/cpu"); return err }},
}

// inheritedFindings returns the findings about the machine's settings that change results.
func inheritedFindings() []Finding {
	cpu := Finding{What: "unlimited CPU time", OK: true, Detail: "no control group sets a CPU quota"}
	if quota := resources.CPUQuota(); quota != nil {
		cpu.OK = false
		cpu.Detail = fmt.Sprintf("a CPU quota of %.3g cores", quota.Cores)
		cpu.Cost = cpu.Detail + " stalls a run that needs more"
		cpu.Mend = "raise docker run --cpus, or the pod's CPU limit"
	}
	_, send := resources.TCPBuffers()
	buffers := "a connection's send buffer holds " + flags.Size(uint64(send))
	return []Finding{cpu, {
		What: "CUBIC", OK: !link.MissingCongestion(link.DefaultCongestion), Detail: "the default of --congestion-control",
		Cost: "runs use the machine's congestion control", Mend: "sudo modprobe tcp_cubic",
	}, {
		What: "large TCP buffers", OK: send == resources.MaxBuffer, Detail: buffers,
		Cost: "without netem, " + buffers + ", which slows large values",
		Mend: "root, or sudo sysctl net.core.rmem_max=33554432",
	}}
}

func tryHost() error {
	a, err := host.New("probe")
	if err != nil {
		return err
	}
	defer a.Close()
	return a.Do(func() error {
		return netlink.LinkAdd(&netlink.Veth{Name: "probe0", PeerName: "probe1"})
	})
}

func tryPacketSocket() error {
	fd, err := unix.Socket(unix.AF_PACKET, unix.SOCK_RAW|unix.SOCK_CLOEXEC, 0)
	if err != nil {
		return err
	}
	defer unix.Close(fd)
	return unix.SetsockoptInt(fd, unix.SOL_PACKET, unix.PACKET_VNET_HDR, 1)
}

func tryPriority() error {
	done := make(chan error)
	go func() {
		runtime.LockOSThread() // and never unlocked: the thread ends with its priority
		attr := &unix.SchedAttr{Size: unix.SizeofSchedAttr, Policy: unix.SCHED_FIFO, Priority: 1}
		done <- unix.SchedSetAttr(0, attr, 0)
	}()
	if err := <-done; !errors.Is(err, syscall.EPERM) {
		return err
	}
	return errors.New("not permitted")
}
