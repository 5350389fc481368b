package netem

import (
	"errors"
	"fmt"
	"net"
	"net/netip"
	"time"

	"github.com/vishvananda/netlink"
	"golang.org/x/sys/unix"

	"github.com/reckon-bench/reckon/reckon/link"
	"github.com/reckon-bench/reckon/reckon/machine/host"
)

// ErrUnavailable is returned where the kernel has no netem. Errors that wrap it say in one line
// what is missing and what to do.
var ErrUnavailable = errors.New("no netem here")

// Available returns an error if this machine's kernel lacks something that the fabric needs. It
// tries everything in a temporary namespace, which takes some milliseconds, and needs a process
// that may make hosts (host.ErrNotPermitted otherwise).
func Available() error {
	_, err := probeKernel()
	return err
}

// CanLimitPaths returns an error if this machine's kernel lacks what the fabric needs to limit the rate of a path or
// between regions, or to duplicate packets, beyond what Available tries.
func CanLimitPaths() error { return probeRedirect() }

// CanLimitHosts returns an error if this machine's kernel lacks what LimitHosts needs, beyond what Available tries.
func CanLimitHosts() error { return probeRedirect(policer(1e6)) }

// probeRedirect tries, in a temporary namespace, a filter that applies the actions and then redirects packets to an
// intermediate device. It also tries a routing rule.
func probeRedirect(actions ...netlink.Action) error {
	h, err := host.New("netem")
	if err != nil {
		return err
	}
	defer h.Close()
	t, err := openTC(h)
	if err != nil {
		return err
	}
	defer t.close()
	self := &port{Name: "n1", Addr: loopback, device: lo}
	if err := t.queue(create, self.clsact(), "clsact", nil); err != nil {
		return fmt.Errorf("add clsact: %w", err)
	}
	return withNetlink(h, func(nl *netlink.Handle) error {
		device, err := addIFB(nl, "probe")
		if err != nil {
			return err
		}
		filter := sourceFilter(self, lo, netlink.HANDLE_MIN_INGRESS, 0)
		filter.Actions = append(actions, netlink.NewMirredAction(device.Attrs().Index))
		if err := nl.FilterAdd(filter); err != nil {
			return fmt.Errorf("add a filter with %s: %w", filter.Actions[0].Type(), err)
		}
		if err := nl.RuleAdd(probeRule()); err != nil {
			return fmt.Errorf("add a routing rule: %w", err)
		}
		return nil
	})
}

// lo is the index of the loopback device.
const lo = 1

// A kernel describes this machine's kernel.
type kernel struct {
	name   string // "Linux 6.12.107"
	seeded bool   // its netem takes a seed
}

// probeKernel tries the fabric's queues in a temporary namespace, and describes the kernel.
func probeKernel() (kernel, error) {
	k := kernel{name: kernelName()}
	h, err := host.New("netem")
	if err != nil {
		return k, err
	}
	defer h.Close()
	t, err := openTC(h)
	if err != nil {
		return k, err
	}
	defer t.close()
	if k.seeded, err = probeQueues(h, t); err != nil {
		return k, fmt.Errorf("%w: %s %w; modprobe -a sch_netem sch_htb cls_u32, or run a kernel that has them "+
			"(Red Hat has netem in kernel-modules-extra); --links userspace works without", ErrUnavailable, k.name, err)
	}
	return k, nil
}

// probeQueues sends a packet along a path on the loopback device, and reports whether the path's queue
// accepted the seed.
func probeQueues(h *host.Host, t *tc) (seeded bool, err error) {
	self := &port{Name: "n1", Addr: loopback, device: lo}
	if err := t.queue(create, place{lo, root, netlink.HANDLE_ROOT}, "htb", htbOptions(0)); err != nil {
		return false, fmt.Errorf("has no sch_htb (%w)", err)
	}
	p := &path{name: link.Path{From: "n1", To: "n1"}, from: self, to: self, changes: map[string]int{}, delayMajor: firstDelay}
	if err := t.class(create, p.class(), "htb", classOptions()); err != nil {
		return false, fmt.Errorf("makes no htb class (%w)", err)
	}
	q := queue{limit: 100, seed: 1}
	if err := t.queue(create, p.lossPlace(), "netem", q.options()); err != nil {
		return false, fmt.Errorf("has no sch_netem (%w)", err)
	}
	q.shape.Delay = time.Millisecond
	if err := t.queue(create, p.delayPlace(), "netem", q.options()); err != nil {
		return false, fmt.Errorf("puts no netem queue into another (%w)", err)
	}
	filter := sourceFilter(self, lo, root, p.class().handle)
	if err := withNetlink(h, func(nl *netlink.Handle) error { return nl.FilterAdd(filter) }); err != nil {
		return false, fmt.Errorf("has no cls_u32 (%w)", err)
	}
	s, err := t.readQueue(p.delayPlace())
	if err != nil {
		return false, fmt.Errorf("does not describe its queues (%w)", err)
	}
	return s.seed == q.seed, sendProbe(h)
}

var loopback = netip.AddrFrom4([4]byte{127, 0, 0, 1})

// sendProbe sends a packet through the queues. Kernels before 6.13, and stable ones from before December
// 2024, miscounted the packets of a queue inside a netem queue ("netem: account for backlog updates
// from child qdisc"), and left them there.
func sendProbe(h *host.Host) error {
	return h.Do(func() error {
		c, err := net.ListenUDP("udp4", &net.UDPAddr{IP: loopback.AsSlice()})
		if err != nil {
			return err
		}
		defer c.Close()
		if err := c.SetDeadline(time.Now().Add(time.Second)); err != nil {
			return err
		}
		if _, err := c.WriteTo([]byte("netem"), c.LocalAddr()); err != nil {
			return err
		}
		if _, _, err := c.ReadFrom(make([]byte, 16)); err != nil {
			return fmt.Errorf("forgets packets in a queue within a netem queue, which newer ones do not (%w)", err)
		}
		return nil
	})
}

func kernelName() string {
	var u unix.Utsname
	if err := unix.Uname(&u); err != nil {
		return "this kernel"
	}
	return unix.ByteSliceToString(u.Sysname[:]) + " " + unix.ByteSliceToString(u.Release[:])
}
