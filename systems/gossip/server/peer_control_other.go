//go:build !linux

package server

import "syscall"

func control(_, _ string, _ syscall.RawConn) error { return nil }
