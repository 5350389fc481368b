// Package cgroup limits what a process gets of the machine, by control groups of version 1 or 2,
// whichever the machine has for each controller.
//
// The kernel keeps a group when its processes have ended. So each has reckon's mark in its name and is
// locked by the process that made it: Sweep removes those that nobody has locked any more.
package cgroup

import (
	"errors"
	"fmt"
	"io/fs"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/moby/sys/mountinfo"
	"github.com/prometheus/procfs"
	"golang.org/x/sys/unix"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/lib/human"
	"github.com/reckon-bench/reckon/reckon/machine/files"
)

// mark begins the names of groups that reckon makes.
const mark = "reckon-"

// A hierarchy is where the groups of some controllers are.
type hierarchy struct {
	controllers []string // none: version 2
	at          string   // where it is mounted
}

// hierarchies returns those that are mounted.
func hierarchies() (all []hierarchy, err error) {
	mounts, err := mountinfo.GetMounts(nil)
	if err != nil {
		return nil, err
	}
	for _, m := range mounts {
		switch m.FSType {
		case "cgroup":
			all = append(all, hierarchy{strings.Split(m.VFSOptions, ","), m.Mountpoint})
		case "cgroup2":
			all = append(all, hierarchy{nil, m.Mountpoint})
		}
	}
	return all, nil
}

// of returns the hierarchy that has the controller, "cpu", "memory" or "blkio", which is "io" in version 2.
func of(controller string, all []hierarchy) (hierarchy, error) {
	for _, h := range all {
		if slices.Contains(h.controllers, controller) {
			return h, nil
		}
	}
	if controller == "blkio" {
		controller = "io"
	}
	for _, h := range all {
		has, err := os.ReadFile(filepath.Join(h.at, "cgroup.controllers"))
		if h.controllers == nil && err == nil && slices.Contains(strings.Fields(string(has)), controller) {
			return h, enable(h, controller)
		}
	}
	return hierarchy{}, fmt.Errorf("no control groups with the controller %s are mounted", controller)
}

// enable has the groups below the root have the controller.
func enable(h hierarchy, controller string) error {
	control := filepath.Join(h.at, "cgroup.subtree_control")
	has, err := os.ReadFile(control)
	if err != nil || slices.Contains(strings.Fields(string(has)), controller) {
		return err
	}
	if err := os.WriteFile(control, []byte("+"+controller), 0); err != nil {
		return fmt.Errorf("enable the controller %s: %w (a container's own processes are in the way: start it with --cgroupns host)", controller, err)
	}
	return nil
}

// A Group is what limits one process.
type Group struct {
	limits reckon.Limits
	device string // "7:0"
	name   string
	parts  []part
	pid    int
	begun  usage
}

// A part is the group in one hierarchy.
type part struct {
	hierarchy
	dir  string
	back string   // the group in which this process is
	lock *os.File // of the directory
	set  []setting
}

// A setting is a file of a group, with the text that sets its limit and the text that lifts it.
type setting struct{ file, limited, lifted string }

// period is in microseconds what the CPU time is counted over.
const period = 100_000

// New makes a group without a process. device is the disk that its I/O is limited to, as stat(2) numbers it.
//
// A process that is to have less memory, or less of its disk, must begin in its group (see [Enter]): the
// kernel charges memory, and the pages of a file that is open, to the group that had them first.
func New(l reckon.Limits, device uint64) (*Group, error) {
	g := &Group{limits: l, name: mark + strconv.FormatUint(rand.Uint64(), 36)}
	g.device = fmt.Sprintf("%d:%d", unix.Major(device), unix.Minor(device))
	if err := g.limit(l); err != nil {
		return nil, errors.Join(err, g.Remove())
	}
	return g, nil
}

