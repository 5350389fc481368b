package cgroup

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"strconv"
	"strings"
	"time"

	"golang.org/x/sys/unix"

	"github.com/reckon-bench/reckon/internal/machine/accounting"
	"github.com/reckon-bench/reckon/reckon/flags"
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
	fields, err := readStat(g.pid)
	if err != nil {
		return u, err
	}
	for _, f := range []string{fields[userTimeField], fields[systemTimeField]} { // in hundredths of a second
		ticks, _ := strconv.ParseInt(f, 10, 64) // the kernel writes numbers
		u.cpu += time.Duration(ticks) * 10 * time.Millisecond
	}
	status, err := os.ReadFile(fmt.Sprintf("/proc/%d/status", g.pid))
	if err != nil {
		return u, err
	}
	if _, after, ok := strings.Cut(string(status), "RssAnon:"); ok { // a process that is ending has none
		kilobytes, _ := strconv.ParseUint(strings.Fields(after)[0], 10, 64)
		u.memory = kilobytes << 10
	}
	u.disk[0], u.disk[1] = accounting.Cgroup(g.Files()).Transferred(g.device)
	return u, nil
}

// These index the result of readStat. In proc_pid_stat(5) they are the fields 9, 14 and 15.
const flagsField, userTimeField, systemTimeField = 6, 11, 12

// readStat returns the fields of /proc/PID/stat that follow the name of the process, which may contain any character.
func readStat(pid int) ([]string, error) {
	stat, err := os.ReadFile(fmt.Sprintf("/proc/%d/stat", pid))
	if err != nil {
		return nil, err
	}
	fields := strings.Fields(string(stat[strings.LastIndexByte(string(stat), ')')+1:]))
	if len(fields) <= systemTimeField {
		return nil, fmt.Errorf("/proc/%d/stat has %d fields", pid, len(fields))
	}
	return fields, nil
}
