//go:build !linux

package proc

import "os/exec"

// contain does nothing where the kernel cannot tie a process to its parent.
func contain(*exec.Cmd) {}
