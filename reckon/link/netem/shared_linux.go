package netem

import (
	"errors"
	"fmt"
	"net"
	"slices"

	"github.com/vishvananda/netlink"
	"golang.org/x/sys/unix"

	"github.com/reckon-bench/reckon/reckon/link"
	"github.com/reckon-bench/reckon/reckon/machine/host"
)

// A sharedQueue is a rate limit that the paths between regions share. It is a veth pair inside the hub, which a packet
// crosses twice: there through a gate, and back through a netem queue with the rate. Intermediate devices (ifb) cannot
// take its place, because a packet that returns from one meets no further filter.
//
// A routing rule gives each device on the way a table of its own, which has the next queue for each destination. A path
// keeps its queues once it has had them; without a rate they pass packets at once.
type sharedQueue struct {
	gate                   // its device is the end at which packets enter, and at which they arrive again
	far       netlink.Link // the other end
	rate      uint64
	uncertain bool // a change failed half way
}

// nextHop is the address of a pair's other end, whichever end sends. No packet is addressed to it.
var nextHop = net.IPv4(169, 254, 0, 1)

// Routing rules, and their tables.
const (
	probeRulePriority  = 100
	deviceRulePriority = 200
	firstTable         = 1000 // a device's table is this plus its index
	probeRuleKey       = 0    // in Fabric.rules; no device has this index
)

// setShared routes the path through the shared queues of the shape, and gives them their rates.
func (f *Fabric) setShared(p *path, s link.Shape) error {
	queues := p.shared
	isRerouted := false
	for stage, want := range s.Shared.Queues() {
		if queues[stage] == nil && want.Rate > 0 {
			q, err := f.sharedQueue(want.Name)
			if err != nil {
				return fmt.Errorf("add the queue %s: %w", want.Name, err)
			}
			queues[stage] = q
			isRerouted = true
		}
		if q := queues[stage]; q != nil {
			if err := q.changeRate(f, want.Rate); err != nil {
				return fmt.Errorf("change a shared rate: %w", err)
			}
		}
	}
	if !isRerouted {
		return nil
	}
	if err := f.routeThrough(p, queues); err != nil {
		return fmt.Errorf("share a rate, for which netem needs routing rules (--links userspace does not): %w", err)
	}
	p.shared = queues
	return nil
}

// sharedQueue returns the queue of that name, and makes it on first use.
func (f *Fabric) sharedQueue(name link.Path) (*sharedQueue, error) {
	if q := f.shared[name]; q != nil {
		return q, nil
	}
	q := &sharedQueue{}
	err := withNetlink(f.hub, func(nl *netlink.Handle) error {
		pair := &netlink.Veth{LinkAttrs: netlink.NewLinkAttrs(), PeerHardwareAddr: host.GatewayMAC}
		pair.Name = fmt.Sprintf("shared-%d", len(f.shared))
		pair.PeerName = fmt.Sprintf("far-%d", len(f.shared))
		pair.HardwareAddr = host.GatewayMAC
		if err := nl.LinkAdd(pair); err != nil {
			return fmt.Errorf("add the veth pair: %w", err)
		}
		if err := q.setUp(f, nl, pair); err != nil {
			return errors.Join(err, nl.LinkDel(pair))
		}
		return nil
	})
	if err != nil {
		return nil, err
	}
	f.shared[name] = q
	return q, nil
}

// setUp makes the new pair a queue without a rate. The devices come up before they get their queues, which the kernel
// would otherwise activate only a moment later.
func (q *sharedQueue) setUp(f *Fabric, nl *netlink.Handle, pair *netlink.Veth) (err error) {
	if q.device, err = bringUpEnd(nl, pair.Name); err != nil {
		return err
	}
	if q.far, err = bringUpEnd(nl, pair.PeerName); err != nil {
		return err
	}
	if err := q.addQueues(f); err != nil {
		return err
	}
	if err := q.setPace(f, create, 0); err != nil {
		return err
	}
	return f.addRoute(nl, q.far.Attrs(), &net.IPNet{IP: net.IPv4zero, Mask: net.CIDRMask(0, 32)}, q.far)
}

// bringUpEnd brings one end of a pair up, and tells it the address of the other.
func bringUpEnd(nl *netlink.Handle, name string) (netlink.Link, error) {
	end, err := nl.LinkByName(name)
	if err != nil {
		return nil, fmt.Errorf("find device %s: %w", name, err)
	}
	if err := nl.LinkSetUp(end); err != nil {
		return nil, fmt.Errorf("bring %s up: %w", name, err)
	}
	if err := nl.NeighAdd(&netlink.Neigh{
		LinkIndex: end.Attrs().Index, Family: unix.AF_INET, State: netlink.NUD_PERMANENT, IP: nextHop,
		HardwareAddr: host.GatewayMAC,
	}); err != nil {
		return nil, fmt.Errorf("add the neighbour entry of %s: %w", name, err)
	}
	return end, nil
}

