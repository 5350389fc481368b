package host

import (
	"encoding/binary"
	"errors"
	"fmt"
	"os"

	"github.com/google/nftables"
	"github.com/google/nftables/expr"
	"golang.org/x/sys/unix"

	"github.com/reckon-bench/reckon/reckon/worker"
)

// Offsets in the IPv4 header, and in the headers of TCP and UDP.
const (
	sourceAt, destinationAt = 12, 16
	destinationPortAt       = 2
)

// Redirect translates the destinations of connections that the host opens, until the host ends. Unlike a proxy, this
// leaves one connection from end to end, on which faults have their usual effect.
func Redirect(h *Host, redirects []worker.Redirect) error {
	if len(redirects) == 0 {
		return nil
	}
	if err := h.Do(func() error { return addRedirects(redirects) }); err != nil {
		return fmt.Errorf("redirect ports on %s, which needs NAT in the kernel's nftables: %w", h.Name(), err)
	}
	return nil
}

func addRedirects(redirects []worker.Redirect) error {
	c, err := nftables.New(nftables.AsLasting())
	if err != nil {
		return err
	}
	defer c.CloseLasting()
	table := c.AddTable(&nftables.Table{Family: nftables.TableFamilyIPv4, Name: "reckon_redirect"})
	chain := func(name string, hook *nftables.ChainHook, priority *nftables.ChainPriority) *nftables.Chain {
		return c.AddChain(&nftables.Chain{
			Name: name, Table: table, Type: nftables.ChainTypeNAT, Hooknum: hook, Priority: priority,
		})
	}
	output := chain("output", nftables.ChainHookOutput, nftables.ChainPriorityNATDest)
	leaving := chain("leaving", nftables.ChainHookPostrouting, nftables.ChainPriorityNATSource)
	c.AddRule(&nftables.Rule{Table: table, Chain: leaving, Exprs: masqueradeLoopback()})
	for _, r := range redirects {
		c.AddRule(&nftables.Rule{Table: table, Chain: output, Exprs: translateDestination(r)})
		if err := c.Flush(); err != nil { // one batch of all would overflow the socket
			return err
		}
	}
	// Both settings belong to the host's network namespace. The second keeps translating segments that arrive late.
	return errors.Join(os.WriteFile("/proc/sys/net/ipv4/conf/all/route_localnet", []byte("1"), 0),
		os.WriteFile("/proc/sys/net/netfilter/nf_conntrack_tcp_be_liberal", []byte("1"), 0))
}

// masqueradeLoopback gives the host's own address to packets from 127.0.0.0/8 that leave it.
func masqueradeLoopback() []expr.Any {
	return []expr.Any{
		&expr.Payload{DestRegister: 1, Base: expr.PayloadBaseNetworkHeader, Offset: sourceAt, Len: 1},
		&expr.Cmp{Op: expr.CmpOpEq, Register: 1, Data: []byte{127}},
		&expr.Payload{DestRegister: 1, Base: expr.PayloadBaseNetworkHeader, Offset: destinationAt, Len: 1},
		&expr.Cmp{Op: expr.CmpOpNeq, Register: 1, Data: []byte{127}},
		&expr.Masq{},
	}
}

func translateDestination(r worker.Redirect) []expr.Any {
	protocol := byte(unix.IPPROTO_TCP)
	if r.UDP {
		protocol = unix.IPPROTO_UDP
	}
	return []expr.Any{
		&expr.Meta{Key: expr.MetaKeyL4PROTO, Register: 1},
		&expr.Cmp{Op: expr.CmpOpEq, Register: 1, Data: []byte{protocol}},
		&expr.Payload{DestRegister: 1, Base: expr.PayloadBaseNetworkHeader, Offset: destinationAt, Len: 4},
		&expr.Cmp{Op: expr.CmpOpEq, Register: 1, Data: r.From.Addr().AsSlice()},
		&expr.Payload{DestRegister: 1, Base: expr.PayloadBaseTransportHeader, Offset: destinationPortAt, Len: 2},
		&expr.Cmp{Op: expr.CmpOpEq, Register: 1, Data: binary.BigEndian.AppendUint16(nil, r.From.Port())},
		&expr.Immediate{Register: 1, Data: r.To.Addr().AsSlice()},
		&expr.Immediate{Register: 2, Data: binary.BigEndian.AppendUint16(nil, r.To.Port())},
		&expr.NAT{Type: expr.NATTypeDestNAT, Family: unix.NFPROTO_IPV4, RegAddrMin: 1, RegProtoMin: 2},
	}
}
