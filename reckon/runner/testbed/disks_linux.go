package testbed

import (
	"errors"
	"fmt"
	"path/filepath"
	"slices"

	"golang.org/x/sys/unix"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/lib/seed"
	"github.com/reckon-bench/reckon/reckon/machine/cgroup"
	"github.com/reckon-bench/reckon/reckon/machine/resources"
	"github.com/reckon-bench/reckon/reckon/machine/volume"
	"github.com/reckon-bench/reckon/reckon/runner/cluster"
	"github.com/reckon-bench/reckon/reckon/worker"
)

// Disk creates the disk that the plan gives the member, in directories from scratch. It returns the member's data
// directory.
func (t *Testbed) Disk(member string, scratch func(name string) (dir string, err error)) (dir string, err error) {
	if scratch, err = t.nodeScratch(member, scratch); err != nil {
		return "", err
	}
	return t.createDisk(member, member, t.Plan.Disk(), scratch)
}

// ClientDisks creates the disks of those workers of the workload whose disks a fault targets.
func (t *Testbed) ClientDisks(workload string, scratch func(name string) (dir string, err error)) error {
	for _, c := range t.Plan.Setting.Clients {
		if kind := t.Plan.ClientDisk(c); kind != reckon.DiskDir {
			if _, err := t.createDisk(c, worker.ScratchName(workload, c), kind, scratch); err != nil {
				return err
			}
		}
	}
	return nil
}

// CloseClientDisks unmounts the workers' disks. The workers must have stopped.
func (t *Testbed) CloseClientDisks() {
	for _, c := range t.Plan.Setting.Clients {
		_ = t.Disks[c].Close() // the end of the process tree ends it in any case
	}
}

// createDisk creates the host's disk, mounts it on the scratch directory named at, and returns the directory for data.
func (t *Testbed) createDisk(
	host, at string, kind reckon.DiskKind, scratch func(name string) (dir string, err error),
) (dir string, err error) {
	mountPoint, err := scratch(at)
	if err != nil || kind == reckon.DiskDir {
		return mountPoint, err
	}
	imageDir, err := scratch(volume.Images)
	if err != nil {
		return "", err
	}
	c := volume.Config{Image: filepath.Join(imageDir, host+".img"), At: mountPoint, Failed: t.Fatal}
	c.Syncfs = slices.Contains(t.Plan.Setting.Clients, host) // a worker ends each generate with it
	if kind == reckon.DiskBlock {
		if t.Plan.Options.RecordDisks {
			c.Record = volume.Recording(imageDir, host)
		}
		c.Seed = seed.Stream(t.Plan.Options.Seed, "disk "+host).Uint64()
		if c.Device, err = scratch("device-" + host); err != nil {
			return "", err
		}
		log, err := t.Log("disk-" + host)
		if err != nil {
			return "", err
		}
		c.Log = log
	}
	v, err := volume.New(c)
	if err != nil {
		return "", fmt.Errorf("disk of %s: %w", host, err)
	}
	t.Disks[host] = v
	return v.Dir(), nil
}

// Inject applies a node or disk fault to a member. It implements cluster.NodeInjector.
func (t *Testbed) Inject(p cluster.Process, h reckon.NodeFault) (end func() (string, error), seen string, err error) {
	switch h.Kind {
	case reckon.FaultyDisk:
		return t.Disks[p.Name()].Inject(h.Disk, p.Stop)
	case reckon.LogUnread:
		return p.Log().StopReading(p.PID())
	case reckon.Starved:
		return t.starve(p, h.Only)
	}
	return nil, "", errors.New("only simulated nodes support this fault")
}

// starve applies resource limits to the process. With a memory or I/O limit, the process is restarted in its control
// group, like a container whose limits are lowered.
func (t *Testbed) starve(p cluster.Process, l reckon.Limits) (end func() (string, error), seen string, err error) {
	member := p.Name()
	pid := p.PID()
	var device unix.Stat_t
	if l.IO > 0 {
		if err := unix.Stat(t.Disks[member].Dir(), &device); err != nil {
			return nil, "", err
		}
	}
	var group *cgroup.Group
	prefix := ""
	if l.Memory == 0 && l.IO == 0 {
		if group, err = cgroup.Limit(pid, l, device.Dev); err == nil {
			_, err = p.SetCgroups(group.Files(), true)
		}
	} else if group, err = cgroup.New(l, device.Dev); err == nil {
		prefix = "started again, "
		if pid, err = p.SetCgroups(group.Files(), false); err == nil {
			err = group.Has(pid)
		}
		if err != nil {
			_, leaveErr := p.SetCgroups(nil, true)
			err = errors.Join(err, leaveErr, group.Remove())
		}
	}
	if err != nil {
		return nil, "", err
	}
	return func() (string, error) {
		report, err := group.Kept()
		disk := fmt.Sprintf("%d:%d", unix.Major(device.Dev), unix.Minor(device.Dev))
		if files := group.Files(); files != nil { // otherwise this is a retry
			for _, resource := range resources.Cgroup(files).Unreached(l, disk) {
				t.Event(history.Event{Kind: resources.UnreachedKind, Subject: member, Detail: resource})
			}
		}
		lastPID, leaveErr := p.SetCgroups(nil, true)
		if lastPID != 0 && group.Lacks(lastPID) {
			err = errors.Join(err,
				fmt.Errorf("process %d of %s ran outside the control group with the limits", lastPID, member))
		}
		return report + ", and its control group is gone", errors.Join(err, leaveErr, group.Remove())
	}, fmt.Sprintf("%sthe kernel lists process %d in a control group with these limits", prefix, pid), nil
}
