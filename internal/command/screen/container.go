package screen

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
)

// ReportPath returns the path of a report. In a container it adds where the host has the file.
func ReportPath(path string) string {
	if !inContainer() {
		return path
	}
	mounts, err := os.ReadFile("/proc/self/mountinfo")
	if err != nil {
		return path
	}
	resolved, err := filepath.EvalSymlinks(path)
	if err != nil {
		return path
	}
	if resolved, err = filepath.Abs(resolved); err != nil {
		return path
	}
	return fmt.Sprintf("%s (%s)", path, hostLocation(resolved, string(mounts)))
}

// inContainer reports whether this process was started by the first process of a Docker or Podman container.
// Further down, as in a CI job, the reader sees the same file system as reckon.
func inContainer() bool {
	_, docker := os.Stat("/.dockerenv")
	_, podman := os.Stat("/run/.containerenv")
	return os.Getppid() == 1 && (docker == nil || podman == nil)
}

// hostLocation describes the absolute path relative to the mount that holds it. A container cannot know the host's
// own name for that directory: mountinfo has only its path within its file system.
func hostLocation(path, mountinfo string) string {
	unescape := strings.NewReplacer(`\040`, " ", `\011`, "\t", `\012`, "\n", `\134`, `\`)
	mount := ""
	for line := range strings.Lines(mountinfo) {
		fields := strings.Fields(line)
		if len(fields) < 5 {
			continue
		}
		if point := unescape.Replace(fields[4]); strings.HasPrefix(path, point+"/") && len(point) > len(mount) {
			mount = point
		}
	}
	if mount == "" {
		return "only in this container; to keep results, mount a directory at /runs"
	}
	return fmt.Sprintf("on the host: %s in the directory mounted at %s", path[len(mount)+1:], mount)
}
