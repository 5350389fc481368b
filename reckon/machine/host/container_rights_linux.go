package host

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"syscall"

	securejoin "github.com/cyphar/filepath-securejoin"
	"github.com/moby/sys/capability"
	"github.com/moby/sys/user"
	"golang.org/x/sys/unix"
)

// defaultCapabilities are those of a Docker container.
var defaultCapabilities = strings.Fields(`AUDIT_WRITE CHOWN DAC_OVERRIDE FOWNER FSETID KILL MKNOD NET_BIND_SERVICE
	NET_RAW SETFCAP SETGID SETPCAP SETUID SYS_CHROOT`)

type containerUser struct {
	UID, GID int
	Groups   []int // nil if they cannot be set
	// Unmapped means that the private tree has no such user. The process gets a user namespace instead: see runAs.
	Unmapped bool
}

// lookupContainerUser resolves USER or USER:GROUP, and further groups, in the root.
func lookupContainerUser(root, name string, groups []string) (u containerUser, err error) {
	passwd, passwdErr := securejoin.SecureJoin(root, "/etc/passwd")
	group, groupErr := securejoin.SecureJoin(root, "/etc/group")
	if err := errors.Join(passwdErr, groupErr); err != nil {
		return u, err
	}
	found, err := user.GetExecUserPath(name, nil, passwd, group)
	if err != nil {
		return u, err
	}
	added, err := user.GetAdditionalGroupsPath(groups, group)
	if err != nil {
		return u, err
	}
	u = containerUser{UID: found.Uid, GID: found.Gid, Unmapped: !isMapped(found.Uid, found.Gid)}
	if HasOtherUsers() && !u.Unmapped {
		all := slices.Concat([]int{u.GID}, found.Sgids, added)
		slices.Sort(all)
		u.Groups = slices.DeleteFunc(slices.Compact(all), func(gid int) bool { return !isMapped(u.UID, gid) })
	}
	return u, nil
}

// allCapabilities returns the capabilities that this kernel knows. It needs no /proc.
func allCapabilities() (all []uintptr) {
	for c := uintptr(0); unix.Prctl(unix.PR_CAPBSET_READ, c, 0, 0, 0) == nil; c++ {
		all = append(all, c)
	}
	return all
}

// grants reports whether the container has the capability, by Docker's rules.
func (s containerSpec) grants(c uintptr) bool {
	name := strings.ToUpper(capability.Cap(c).String())
	switch {
	case s.Privileged:
		return true
	case slices.Contains(s.CapAdd, "ALL"):
		return !slices.Contains(s.CapDrop, name)
	case slices.Contains(s.CapAdd, name):
		return true
	case slices.Contains(s.CapDrop, "ALL"), slices.Contains(s.CapDrop, name):
		return false
	}
	return slices.Contains(defaultCapabilities, name)
}

// userCapabilities returns the capabilities of a user other than root. In a privileged container, it may use all files.
func (s containerSpec) userCapabilities() []uintptr {
	if s.Privileged && s.User.UID != 0 {
		return []uintptr{unix.CAP_DAC_OVERRIDE, unix.CAP_FOWNER}
	}
	return nil
}

// limitPrograms limits the capabilities of all programs that the calling thread executes or starts.
func (s containerSpec) limitPrograms() error {
	for _, c := range slices.DeleteFunc(allCapabilities(), s.grants) {
		if err := unix.Prctl(unix.PR_CAPBSET_DROP, c, 0, 0, 0); err != nil {
			return fmt.Errorf("drop the capability %s: %w", capability.Cap(c), err)
		}
	}
	return keepCapabilities(allCapabilities(), nil)
}

// keepCapabilities drops all other capabilities of the calling thread. Programs of any user inherit the ambient ones.
func keepCapabilities(kept, ambient []uintptr) error {
	header := unix.CapUserHeader{Version: unix.LINUX_CAPABILITY_VERSION_3}
	var before, after [2]unix.CapUserData
	if err := unix.Capget(&header, &before[0]); err != nil {
		return err
	}
	for _, c := range kept {
		after[c/32].Permitted |= before[c/32].Permitted & (1 << (c % 32))
		after[c/32].Effective = after[c/32].Permitted
	}
	for _, c := range ambient {
		after[c/32].Inheritable |= 1 << (c % 32)
	}
	err := unix.Capset(&header, &after[0])
	for _, c := range ambient {
		err = errors.Join(err, capability.SetAmbient(true, capability.Cap(c)))
	}
	return err
}

// restrictChild gives the container's user and capabilities to the process that the calling thread starts with attr.
func (s containerSpec) restrictChild(attr *syscall.SysProcAttr) error {
	u := s.User
	attr.AmbientCaps = s.userCapabilities()
	attr.Credential = &syscall.Credential{Uid: uint32(u.UID), Gid: uint32(u.GID), NoSetGroups: u.Groups == nil}
	for _, gid := range u.Groups {
		attr.Credential.Groups = append(attr.Credential.Groups, uint32(gid))
	}
	// The user then owns the pipes that this thread makes, and can open /dev/stdout.
	return errors.Join(s.limitPrograms(), unix.Setfsuid(u.UID))
}

// restrictSelf gives the container's user and capabilities to this process.
func (s containerSpec) restrictSelf() error {
	if err := errors.Join(s.limitPrograms(), unix.Prctl(unix.PR_SET_KEEPCAPS, 1, 0, 0, 0)); err != nil {
		return err
	}
	if s.User.Groups != nil {
		if err := syscall.Setgroups(s.User.Groups); err != nil {
			return err
		}
	}
	if err := errors.Join(syscall.Setgid(s.User.GID), syscall.Setuid(s.User.UID)); err != nil {
		return err
	}
	kept := s.userCapabilities()
	if s.User.UID == 0 {
		kept = slices.DeleteFunc(allCapabilities(), func(c uintptr) bool { return !s.grants(c) })
	}
	// The change of user has closed /proc/1/fd to the container's other processes.
	return errors.Join(keepCapabilities(kept, s.userCapabilities()), unix.Prctl(unix.PR_SET_DUMPABLE, 1, 0, 0, 0))
}
