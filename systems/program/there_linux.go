package program

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"syscall"

	"github.com/containernetworking/plugins/pkg/ns"
	"golang.org/x/sys/unix"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/machine/proc"
)

// startOnHost starts the command on the host from which dial connects to the address. If that is not this process's
// host, it enters that host's network namespace, which it finds through a socket.
func startOnHost(ctx context.Context, cmd *exec.Cmd, address string, dial reckon.Dial) error {
	if onHost(ctx, dial, address) {
		return proc.StartUntuned(cmd)
	}
	namespace, err := namespaceOf(ctx, dial, address)
	if err != nil {
		return fmt.Errorf("find the host for %s: %w", cmd.Args[0], err)
	}
	defer namespace.Close()
	netNS, err := ns.GetNS(fmt.Sprintf("/proc/self/fd/%d", namespace.Fd()))
	if err != nil {
		return fmt.Errorf("enter the host for %s: %w", cmd.Args[0], err)
	}
	defer netNS.Close()
	return netNS.Do(func(ns.NetNS) error { return proc.StartUntuned(cmd) })
}

// namespaceOf returns the network namespace in which dial makes its sockets.
func namespaceOf(ctx context.Context, dial reckon.Dial, address string) (*os.File, error) {
	conn, err := dial(ctx, "udp", address) // which sends nothing
	if err != nil {
		return nil, err
	}
	defer conn.Close()
	socket, ok := conn.(syscall.Conn)
	if !ok {
		return nil, errors.New("the connection is no socket")
	}
	raw, err := socket.SyscallConn()
	if err != nil {
		return nil, err
	}
	var namespace int
	var ioctlErr error
	if err := raw.Control(func(fd uintptr) {
		namespace, ioctlErr = unix.IoctlRetInt(int(fd), unix.SIOCGSKNS)
	}); err != nil {
		return nil, err
	}
	if ioctlErr != nil {
		return nil, ioctlErr
	}
	return os.NewFile(uintptr(namespace), "network namespace"), nil
}
