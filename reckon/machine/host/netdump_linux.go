package host

import (
	"errors"

	"github.com/vishvananda/netlink"
)

// maxTries bounds how often a list is read that keeps changing.
const maxTries = 100

// DumpConsistently calls list again while the kernel reports that a change interrupted it. If that never ends, it returns the
// last result with its error.
func DumpConsistently[T any](list func() ([]T, error)) (all []T, err error) {
	for range maxTries {
		if all, err = list(); !errors.Is(err, netlink.ErrDumpInterrupted) {
			break
		}
	}
	return all, err
}
