package capture

import (
	"fmt"
	"net/netip"
	"time"

	"github.com/reckon-bench/reckon/reckon/link"
)

// A hostFile is one host's file while it is written.
type hostFile struct {
	host    string
	addr    netip.Addr
	names   map[netip.Addr]string
	ring    *ring
	file    *Writer
	started int64
	ended   int64 // packets from then on are not written; 0 while the capture runs
	err     error // of writing the file, after which nothing more is written

	seen  int             // how many changes have been applied
	notes []string        // for the next packet
	cut   map[string]bool // hosts to which the path is cut
}

// behind reports whether the ring still has packets from before the end.
func (f *hostFile) behind() bool { return f.ring.ready() && f.ring.earliest() < f.ended }

// write writes the packet with the comments that belong on it.
func (f *hostFile) write(k Packet, o *updates) {
	f.applyChanges(k.At, o.changes)
	if f.err != nil || f.ended != 0 && k.At >= f.ended {
		return
	}
	k.Comments = f.notes
	f.notes = nil
	if to, ok := f.cutTo(k); ok {
		k.Comments = append(k.Comments, fmt.Sprintf("lost: %s is cut", link.Path{From: f.host, To: to}))
	}
	if d, ok := o.takeDrop(f.host, k); ok {
		k.Comments = append(k.Comments, describe(d))
	}
	f.err = f.file.Packet(k)
}

// applyChanges applies the changes up to the given instant.
func (f *hostFile) applyChanges(at int64, changes []change) {
	for ; f.seen < len(changes) && changes[f.seen].At <= at; f.seen++ {
		c := changes[f.seen]
		if c.Note != "" {
			f.notes = append(f.notes, time.Unix(0, c.At).UTC().Format("15:04:05.000000 UTC  ")+c.Note)
		}
		if c.Cut == nil {
			continue
		}
		f.cut = map[string]bool{}
		for _, path := range c.Cut {
			if path.From == f.host {
				f.cut[path.To] = true
			}
		}
	}
}

// cutTo returns the packet's destination, and reports whether the path to it is cut.
func (f *hostFile) cutTo(k Packet) (to string, lost bool) {
	if k.Direction != Outbound || len(f.cut) == 0 {
		return "", false
	}
	if !isIPv4(k.Data) {
		return "", false
	}
	const destination = etherLen + 16 // RFC 791
	to = f.names[netip.AddrFrom4([4]byte(k.Data[destination:]))]
	return to, f.cut[to]
}

const etherLen = 14

// isIPv4 reports whether the Ethernet frame has an IPv4 header.
func isIPv4(frame []byte) bool {
	return len(frame) >= etherLen+20 && frame[12] == 0x08 && frame[13] == 0x00
}

// close ends the file. Notes after its last packet go into its statistics.
func (f *hostFile) close() Counts {
	received, dropped := f.ring.counts()
	a := Counts{Host: f.host, Packets: f.file.packets, Dropped: dropped, Unwritten: f.file.unwritten}
	if f.err == nil {
		f.err = f.file.Close(Stats{Start: f.started, End: f.ended, Received: received, Dropped: dropped, Comments: f.notes})
	}
	if f.err != nil {
		a.Error = f.err.Error()
	}
	a.Bytes = f.file.written
	return a
}
