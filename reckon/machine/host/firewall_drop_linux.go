package host

import (
	"encoding/binary"
	"fmt"
	"net/netip"
	"slices"

	"github.com/google/nftables"
	"github.com/google/nftables/expr"
	"golang.org/x/sys/unix"
)

// A FilteredConnection is a TCP connection as one of its hosts sees it on the wire.
type FilteredConnection struct{ Local, Remote netip.AddrPort }

const (
	sourcePortAt = 0
	dynsetDelete = 2       // NFT_DYNSET_OP_DELETE, since Linux 5.4
	maxDropped   = 1 << 24 // connections of one host; the kernel's default is 65,535
	maxElements  = 1000    // of one message, whose attributes hold at most 64 KiB
)

// Drop makes the host discard every segment that arrives on the connections, until the host ends. A new connection
// works even if it has the same ports.
//
// Call it for both hosts of a connection. Outgoing segments are not discarded, because TCP would notice that.
func Drop(h *Host, connections []FilteredConnection) error {
	for chunk := range slices.Chunk(connections, maxElements) {
		if err := transact(h, func(c *nftables.Conn) error { return addDropped(c, chunk) }); err != nil {
			return fmt.Errorf("drop connections of %s: %w", h.Name(), err)
		}
	}
	return nil
}

// addDropped adds the connections to the host's one set, and replaces the rules that use it.
func addDropped(c *nftables.Conn, connections []FilteredConnection) error {
	table := c.AddTable(&nftables.Table{Family: nftables.TableFamilyIPv4, Name: "reckon_drop"})
	set := &nftables.Set{
		Table: table, ID: 1, Name: "dropped", Dynamic: true, Size: maxDropped,
		KeyType: nftables.MustConcatSetType(nftables.TypeIPAddr, nftables.TypeInetService, nftables.TypeInetService),
	}
	var elements []nftables.SetElement
	for _, x := range connections {
		elements = append(elements, nftables.SetElement{Key: x.key()})
	}
	if err := c.AddSet(set, elements); err != nil {
		return err
	}
	setChain := func(name string, hook *nftables.ChainHook, priority *nftables.ChainPriority, rules ...[]expr.Any) {
		chain := c.AddChain(&nftables.Chain{
			Name: name, Table: table, Type: nftables.ChainTypeFilter, Hooknum: hook, Priority: priority,
		})
		c.FlushChain(chain)
		for _, r := range rules {
			c.AddRule(&nftables.Rule{Table: table, Chain: chain, Exprs: r})
		}
	}
	remove := []expr.Any{&expr.Dynset{SrcRegKey: unix.NFT_REG32_00, SetName: set.Name, Operation: dynsetDelete}}
	drop := []expr.Any{
		&expr.Lookup{SourceRegister: unix.NFT_REG32_00, SetName: set.Name}, &expr.Verdict{Kind: expr.VerdictDrop},
	}
	// The priorities put both chains on the wire's side of Redirect's translation.
	arriving := loadKey(sourceAt, sourcePortAt, destinationPortAt)
	setChain("arriving", nftables.ChainHookPrerouting, nftables.ChainPriorityRaw,
		slices.Concat(matchSYN(), arriving, remove), slices.Concat(matchTCP(), arriving, drop))
	setChain("leaving", nftables.ChainHookPostrouting, nftables.ChainPrioritySELinuxLast,
		slices.Concat(matchSYN(), loadKey(destinationAt, destinationPortAt, sourcePortAt), remove))
	return nil
}

// key returns the remote address, the remote port and the local port, each padded to four bytes.
func (c FilteredConnection) key() []byte {
	key := c.Remote.Addr().AsSlice()
	for _, port := range []uint16{c.Remote.Port(), c.Local.Port()} {
		key = append(binary.BigEndian.AppendUint16(key, port), 0, 0)
	}
	return key
}

// loadKey loads the key of a segment's connection from these offsets of its headers.
func loadKey(remoteAddr, remotePort, localPort uint32) []expr.Any {
	const ip, tcp = expr.PayloadBaseNetworkHeader, expr.PayloadBaseTransportHeader
	return []expr.Any{
		&expr.Payload{DestRegister: unix.NFT_REG32_00, Base: ip, Offset: remoteAddr, Len: 4},
		&expr.Payload{DestRegister: unix.NFT_REG32_01, Base: tcp, Offset: remotePort, Len: 2},
		&expr.Payload{DestRegister: unix.NFT_REG32_02, Base: tcp, Offset: localPort, Len: 2},
	}
}
