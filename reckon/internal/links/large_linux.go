package links

import (
	"fmt"

	"github.com/reckon-bench/reckon/reckon/expect"
	"github.com/reckon-bench/reckon/reckon/link"
)

// oversizeOrders returns orders for packets one byte above the MTU, for each uncut path that has an MTU.
func oversizeOrders(m linkSnapshot, paths []link.Path) (orders []Order) {
	for _, p := range paths {
		if mtu := m.links[p].MTU; mtu > 0 && !m.links[p].Cut {
			orders = append(orders, Order{Path: p, N: expect.TooLarge, Size: mtu + 1})
		}
	}
	return orders
}

// checkOversizeDropped returns an error if a packet above its path's MTU arrived. Other probes check that small packets
// arrive.
func (v *Verifier) checkOversizeDropped(m linkSnapshot, large []*Train, met map[*Train]bool) (string, error) {
	var gone []*Train
	for _, t := range large {
		if !met[t] {
			continue
		}
		if sent, delays := v.Prober.Account(t); len(delays) > 0 {
			return "", fmt.Errorf("%d of %d packets of %d bytes came through %s, whose MTU is %d", len(delays), sent, t.Size, t.Path, m.links[t.Path].MTU)
		}
		gone = append(gone, t)
	}
	if len(gone) == 0 {
		return "", nil
	}
	return fmt.Sprintf("packets of %d bytes vanished on %s", gone[0].Size, pathList(gone)), nil
}

// healedMTUOrders returns orders for packets that were too large for the removed overlay and must now pass.
func healedMTUOrders(m linkSnapshot, overlay link.Matrix, paths []link.Path) (orders []Order) {
	for _, p := range paths {
		size, now := overlay[p].MTU+1, m.links[p]
		if size > 1 && !now.Cut && (now.MTU == 0 || size <= now.MTU) {
			orders = append(orders, Order{Path: p, N: probesToPass(now), Size: size})
		}
	}
	return orders
}

// checkLargePass returns an error if none of a train's large packets arrived on a path that has not changed since m.
func (v *Verifier) checkLargePass(m linkSnapshot, large []*Train) (string, error) {
	var through []*Train
	for _, t := range large {
		sent, delays := v.Prober.Account(t)
		if len(delays) == 0 && v.unchangedSince(m, t.Path) {
			return "", fmt.Errorf("none of %d packets of %d bytes came through %s, which lets them pass again", sent, t.Size, t.Path)
		}
		if len(delays) > 0 {
			through = append(through, t)
		}
	}
	if len(through) == 0 {
		return "", nil
	}
	return fmt.Sprintf("packets of %d bytes pass %s", through[0].Size, pathList(through)), nil
}
