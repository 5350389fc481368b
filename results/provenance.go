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

// Release is the release of this reckon. The linker sets it: git describe --tags --always --dirty. Otherwise it comes
// from what Go recorded of the build.
var Release = unreleased

const (
	unreleased = "unreleased"
	modulePath = "github.com/reckon-bench/reckon"
)

// extension has the path and the version of the user's module that this program was built from; "" for reckon's own.
var extension string

func init() {
	if info, ok := debug.ReadBuildInfo(); ok {
		Release, extension = buildVersions(info, Release)
	}
}

// buildVersions returns the version of reckon in a build, and the user's module if that is the main one. linked is the
// release that the linker set.
func buildVersions(info *debug.BuildInfo, linked string) (release, extension string) {
	release = mainVersion(info)
	if info.Main.Path != modulePath {
		extension = cmp.Or(info.Main.Path, info.Path) + " " + release
		release = dependencyVersion(info)
	}
	if linked != unreleased {
		release = linked
	}
	return release, extension
}

// mainVersion returns the commit of the main module, or else its version.
func mainVersion(info *debug.BuildInfo) string {
	settings := map[string]string{}
	for _, s := range info.Settings {
		settings[s.Key] = s.Value
	}
	v := cmp.Or(settings["vcs.revision"], moduleVersion(&info.Main))
	if settings["vcs.modified"] == "true" {
		v += "-dirty"
	}
	return v
}

// dependencyVersion returns the version of reckon on which the main module depends.
func dependencyVersion(info *debug.BuildInfo) string {
	for _, m := range info.Deps {
		if m.Path == modulePath {
			return moduleVersion(cmp.Or(m.Replace, m))
		}
	}
	return unreleased
}

// moduleVersion returns the module's version. One that was built from a directory has none.
func moduleVersion(m *debug.Module) string {
	if strings.HasPrefix(m.Version, "v") {
		return m.Version
	}
	return unreleased
}

// ThisVersions returns the versions of everything that a result depends on.
func ThisVersions() map[string]string {
	v := map[string]string{
		"reckon": Release, "go": runtime.Version(), "kernel": kernel(), "etcd_built_in": version.Version,
	}
	if extension != "" {
		v["extension"] = extension
	}
	return v
}

// ProgramVersion returns the version of reckon among a run's versions, with that of the user's module if there is one.
func ProgramVersion(versions map[string]string) string {
	if module := versions["extension"]; module != "" {
		return versions["reckon"] + " in " + module
	}
	return versions["reckon"]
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
		if load, err := proc.LoadAvg(); err == nil {
			m["load_average_at_start"] = fmt.Sprintf("%.2f %.2f %.2f", load.Load1, load.Load5, load.Load15)
		}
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
	if b, err := os.ReadFile("/proc/sys/net/ipv4/tcp_congestion_control"); err == nil {
		m[link.CongestionMachineKey] = strings.TrimSpace(string(b))
	}
	m["file_system"] = fileSystem(filepath.Clean(dir))
	return m
}