// Limit limits the CPU time that the running process gets, with all its threads, until the group is
// removed.
func Limit(pid int, l reckon.Limits, device uint64) (*Group, error) {
	g, err := New(l, device)
	if err != nil {
		return nil, err
	}
	for _, path := range g.Files() {
		if err := os.WriteFile(path, []byte(strconv.Itoa(pid)), 0); err != nil {
			return nil, errors.Join(err, g.Remove())
		}
	}
	if err := g.Has(pid); err != nil {
		return nil, errors.Join(err, g.Remove())
	}
	return g, nil
}

// Files returns the files through which a process enters the group.
func (g *Group) Files() (paths []string) {
	for _, p := range g.parts {
		paths = append(paths, filepath.Join(p.dir, "cgroup.procs"))
	}
	return paths
}

// These files forbid swap, in which a process would outlive its memory limit. They exist only where the kernel accounts
// for swap. That of version 1 limits the sum of memory and swap.
const swapV1, swapV2 = "memory.memsw.limit_in_bytes", "memory.swap.max"

func (g *Group) limit(l reckon.Limits) error {
	all, err := hierarchies()
	if err != nil {
		return err
	}
	quota := strconv.Itoa(int(l.CPU * period))
	perPeriod := strconv.Itoa(period)
	memory := strconv.FormatUint(l.Memory, 10)
	rate := strconv.FormatUint(l.IO, 10)
	for _, c := range []struct {
		controller string
		wanted     bool
		v1, v2     []setting
	}{
		{
			"cpu", l.CPU > 0,
			[]setting{{"cpu.cfs_period_us", perPeriod, perPeriod}, {"cpu.cfs_quota_us", quota, "-1"}},
			[]setting{{"cpu.max", quota + " " + perPeriod, "max"}},
		},
		{
			"memory", l.Memory > 0,
			[]setting{{"memory.limit_in_bytes", memory, "-1"}, {swapV1, memory, "-1"}},
			[]setting{{"memory.max", memory, "max"}, {swapV2, "0", "max"}},
		},
		{
			"blkio", l.IO > 0,
			[]setting{
				{"blkio.throttle.read_bps_device", g.device + " " + rate, g.device + " 0"},
				{"blkio.throttle.write_bps_device", g.device + " " + rate, g.device + " 0"},
			},
			[]setting{{"io.max", g.device + " rbps=" + rate + " wbps=" + rate, g.device + " rbps=max wbps=max"}},
		},
	} {
		if !c.wanted {
			continue
		}
		h, err := of(c.controller, all)
		if err != nil {
			return err
		}
		settings := c.v1
		if h.controllers == nil {
			settings = c.v2
		}
		if err := g.set(h, settings); err != nil {
			return fmt.Errorf("limit %s: %w", c.controller, err)
		}
	}
	return nil
}

// set makes the group in the hierarchy, or takes the one that is there already, and sets its limits.
func (g *Group) set(h hierarchy, settings []setting) error {
	dir := filepath.Join(h.at, g.name)
	i := slices.IndexFunc(g.parts, func(p part) bool { return p.dir == dir })
	if i < 0 {
		own, err := groupOf(os.Getpid(), h)
		if err != nil {
			return err
		}
		lock, err := made(dir)
		if err != nil {
			return err
		}
		i = len(g.parts)
		g.parts = append(g.parts, part{h, dir, filepath.Join(h.at, own), lock, nil})
	}
	for _, s := range settings {
		path := filepath.Join(dir, s.file)
		if _, err := os.Stat(path); err != nil && (s.file == swapV1 || s.file == swapV2) {
			continue
		}
		if err := os.WriteFile(path, []byte(s.limited), 0); err != nil {
			return err
		}
		g.parts[i].set = append(g.parts[i].set, s)
	}
	return nil
}

// lift ends the part's limits. A removed group would keep them for the writes that it has queued or left in the cache.
func (p part) lift() (err error) {
	for _, s := range slices.Backward(p.set) { // the limit of memory may not exceed that of swapV1
		// A device that is gone has taken its limits along.
		if e := os.WriteFile(filepath.Join(p.dir, s.file), []byte(s.lifted), 0); !errors.Is(e, unix.ENODEV) {
			err = errors.Join(err, e)
		}
	}
	return err
}

