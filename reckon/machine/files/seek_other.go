//go:build !linux

package files

import "os"

// nextData skips nothing, so holes are read as zeros.
func nextData(_ *os.File, at, _ int64) int64 { return at }
