package userspace

import (
	"errors"
	"fmt"
	"net/netip"

	"github.com/reckon-bench/reckon/reckon/machine/host"
)

// errDirectUnavailable is returned where the kernel cannot redirect packets. The error that wraps it says
// what is missing and what to do.
var errDirectUnavailable = errors.New("no direct links here")

// DirectAvailable returns an error if this machine's kernel lacks something that the shortcuts need. It
// tries one in a temporary namespace, and needs a process that may make hosts
// (host.ErrNotPermitted otherwise).
func DirectAvailable() error {
	h, err := host.New("direct")
	if err != nil {
		return err
	}
	defer h.Close()
	const lo = 1
	self := &directPort{Name: "n1", Addr: netip.AddrFrom4([4]byte{127, 0, 0, 1}), device: lo}
	return h.Do(func() error {
		nl := h.Netlink()
		err := nl.QdiscAdd(ingress(self))
		if err == nil {
			err = nl.FilterAdd(shortcut(self, self))
		}
		if err != nil {
			return fmt.Errorf("%w (%w); modprobe -a sch_ingress cls_u32 act_mirred, or run a kernel that has them; "+
				"--links userspace works without", errDirectUnavailable, err)
		}
		return nil
	})
}
