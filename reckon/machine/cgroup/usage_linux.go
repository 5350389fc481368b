package cgroup

import (
	"errors"
	"fmt"
	"io/fs"
	"strings"
	"time"

	"github.com/prometheus/procfs"
	"golang.org/x/sys/unix"

	"github.com/reckon-bench/reckon/reckon/flags"
	"github.com/reckon-bench/reckon/reckon/machine/resources"
)

// usage is what a process has used of the machine so far.
type usage struct {
	at     time.Time
	cpu    time.Duration
	memory uint64    // bytes of its own, which are no copies of files
	disk   [2]uint64 // bytes read and written, by the group's account
}

// Allowances for what the kernel counts late: it hands out CPU time in slices, and I/O in requests.
const (
	sliceOver = 250 * time.Millisecond
	bytesOver = 8 << 20
	shareOver = 1.25
)

// Kept returns what the process has used since it entered the group, as the kernel counts it, and an error
// where that is more than the limits allow: a limit that is only set need not hold.
func (g *Group) Kept() (seen string, err error) {
	now, err := g.usage()
	if errors.Is(err, fs.ErrNotExist) || errors.Is(err, unix.ESRCH) {
		return "its process has ended", nil
	} else if err != nil {
		return "", err
	}
	took := now.at.Sub(g.begun.at).Seconds()
	var parts []string
	if g.limits.CPU > 0 {
		used := now.cpu - g.begun.cpu
		if used.Seconds() > g.limits.CPU*took*shareOver+sliceOver.Seconds() {
			return "", fmt.Errorf("process %d used %v of CPU time in %.1f s, more than %.4g%%", g.pid, used, took, 100*g.limits.CPU)
		}
		parts = append(parts, fmt.Sprintf("%.3g%% of a core", 100*used.Seconds()/took))
	}
	if g.limits.Memory > 0 {
		if now.memory > g.limits.Memory {
			return "", fmt.Errorf("process %d has %v of memory, more than %v", g.pid, flags.Size(now.memory), flags.Size(g.limits.Memory))
		}
		parts = append(parts, fmt.Sprintf("%v of memory", flags.Size(now.memory)))
	}
	if g.limits.IO > 0 {
		for i, did := range []string{"read", "wrote"} {
			if n := now.disk[i] - g.begun.disk[i]; float64(n) > float64(g.limits.IO)*took*shareOver+bytesOver {
				return "", fmt.Errorf("process %d %s %v in %.1f s, more than %v a second", g.pid, did, flags.Size(n), took, flags.Size(g.limits.IO))
			}
		}
		parts = append(parts, fmt.Sprintf("%v written to its disk", flags.Size(now.disk[1]-g.begun.disk[1])))
	}
	return "it used " + strings.Join(parts, ", "), nil
}

func (g *Group) usage() (u usage, err error) {
	u.at = time.Now()
	process, err := procfs.NewProc(g.pid)
	if err != nil {
		return u, err
	}
	stat, err := process.Stat()
	if err != nil {
		return u, err
	}
	status, err := process.NewStatus()
	if err != nil {
		return u, err
	}
	u.cpu = time.Duration(stat.UTime+stat.STime) * 10 * time.Millisecond // in hundredths of a second
	u.memory = status.RssAnon
	u.disk[0], u.disk[1] = resources.Cgroup(g.Files()).Transferred(g.device)
	return u, nil
}
