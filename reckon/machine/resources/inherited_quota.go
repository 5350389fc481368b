package resources

import (
	"io/fs"
	"os"
	"path"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/prometheus/procfs"
)

// A Quota is the limit that a control group of version 1 or 2 puts on the CPU time of this process and its children,
// as docker run --cpus does. See the kernel's Documentation/scheduler/sched-bwc.rst.
type Quota struct {
	Cores float64

	period time.Duration
	root   fs.FS
	dir    string // of the group, in root
}

// CPUQuota returns the lowest quota of the process's control group and of the groups above it. It returns nil if there
// is none, or if the groups are not mounted.
func CPUQuota() *Quota { return quotaIn(os.DirFS("/")) }

func quotaIn(root fs.FS) (lowest *Quota) {
	for _, dir := range cpuGroups(root) {
		// Version 2 has both numbers in one file. "max" and -1 mean no limit.
		limit := strings.Fields(readFile(root, dir, "cpu.max") +
			readFile(root, dir, "cpu.cfs_quota_us") + readFile(root, dir, "cpu.cfs_period_us"))
		if len(limit) != 2 {
			continue
		}
		quota, _ := strconv.Atoi(limit[0])
		period, _ := strconv.Atoi(limit[1])
		if quota <= 0 || period <= 0 {
			continue
		}
		if cores := float64(quota) / float64(period); lowest == nil || cores < lowest.Cores {
			lowest = &Quota{Cores: cores, period: time.Duration(period) * time.Microsecond, root: root, dir: dir}
		}
	}
	return lowest
}

// cpuGroups returns the directories of the process's group for the CPU controller, and of its visible ancestors.
func cpuGroups(root fs.FS) (dirs []string) {
	groups := map[string]string{} // by the type of their file system
	for line := range strings.Lines(readFile(root, "proc/self", "cgroup")) {
		switch f := strings.SplitN(strings.TrimSpace(line), ":", 3); {
		case len(f) < 3:
		case f[1] == "":
			groups["cgroup2"] = f[2]
		case hasCPU(f[1]):
			groups["cgroup"] = f[2]
		}
	}
	for _, mount := range readMounts(root) {
		if groups[mount.FSType] == "" || (mount.FSType == "cgroup" && !hasCPU(mount.VFSOptions)) {
			continue
		}
		// A container may have only its own group mounted, although /proc names that by its whole path.
		below, ok := strings.CutPrefix(groups[mount.FSType]+"/", strings.TrimSuffix(mount.Root, "/")+"/")
		if !ok || strings.HasPrefix(below, "../") {
			continue
		}
		for dir := path.Clean("/" + below); ; dir = path.Dir(dir) {
			dirs = append(dirs, path.Join(".", mount.Mountpoint, dir))
			if dir == "/" {
				break
			}
		}
	}
	return dirs
}

func hasCPU(controllers string) bool { return slices.Contains(strings.Split(controllers, ","), "cpu") }

// readFile returns the file's text, or "" if it cannot be read.
func readFile(root fs.FS, dir, name string) string {
	text, _ := fs.ReadFile(root, path.Join(dir, name))
	return string(text)
}

// Throttled returns the total length of the periods in which the group has used up its quota so far.
func (q *Quota) Throttled() time.Duration {
	for line := range strings.Lines(readFile(q.root, q.dir, "cpu.stat")) {
		if count, ok := strings.CutPrefix(strings.TrimSpace(line), "nr_throttled "); ok {
			periods, _ := strconv.ParseInt(count, 10, 64) // the kernel writes a number
			return time.Duration(periods) * q.period
		}
	}
	return 0
}

// Pressure returns the group's pressure stall information for cpu, io or memory. It is empty for version 1.
func (q *Quota) Pressure(resource string) procfs.PSIStats {
	group, err := procfs.NewFS(path.Join("/", q.dir))
	if err != nil {
		return procfs.PSIStats{}
	}
	// procfs looks in a folder "pressure". A group has files of the same format at its top.
	stats, _ := group.PSIStatsForResource("../" + resource + ".pressure")
	return stats
}
