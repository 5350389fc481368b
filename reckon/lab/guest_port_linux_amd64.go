package lab

import "golang.org/x/sys/unix"

// allowPorts lets the calling thread write to n I/O ports from the first.
func allowPorts(first, n int) error { return unix.Ioperm(first, n, 1) }

// outb writes to an I/O port. Debian's kernel for clouds has no /dev/port.
func outb(port uint16, value byte)
