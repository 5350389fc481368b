package cli

import (
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"

	"github.com/moby/sys/mountinfo"
)

// onlyInContainer is the location of a file that vanishes with the container.
const onlyInContainer = "only in this container; to keep results, mount a directory at /runs"

// ReportPath returns the path of a report. In a container it adds where the host has the file.
func ReportPath(path string) string {
	if location := locate(path); location != "" {
		return fmt.Sprintf("%s (%s)", path, location)
	}
	return path
}

// WarnIfTransient warns if the file or directory vanishes with the container.
func WarnIfTransient(out io.Writer, path string) {
	if locate(path) == onlyInContainer {
		fmt.Fprintf(out, "warning: %s is %s and write there\n", printable(path), onlyInContainer)
	}
}

// locate returns the hostLocation of a path. It returns "" outside a container, or if there is no such file.
func locate(path string) string {
	if !inContainer() {
		return ""
	}
	mounts, err := mountinfo.GetMounts(nil)
	if err != nil {
		return ""
	}
	resolved, err := filepath.EvalSymlinks(path)
	if err != nil {
		return ""
	}
	if resolved, err = filepath.Abs(resolved); err != nil {
		return ""
	}
	return hostLocation(resolved, mounts)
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
func hostLocation(path string, mounts []*mountinfo.Info) string {
	mount := ""
	for _, m := range mounts {
		if strings.HasPrefix(path+"/", m.Mountpoint+"/") && len(m.Mountpoint) > len(mount) {
			mount = m.Mountpoint
		}
	}
	if mount == "" {
		return onlyInContainer
	}
	if mount == path {
		return "mounted from the host"
	}
	return fmt.Sprintf("on the host: %s in the directory mounted at %s", path[len(mount)+1:], mount)
}
