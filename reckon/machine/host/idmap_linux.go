package host

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"math"
	"os"
	"os/exec"
	"os/user"
	"slices"
	"strconv"
	"time"

	ids "github.com/moby/sys/user"
)

// mapSubordinateIDs writes the ID maps of the process's new user namespace. The present user becomes root, and its
// subordinate IDs (subuid(5)) follow from 1. Without them, or without newuidmap, root is the only user.
func mapSubordinateIDs(pid int) error {
	if err := mapIDs(pid, "uid", os.Geteuid()); err != nil {
		return err
	}
	return mapIDs(pid, "gid", os.Getegid())
}

// mapIDs writes one map. kind is "uid" or "gid".
func mapIDs(pid int, kind string, own int) error {
	names := []string{strconv.Itoa(os.Geteuid())}
	if current, err := user.Current(); err == nil {
		names = append(names, current.Username)
	}
	isOwn := func(r ids.SubID) bool { return slices.Contains(names, r.Name) }
	ranges, _ := ids.ParseSubIDFileFilter("/etc/sub"+kind, isOwn) // without the file there are none
	args := []string{strconv.Itoa(pid), "0", strconv.Itoa(own), "1"}
	next := int64(1)
	for _, r := range ranges {
		args = append(args, fmt.Sprint(next), fmt.Sprint(r.SubID), fmt.Sprint(r.Count))
		next += r.Count
	}
	if len(ranges) > 0 && runIDMapper(os.Stderr, "new"+kind+"map", args...) {
		return nil
	}
	if err := os.WriteFile(fmt.Sprintf("/proc/%d/setgroups", pid), []byte("deny"), 0); err != nil {
		return err
	}
	return os.WriteFile(fmt.Sprintf("/proc/%d/%s_map", pid, kind), fmt.Appendf(nil, "0 %d 1", own), 0)
}

// runIDMapper reports whether newuidmap or newgidmap succeeded. It writes a warning if the program is installed and
// fails. The run goes on, because many containers need no other user.
func runIDMapper(warnings io.Writer, program string, args ...string) bool {
	output, err := exec.Command(program, args...).CombinedOutput()
	if err != nil && !errors.Is(err, exec.ErrNotFound) {
		fmt.Fprintf(warnings, "warning: containers cannot change their user, as %s failed (%v): %s\n",
			program, err, bytes.TrimSpace(output))
	}
	return err == nil
}

// highestGID returns the highest group of this process's user namespace, up to 2147483647.
func highestGID() (highest int64) {
	ranges, err := ids.CurrentProcessGIDMap()
	if err != nil { // a kernel without user namespaces has no maps
		return math.MaxInt32
	}
	for _, r := range ranges {
		highest = max(highest, r.ID+r.Count-1)
	}
	return min(highest, math.MaxInt32)
}

// awaitIDMaps returns when the parent has written this process's ID maps. A parent that cannot kills it.
func awaitIDMaps() {
	for {
		if groups, err := ids.CurrentProcessGIDMap(); err != nil || len(groups) > 0 {
			return
		}
		time.Sleep(time.Millisecond)
	}
}

// HasOtherUsers reports whether processes and files in the private tree can belong to users other than root.
func HasOtherUsers() bool { return isMapped(1, 1) }

// isMapped reports whether the user and the group exist in this process's user namespace.
func isMapped(uid, gid int) bool {
	has := func(read func() ([]ids.IDMap, error), id int64) bool {
		ranges, err := read() // a kernel without user namespaces has no maps
		return err != nil || slices.ContainsFunc(ranges, func(r ids.IDMap) bool { return id >= r.ID && id-r.ID < r.Count })
	}
	return has(ids.CurrentProcessUIDMap, int64(uid)) && has(ids.CurrentProcessGIDMap, int64(gid))
}

// outerRootUID returns the ID that the root of the private tree has outside it.
func outerRootUID() int {
	ranges, err := ids.CurrentProcessUIDMap()
	if err != nil || len(ranges) == 0 {
		return 0
	}
	return int(ranges[0].ParentID)
}
