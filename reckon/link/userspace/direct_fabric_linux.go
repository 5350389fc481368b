package userspace

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"slices"
	"sync"

	"github.com/vishvananda/netlink"
	"golang.org/x/sys/unix"

	"github.com/reckon-bench/reckon/reckon/link"
	"github.com/reckon-bench/reckon/reckon/machine/host"
)

// DirectName is the name of this backend in plans and records.
const DirectName = "direct"

// A DirectFabric is a switch process and the shortcuts around it. It is safe for concurrent use.
type DirectFabric struct {
	*Fabric
	hub *host.Host

	mu      sync.Mutex // orders changes
	ports   []*directPort
	shaped  map[link.Path]bool // paths that lead through the switch
	limited bool               // the hosts have a rate, so all paths do
}

var _ link.Fabric = (*DirectFabric)(nil)

// A directPort is the hub's end of one host's cable.
type directPort struct {
	host.Port
	device int
	index  int // from 0, in the order of attachment
}

// DirectStart starts a switch in the hub; see userspace.Start.
func DirectStart(hub *host.Host, seed uint64, log io.Writer) (*DirectFabric, error) {
	f, err := Start(hub, seed, log)
	if err != nil {
		return nil, err
	}
	return &DirectFabric{Fabric: f, hub: hub, shaped: map[link.Path]bool{}}, nil
}

// Attach attaches the hosts. Every path between attached hosts is a perfect wire, carried by the
// kernel, until Apply shapes it. After an error of the kernel, only Close may be called.
func (f *DirectFabric) Attach(ctx context.Context, ports []host.Port) error {
	f.mu.Lock()
	defer f.mu.Unlock()
	ports = slices.Clone(ports)
	for i, p := range ports {
		if p.Host() == nil {
			return fmt.Errorf("attach %s: the port has no host: join it in this process", p.Name)
		}
		if err := p.Host().SetMAC(host.GatewayMAC); err != nil {
			return fmt.Errorf("attach hosts: %w", err)
		}
		ports[i].MAC = host.GatewayMAC
	}
	if err := f.Fabric.Attach(ctx, ports); err != nil {
		return err
	}
	for _, p := range ports {
		if err := f.inHub(func(nl *netlink.Handle) error { return f.join(nl, p) }); err != nil {
			return fmt.Errorf("attach %s: connect it directly: %w", p.Name, err)
		}
	}
	return nil
}

// join connects the host with all that were attached before.
func (f *DirectFabric) join(nl *netlink.Handle, hp host.Port) error {
	end, err := nl.LinkByName(hp.Interface)
	if err != nil {
		return fmt.Errorf("find device %s: %w", hp.Interface, err)
	}
	p := &directPort{Port: hp, device: end.Attrs().Index, index: len(f.ports)}
	if err := nl.QdiscAdd(ingress(p)); err != nil {
		return fmt.Errorf("add clsact: %w", err)
	}
	f.ports = append(f.ports, p)
	for _, other := range f.ports[:p.index] {
		for _, ends := range [][2]*directPort{{other, p}, {p, other}} {
			if err := nl.FilterAdd(shortcut(ends[0], ends[1])); err != nil {
				return fmt.Errorf("add a filter: %w", err)
			}
		}
	}
	return nil
}

// ingress returns the clsact queue that holds the port's filters.
func ingress(p *directPort) netlink.Qdisc {
	return &netlink.Clsact{
		LinkIndex: p.device, Handle: netlink.MakeHandle(0xffff, 0), Parent: netlink.HANDLE_CLSACT}
}

// Each destination's filter has a unique priority, which identifies it later. Filters that pass packets to the switch
// come first.
const (
	detourPriority   = 1
	shortcutPriority = 1 << 14
)

// shortcut returns the filter that hands packets of the path to the destination's cable.
func shortcut(from, to *directPort) *netlink.U32 {
	f := destinationFilter(from, to, shortcutPriority+to.index)
	f.Actions = []netlink.Action{netlink.NewMirredAction(to.device)}
	return f
}

// detour returns the filter that lets packets of the path pass on to the switch.
func detour(from, to *directPort) *netlink.U32 {
	f := destinationFilter(from, to, detourPriority+to.index)
	f.ClassId = netlink.MakeHandle(1, 1) // any: without one the next filter would be asked
	return f
}

// destinationFilter returns a filter at from's ingress that matches to's address, at byte 16 of the IPv4 header.
func destinationFilter(from, to *directPort, priority int) *netlink.U32 {
	a := to.Addr.As4()
	return &netlink.U32{
		LinkIndex: from.device, Parent: netlink.HANDLE_MIN_INGRESS, Priority: uint16(priority),
		Protocol: unix.ETH_P_IP,
		Sel: &netlink.TcU32Sel{
			Flags: netlink.TC_U32_TERMINAL,
			Keys:  []netlink.TcU32Key{{Mask: 0xffffffff, Val: binary.BigEndian.Uint32(a[:]), Off: 16}},
		},
	}
}

