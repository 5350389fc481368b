package host

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"strconv"
	"unsafe"

	"github.com/prometheus/procfs"
	"github.com/vishvananda/netlink"
	"golang.org/x/sys/unix"
)

// disconnect resets connections on kernels without SOCK_DESTROY, such as those of WSL2 and Docker Desktop. It borrows
// each socket from its process, and dissolves its connection. That sends a RST, and the process reads ECONNRESET. It
// returns how many connections it reset.
//
// A socket without a process is left alone: it was closed already, or has not been accepted yet.
func disconnect(sockets []*netlink.Socket) (n int, err error) {
	inodes := map[string]uint64{} // by the target of their links in /proc
	for _, s := range sockets {
		if s.INode != 0 {
			inodes[fmt.Sprintf("socket:[%d]", s.INode)] = uint64(s.INode)
		}
	}
	processes, err := procfs.AllProcs()
	if err != nil {
		return 0, err
	}
	var denied error
	for _, p := range processes {
		if len(inodes) == 0 {
			break
		}
		count, err := disconnectOwned(p.PID, inodes)
		n += count
		switch {
		case errors.Is(err, fs.ErrPermission): // it matters only if a socket is left
			denied = err
		case err != nil && !isGone(err):
			return n, err
		}
	}
	if len(inodes) > 0 {
		return n, denied
	}
	return n, nil
}

// isGone reports whether err means that a process has ended or closed its socket.
func isGone(err error) bool {
	return errors.Is(err, fs.ErrNotExist) || errors.Is(err, unix.ESRCH) || errors.Is(err, unix.EBADF)
}

// disconnectOwned disconnects those of the sockets that the process has open, and deletes them from inodes.
func disconnectOwned(pid int, inodes map[string]uint64) (n int, err error) {
	dir := fmt.Sprintf("/proc/%d/fd/", pid)
	files, err := os.ReadDir(dir)
	if err != nil {
		return 0, err
	}
	for _, f := range files {
		target, err := os.Readlink(dir + f.Name())
		if inode, wanted := inodes[target]; wanted {
			fd, _ := strconv.Atoi(f.Name()) // all names there are numbers
			if err = disconnectSocket(pid, fd, inode); err == nil {
				delete(inodes, target)
				n++
			}
		}
		if err != nil && !isGone(err) {
			return n, fmt.Errorf("disconnect a socket of process %d: %w", pid, err)
		}
	}
	return n, nil
}

// disconnectSocket connects the process's socket to AF_UNSPEC; see connect(2).
func disconnectSocket(pid, fd int, inode uint64) error {
	process, err := unix.PidfdOpen(pid, 0)
	if errors.Is(err, unix.EINVAL) { // some kernels say so of a process that is being reaped
		return unix.ESRCH
	} else if err != nil {
		return err
	}
	defer unix.Close(process)
	socket, err := unix.PidfdGetfd(process, fd, 0)
	if err != nil {
		return err
	}
	defer unix.Close(socket)
	var stat unix.Stat_t
	if err := unix.Fstat(socket, &stat); err != nil {
		return err
	}
	if stat.Ino != inode || stat.Mode&unix.S_IFMT != unix.S_IFSOCK { // the number was reused meanwhile
		return unix.EBADF
	}
	nobody := unix.RawSockaddr{Family: unix.AF_UNSPEC}
	_, _, errno := unix.Syscall(unix.SYS_CONNECT, uintptr(socket), uintptr(unsafe.Pointer(&nobody)),
		unsafe.Sizeof(nobody))
	if errno != 0 {
		return errno
	}
	return nil
}
