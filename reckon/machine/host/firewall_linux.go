package host

import (
	"fmt"
	"net/netip"
	"slices"
	"sync/atomic"

	"github.com/google/nftables"
	"github.com/google/nftables/expr"
	"golang.org/x/sys/unix"
)

// Flags of a TCP segment (RFC 9293, section 3.1), and where they are in its header.
const (
	flagsAt = 13
	flagSYN = 0x02
	flagACK = 0x10
)

// Refuse has the host answer every new TCP connection from another host with a RST, while those that
// exist go on. accept ends that; so does the end of the host.
func Refuse(h *Host) (accept func() error, err error) { return refuse(h, nil) }

// RefuseFrom is like Refuse, for connections from the sources only.
func RefuseFrom(h *Host, sources []netip.Addr) (accept func() error, err error) {
	return refuse(h, append([]netip.Addr{}, sources...))
}

// refuse refuses connections from the sources, or from all hosts if sources is nil.
func refuse(h *Host, sources []netip.Addr) (accept func() error, err error) {
	accept, err = rule(h, "refuse", nftables.ChainHookInput, expr.MetaKeyIIFNAME, sources,
		append(matchSYN(), &expr.Reject{Type: unix.NFT_REJECT_TCP_RST})...)
	if err != nil {
		return nil, fmt.Errorf("refuse connections to %s: %w", h.Name(), err)
	}
	return accept, nil
}

// Silence has the host send nothing more to others but UDP, by which links are probed. What it has sent already
// arrives. speak ends that; so does the end of the host.
func Silence(h *Host) (speak func() error, err error) {
	speak, err = rule(h, "silence", nftables.ChainHookOutput, expr.MetaKeyOIFNAME, nil,
		&expr.Meta{Key: expr.MetaKeyL4PROTO, Register: 1},
		&expr.Cmp{Op: expr.CmpOpNeq, Register: 1, Data: []byte{unix.IPPROTO_UDP}},
		&expr.Verdict{Kind: expr.VerdictDrop},
	)
	if err != nil {
		return nil, fmt.Errorf("silence %s: %w", h.Name(), err)
	}
	return speak, nil
}

func matchTCP() []expr.Any {
	return []expr.Any{
		&expr.Meta{Key: expr.MetaKeyL4PROTO, Register: 1},
		&expr.Cmp{Op: expr.CmpOpEq, Register: 1, Data: []byte{unix.IPPROTO_TCP}},
	}
}

// matchSYN matches the first segment of a connection.
func matchSYN() []expr.Any {
	return append(matchTCP(),
		&expr.Payload{DestRegister: 1, Base: expr.PayloadBaseTransportHeader, Offset: flagsAt, Len: 1},
		&expr.Bitwise{SourceRegister: 1, DestRegister: 1, Len: 1, Mask: []byte{flagSYN | flagACK}, Xor: []byte{0}},
		&expr.Cmp{Op: expr.CmpOpEq, Register: 1, Data: []byte{flagSYN}},
	)
}

// transact makes the changes to the host's firewall atomically.
func transact(h *Host, changes func(*nftables.Conn) error) error {
	return h.Do(func() error {
		c, err := nftables.New()
		if err != nil {
			return err
		}
		if err := changes(c); err != nil {
			return err
		}
		return c.Flush()
	})
}

// tables numbers the tables. Each rule has its own, so that overlapping faults heal in any order.
var tables atomic.Uint64

// rule adds a rule for the host's packets from or to others, and returns a function that removes it. If sources is not
// nil, the rule applies only to packets from these addresses.
func rule(
	h *Host, name string, hook *nftables.ChainHook, interfaceName expr.MetaKey, sources []netip.Addr,
	does ...expr.Any,
) (undo func() error, err error) {
	table := &nftables.Table{Family: nftables.TableFamilyIPv4, Name: fmt.Sprintf("reckon_%s_%d", name, tables.Add(1))}
	err = transact(h, func(c *nftables.Conn) error {
		c.AddTable(table)
		chain := c.AddChain(&nftables.Chain{
			Name: name, Table: table, Type: nftables.ChainTypeFilter, Hooknum: hook, Priority: nftables.ChainPriorityFilter,
		})
		fromSources, err := matchSources(c, table, sources)
		c.AddRule(&nftables.Rule{Table: table, Chain: chain, Exprs: slices.Concat([]expr.Any{
			&expr.Meta{Key: interfaceName, Register: 1}, // the host's own programs reach each other by the loopback
			&expr.Cmp{Op: expr.CmpOpNeq, Register: 1, Data: append([]byte("lo"), make([]byte, unix.IFNAMSIZ-2)...)},
		}, fromSources, does)})
		return err
	})
	if err != nil {
		return nil, err
	}
	return func() error {
		if err := transact(h, func(c *nftables.Conn) error { c.DelTable(table); return nil }); err != nil {
			return fmt.Errorf("remove the rule %s from %s: %w", name, h.Name(), err)
		}
		return nil
	}, nil
}

// matchSources adds the sources to the table as a set, and matches their packets. For nil it matches all packets.
func matchSources(c *nftables.Conn, table *nftables.Table, sources []netip.Addr) ([]expr.Any, error) {
	if sources == nil {
		return nil, nil
	}
	set := &nftables.Set{Table: table, ID: 1, Name: "sources", KeyType: nftables.TypeIPAddr}
	var elements []nftables.SetElement
	for _, a := range sources {
		elements = append(elements, nftables.SetElement{Key: a.AsSlice()})
	}
	return []expr.Any{
		&expr.Payload{DestRegister: 1, Base: expr.PayloadBaseNetworkHeader, Offset: sourceAt, Len: 4},
		&expr.Lookup{SourceRegister: 1, SetName: set.Name, SetID: set.ID},
	}, c.AddSet(set, elements)
}

// CanRefuse returns an error where this machine's kernel cannot refuse connections.
func CanRefuse() error {
	h, err := New("refuse")
	if err != nil {
		return err
	}
	defer h.Close()
	accept, err := Refuse(h)
	if err != nil {
		return err
	}
	return accept()
}