// made makes the directory and locks it. Between the two, someone who sweeps may take it for a leftover.
func made(dir string) (*os.File, error) {
	for {
		if err := os.Mkdir(dir, 0o755); err != nil && !errors.Is(err, fs.ErrExist) {
			return nil, err
		}
		f, err := os.Open(dir)
		if errors.Is(err, fs.ErrNotExist) {
			continue
		} else if err != nil {
			return nil, err
		}
		if err := unix.Flock(int(f.Fd()), unix.LOCK_EX); err != nil {
			return nil, errors.Join(err, f.Close())
		}
		if _, err := os.Stat(dir); err == nil {
			return f, nil
		}
		f.Close()
	}
}

// groupOf returns the path of the process's group in the hierarchy.
func groupOf(pid int, h hierarchy) (string, error) {
	process, err := procfs.NewProc(pid)
	if err != nil {
		return "", err
	}
	groups, err := process.Cgroups()
	if err != nil {
		return "", err
	}
	for _, g := range groups {
		isVersion2 := len(g.Controllers) == 0
		if isVersion2 && h.controllers == nil {
			return g.Path, nil
		}
		if !isVersion2 && slices.Contains(h.controllers, g.Controllers[0]) {
			return g.Path, nil
		}
	}
	return "", errors.New("the process is in no control group")
}

// removeTime bounds how long a process that has ended may still be in its group.
const removeTime = 5 * time.Second

// Remove lifts the group's limits, moves its processes to the group of this one, and removes it.
func (g *Group) Remove() error {
	var errs []error
	for _, p := range g.parts {
		has, err := os.ReadFile(filepath.Join(p.dir, "cgroup.procs"))
		errs = append(errs, err, p.lift())
		for pid := range strings.FieldsSeq(string(has)) {
			err := os.WriteFile(filepath.Join(p.back, "cgroup.procs"), []byte(pid), 0)
			if err != nil && !errors.Is(err, unix.ESRCH) { // it has ended
				errs = append(errs, err)
			}
		}
		errs = append(errs, remove(p.dir), p.lock.Close())
	}
	g.parts = nil
	return errors.Join(errs...)
}

func remove(dir string) error {
	for deadline := time.Now().Add(removeTime); ; time.Sleep(time.Millisecond) {
		err := unix.Rmdir(dir)
		if err == nil || errors.Is(err, unix.ENOENT) {
			return nil
		}
		if !errors.Is(err, unix.EBUSY) || time.Now().After(deadline) {
			return fmt.Errorf("remove the control group %s: %w", dir, err)
		}
	}
}

// Sweep removes the groups whose maker has died. One that cannot be removed is left to the next start.
func Sweep() {
	all, _ := hierarchies() // without them there is nothing to sweep
	for _, h := range all {
		for _, dir := range files.Glob(h.at, mark+"*") {
			f, err := os.Open(dir)
			if err != nil {
				continue
			}
			if unix.Flock(int(f.Fd()), unix.LOCK_EX|unix.LOCK_NB) == nil {
				_ = unix.Rmdir(dir)
			}
			f.Close()
		}
	}
}

// Available returns nil where this process can limit another, and otherwise what is missing. It tries.
func Available() error {
	g, err := Limit(os.Getpid(), reckon.Limits{CPU: 64}, 0)
	switch {
	case errors.Is(err, fs.ErrPermission) || errors.Is(err, unix.EROFS):
		return fmt.Errorf("limiting a process with cgroups needs root; a container needs --privileged --cgroupns host, "+
			"or the settings in %s (%w)", human.ManualPage("start/install"), err)
	case errors.Is(err, unix.EOPNOTSUPP): // a group with processes cannot have subgroups with processes
		return fmt.Errorf("a container's own processes are in the way: start it with --cgroupns host (%w)", err)
	case err != nil:
		return err
	}
	return g.Remove()
}
