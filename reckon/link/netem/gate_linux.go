package netem

import (
	"cmp"
	"fmt"
	"math"
	"time"

	"github.com/vishvananda/netlink"
	"golang.org/x/sys/unix"

	"github.com/reckon-bench/reckon/reckon/link"
)

// A gate limits the bytes that wait for the rate of a netem queue behind it. It consists of the queues of one device:
//
//	netem -> htb with one class -> bfifo
//
// netem cannot limit those bytes itself, because its limit counts packets, and includes those that are being delayed.
// The class is a token bucket with the same rate: while it has tokens, packets pass at once and wait in the queue
// behind the gate, which gives each its exact transmission time. The rest wait in the bfifo, or are dropped. Unlike a
// policer or tbf, an htb class gets no new tokens when its rate changes, as it often does in a trace.
type gate struct {
	device     netlink.Link
	isBypassed bool // a filter sends the packets past the class
}

// Handles on a gate's device, below the root queue.
const (
	gateQueue = 2 << 16
	gateClass = gateQueue | 1
	gateFIFO  = 3 << 16
)

func (g *gate) place(handle, parent uint32) place {
	return place{device: g.device.Attrs().Index, handle: handle, parent: parent}
}

// narrows reports whether the new rate is lower than the old one. A rate of 0 is no limit.
func narrows(old, now uint64) bool { return cmp.Or(now, math.MaxUint64) < cmp.Or(old, math.MaxUint64) }

// maxBucketTime is the most tokens that the kernel's buckets collect.
const maxBucketTime = time.Minute

// gateOptions returns the options of the class and of its bfifo, which together hold link.QueueBytes. The bfifo's
// part is small, because its packets leave at the new rate after a change, while those behind the gate keep their
// time.
func gateOptions(rate uint64) (class, fifo []byte) {
	if rate == 0 {
		return bucketOptions(unlimited, maxBucketTime), encodeUint32s(maxQueueLimit) // any later bucket starts full
	}
	const minFIFO = 16 * 1500
	limit := link.QueueBytes(rate)
	inFIFO := min(max(limit/10, minFIFO), maxQueueLimit)
	tokens := min(link.TransmissionTime(limit-inFIFO, rate), maxBucketTime)
	return bucketOptions(max(rate/8, 1), tokens), encodeUint32s(uint32(inFIFO))
}

// addQueues gives the device the queues of an open gate.
func (g *gate) addQueues(f *Fabric) error {
	class, fifo := gateOptions(0)
	unlimited := queue{limit: maxQueueLimit}.options()
	if err := f.tc.ipQueue(create, g.place(root, netlink.HANDLE_ROOT), "netem", unlimited); err != nil {
		return fmt.Errorf("add the queues: %w", err)
	}
	if err := f.tc.queue(create, g.place(gateQueue, root|1), "htb", htbOptions(gateClass&0xffff)); err != nil {
		return fmt.Errorf("add the queues: %w", err)
	}
	if err := f.tc.class(create, g.place(gateClass, gateQueue), "htb", class); err != nil {
		return fmt.Errorf("add the queues: %w", err)
	}
	if err := f.tc.queue(create, g.place(gateFIFO, gateClass), "bfifo", fifo); err != nil {
		return fmt.Errorf("add the queues: %w", err)
	}
	return nil
}

// setRate gives the gate a rate in bits a second, or opens it if that is 0.
func (g *gate) setRate(f *Fabric, rate uint64) error {
	class, fifo := gateOptions(rate)
	if err := f.tc.class(change, g.place(gateClass, gateQueue), "htb", class); err != nil {
		return fmt.Errorf("change the gate: %w", err)
	}
	if err := f.tc.queue(change, g.place(gateFIFO, gateClass), "bfifo", fifo); err != nil {
		return fmt.Errorf("change the gate's queue: %w", err)
	}
	return g.setBypass(f, rate == 0)
}

// setBypass lets packets pass the class, or sends them through it. A class that is out of tokens sleeps until its old
// rate has made new ones, so a higher rate alone would not open it in time.
func (g *gate) setBypass(f *Fabric, isOpen bool) error {
	if isOpen == g.isBypassed {
		return nil
	}
	bypass := &netlink.U32{ // without keys, it matches every packet
		LinkIndex: g.device.Attrs().Index, Parent: gateQueue, Priority: pathFilterPriority, Protocol: unix.ETH_P_IP,
		ClassId: gateQueue,
	}
	err := withNetlink(f.hub, func(nl *netlink.Handle) error {
		if isOpen {
			return nl.FilterAdd(bypass)
		}
		return nl.FilterDel(bypass)
	})
	if err != nil {
		return fmt.Errorf("change the gate's bypass: %w", err)
	}
	g.isBypassed = isOpen
	return nil
}

// drops returns how many packets did not fit, given the statistics of all queues.
func (g *gate) drops(queues map[place]statistics) uint32 { return queues[g.place(gateFIFO, 0)].drops }