// Apply implements link.Fabric. It gives the switch a path's new shape before routing that path through the switch.
func (f *DirectFabric) Apply(ctx context.Context, m link.Matrix) error {
	f.mu.Lock()
	defer f.mu.Unlock()
	if err := f.Fabric.Apply(ctx, m); err != nil {
		return err
	}
	if err := f.inHub(func(nl *netlink.Handle) error { return f.routePaths(nl, m) }); err != nil {
		return fmt.Errorf("apply shapes: %w", err)
	}
	return nil
}

var _ link.HostLimiter = (*DirectFabric)(nil)

// LimitHosts limits the hosts' rate in the switch, and routes every path through it from then on.
func (f *DirectFabric) LimitHosts(ctx context.Context, rate uint64) error {
	f.mu.Lock()
	defer f.mu.Unlock()
	if err := f.Fabric.LimitHosts(ctx, rate); err != nil {
		return err
	}
	f.limited = true
	var hosts []string
	for _, p := range f.ports {
		hosts = append(hosts, p.Name)
	}
	return f.inHub(func(nl *netlink.Handle) error { return f.routePaths(nl, link.Cut(hosts, hosts)) })
}

// routePaths routes paths that have a shape through the switch, and the others around it.
func (f *DirectFabric) routePaths(nl *netlink.Handle, m link.Matrix) error {
	for name, shape := range m {
		shaped := f.limited || shape != link.Shape{}
		if f.shaped[name] == shaped {
			continue
		}
		d := detour(f.port(name.From), f.port(name.To))
		change := nl.FilterDel
		if shaped {
			change = nl.FilterAdd
		}
		if err := change(d); err != nil {
			return fmt.Errorf("path %s: change its way: %w", name, err)
		}
		f.shaped[name] = shaped
	}
	return nil
}

// port returns the port of an attached host.
func (f *DirectFabric) port(name string) *directPort {
	return f.ports[slices.IndexFunc(f.ports, func(p *directPort) bool { return p.Name == name })]
}

// Counters implements link.Fabric. It adds the packets that bypassed the switch to the switch's counters.
func (f *DirectFabric) Counters(ctx context.Context) (map[link.Path]link.Counters, error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	m, err := f.Fabric.Counters(ctx)
	if err != nil {
		return nil, err
	}
	if m == nil {
		m = map[link.Path]link.Counters{}
	}
	if err := f.inHub(func(nl *netlink.Handle) error { return f.addKernelCounters(nl, m) }); err != nil {
		return nil, fmt.Errorf("read counters: %w", err)
	}
	return m, nil
}

// addKernelCounters adds the packets that the kernel carried.
func (f *DirectFabric) addKernelCounters(nl *netlink.Handle, m map[link.Path]link.Counters) error {
	for _, from := range f.ports {
		end := &netlink.GenericLink{Index: from.device}
		filters, err := host.DumpConsistently(func() ([]netlink.Filter, error) {
			return nl.FilterList(end, netlink.HANDLE_MIN_INGRESS)
		})
		if err != nil {
			return fmt.Errorf("list the filters of %s: %w", from.Name, err)
		}
		for _, x := range filters {
			u, ok := x.(*netlink.U32)
			if !ok || len(u.Actions) == 0 || u.Actions[0].Attrs().Statistics == nil {
				continue
			}
			s := u.Actions[0].Attrs().Statistics.Basic
			if s.Packets == 0 {
				continue
			}
			name := link.Path{From: from.Name, To: f.ports[int(u.Priority)-shortcutPriority].Name}
			c := m[name]
			c.Packets += uint64(s.Packets)
			c.Bytes += s.Bytes
			m[name] = c
		}
	}
	return nil
}

// Describe returns a description of the backend.
func (f *DirectFabric) Describe() Description {
	d := f.Fabric.Describe()
	d.Backend = DirectName
	d.Ports = "redirection by the kernel for perfect wires, packet sockets for all others"
	return d
}

// Close removes the shortcuts, so that no packet passes any more, and ends the switch. Closing again
// does nothing more.
func (f *DirectFabric) Close() error {
	f.mu.Lock()
	defer f.mu.Unlock()
	var errs []error
	for _, p := range f.ports {
		err := f.inHub(func(nl *netlink.Handle) error { return nl.QdiscDel(ingress(p)) })
		isErr := func(target error) bool { return errors.Is(err, target) }
		goneWithHost := slices.ContainsFunc([]error{unix.ENODEV, unix.EINVAL, unix.ENOENT, host.ErrClosed}, isErr)
		if err != nil && !goneWithHost {
			errs = append(errs, fmt.Errorf("disconnect %s: %w", p.Name, err))
		}
	}
	f.ports = nil
	return errors.Join(append(errs, f.Fabric.Close())...)
}

// inHub runs fn in the hub's namespace; it fails if the hub is closed.
func (f *DirectFabric) inHub(fn func(*netlink.Handle) error) error {
	return f.hub.Do(func() error { return fn(f.hub.Netlink()) })
}
