package results

import (
	"cmp"
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"runtime/debug"
	"strings"

	"github.com/prometheus/procfs"
	"go.etcd.io/etcd/api/v3/version"

	"github.com/reckon-bench/reckon/reckon/link"
)

// Release is the release of this reckon. The linker sets it: git describe --tags --always --dirty.
var Release = unreleased

const unreleased = "unreleased"

// ThisVersions returns the versions of everything that a result depends on.
func ThisVersions() map[string]string {
	v := map[string]string{"reckon": Release, "go": runtime.Version(), "kernel": kernel(), "etcd_built_in": version.Version}
	info, ok := debug.ReadBuildInfo()
	if !ok {
		return v
	}
	if Release == unreleased && strings.HasPrefix(info.Main.Version, "v") { // by go install ...@VERSION
		v["reckon"] = info.Main.Version
	}
	for _, s := range info.Settings {
		switch {
		case s.Key == "vcs.revision" && Release == unreleased:
			v["reckon"] = s.Value
		case s.Key == "vcs.modified" && s.Value == "true" && Release == unreleased:
			v["reckon"] += "-dirty"
		}
	}
	return v
}

// thisMachine describes this machine, with the file system that holds dir.
func thisMachine(dir string) map[string]string {
	m := map[string]string{
		"processors": fmt.Sprintf("%d", runtime.NumCPU()), "architecture": runtime.GOOS + "/" + runtime.GOARCH,
		"user": "an ordinary user",
	}
	if os.Geteuid() == 0 {
		m["user"] = "root"
	}
	if proc, err := procfs.NewDefaultFS(); err == nil {
		if memory, err := proc.Meminfo(); err == nil && memory.MemTotal != nil {
			m["memory"] = fmt.Sprintf("%d kB", *memory.MemTotal)
		}
	}
	if b, err := os.ReadFile("/proc/cpuinfo"); err == nil {
		if _, rest, ok := strings.Cut(string(b), "model name"); ok {
			line, _, _ := strings.Cut(rest, "\n")
			m["processor"] = strings.TrimSpace(strings.TrimLeft(line, "\t: "))
		}
	}
	if name, err := os.Hostname(); err == nil {
		// scripts/ci/lab names the machine that it makes
		m["name"] = cmp.Or(os.Getenv("RECKON_MACHINE"), name)
	}
	if b, err := os.ReadFile("/proc/loadavg"); err == nil {
		m["load_average_at_start"] = strings.Join(strings.Fields(string(b))[:3], " ")
	}
	if b, err := os.ReadFile("/proc/sys/net/ipv4/tcp_congestion_control"); err == nil {
		m[link.CongestionMachineKey] = strings.TrimSpace(string(b))
	}
	m["file_system"] = fileSystem(filepath.Clean(dir))
	return m
}
