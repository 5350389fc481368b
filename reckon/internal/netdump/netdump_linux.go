package netdump

import (
	"errors"

	"github.com/vishvananda/netlink"
)

// maxTries bounds how often a list is read that keeps changing.
const maxTries = 100

// Consistent calls list again while the kernel reports that a change interrupted it. If that never ends, it returns the
// last result with its error.
func Consistent[T any](list func() ([]T, error)) (all []T, err error) {
	for range maxTries {
		if all, err = list(); !errors.Is(err, netlink.ErrDumpInterrupted) {
			break
		}
	}
	return all, err
}
