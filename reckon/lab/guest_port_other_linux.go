//go:build !amd64

package lab

import "errors"

// The machine is an x86-64: on other CPUs this package only has to compile.

func allowPorts(int, int) error { return errors.ErrUnsupported }

func outb(uint16, byte) {}