// changeRate gives the queue a rate in bits a second, or lifts it if that is 0.
func (q *sharedQueue) changeRate(f *Fabric, rate uint64) error {
	if rate == q.rate && !q.uncertain {
		return nil
	}
	steps := []func() error{
		func() error { return q.setPace(f, change, rate) },
		func() error { return q.setRate(f, rate) },
	}
	if narrows(q.rate, rate) { // the gate is never faster than the queue behind it, where a backlog would build up
		slices.Reverse(steps)
	}
	q.uncertain = true
	for _, step := range steps {
		if err := step(); err != nil {
			return err
		}
	}
	q.rate = rate
	q.uncertain = false
	return nil
}

// setPace creates or changes the netem queue that gives each packet its transmission time.
func (q *sharedQueue) setPace(f *Fabric, flags int, rate uint64) error {
	pace := queue{shape: link.Shape{Rate: rate}, limit: maxQueueLimit}
	at := place{q.far.Attrs().Index, root, netlink.HANDLE_ROOT}
	if err := f.tc.queue(flags, at, "netem", pace.options()); err != nil {
		return fmt.Errorf("set the rate: %w", err)
	}
	return nil
}

// routeThrough sends the path's packets through the queues that are not nil. It begins with the last, so that no packet
// meets a queue without a way on.
func (f *Fabric) routeThrough(p *path, queues [link.SharedStages]*sharedQueue) error {
	devices := []*netlink.LinkAttrs{{Name: p.from.Interface, Index: p.from.device}}
	var next []netlink.Link
	for _, q := range queues {
		if q != nil {
			devices = append(devices, q.device.Attrs())
			next = append(next, q.device)
		}
	}
	return withNetlink(f.hub, func(nl *netlink.Handle) error {
		if err := f.addRule(nl, probeRuleKey, probeRule()); err != nil {
			return err
		}
		for i, via := range slices.Backward(next) {
			if err := f.addRoute(nl, devices[i], routeTo(p.to).Dst, via); err != nil {
				return err
			}
		}
		return nil
	})
}

// addRoute sends the packets for the destination that arrive at one device out of another, which belongs to a pair.
func (f *Fabric) addRoute(nl *netlink.Handle, from *netlink.LinkAttrs, to *net.IPNet, via netlink.Link) error {
	rule := netlink.NewRule()
	rule.Priority = deviceRulePriority
	rule.IifName = from.Name
	rule.Table = firstTable + from.Index
	if err := f.addRule(nl, from.Index, rule); err != nil {
		return err
	}
	if err := nl.RouteReplace(&netlink.Route{
		Table: rule.Table, Dst: to, LinkIndex: via.Attrs().Index, Gw: nextHop, Flags: int(netlink.FLAG_ONLINK),
	}); err != nil {
		return fmt.Errorf("add a route for packets from %s: %w", from.Name, err)
	}
	return nil
}

// probeRule returns the rule that sends probes straight to their destination.
func probeRule() *netlink.Rule {
	rule := netlink.NewRule()
	rule.Priority = probeRulePriority
	rule.IPProto = unix.IPPROTO_UDP
	rule.Dport = netlink.NewRulePortRange(link.ProbePort, link.ProbePort)
	rule.Table = unix.RT_TABLE_MAIN
	return rule
}

// addRule adds the rule, unless there is one with that key.
func (f *Fabric) addRule(nl *netlink.Handle, key int, rule *netlink.Rule) error {
	if f.rules[key] != nil {
		return nil
	}
	if err := nl.RuleAdd(rule); err != nil {
		return fmt.Errorf("add a routing rule: %w", err)
	}
	f.rules[key] = rule
	return nil
}

// sharedQueueDrops returns the counters of the shared queues that have dropped anything.
func (f *Fabric) sharedQueueDrops(queues map[place]statistics) map[link.Path]link.Counters {
	m := map[link.Path]link.Counters{}
	for name, q := range f.shared {
		if n := uint64(q.drops(queues)); n > 0 {
			m[name] = link.Counters{Packets: n, Overflow: n}
		}
	}
	return m
}

// removeSharedQueues deletes the rules and the pairs. Their routes are deleted with them.
func (f *Fabric) removeSharedQueues() error {
	return ignoreGone(withNetlink(f.hub, func(nl *netlink.Handle) error {
		var errs []error
		for _, rule := range f.rules {
			errs = append(errs, nl.RuleDel(rule))
		}
		for _, q := range f.shared {
			errs = append(errs, nl.LinkDel(q.device))
		}
		return errors.Join(errs...)
	}))
}
