package cluster

import (
	"fmt"

	"github.com/reckon-bench/reckon/reckon/link"
)

// oversizeOrders returns orders for packets one byte above the MTU, for each uncut path that has an MTU.
func oversizeOrders(m linkSnapshot, paths []link.Path) (orders []Order) {
	for _, p := range paths {
		if mtu := m.links[p].MTU; mtu > 0 && !m.links[p].Cut {
			orders = append(orders, Order{Path: p, N: link.ProbeTooLarge, Size: mtu + 1})
		}
	}
	return orders
}

// checkOversizeDropped returns an error if a packet above its path's MTU arrived. Other probes check that small packets
// arrive.
func (v *Verifier) checkOversizeDropped(m linkSnapshot, large []*Train, unchanged map[*Train]bool) (string, error) {
	var dropped []*Train
	for _, t := range large {
		if !unchanged[t] {
			continue
		}
		if sent, delays := v.Prober.Delays(t); len(delays) > 0 {
			return "", fmt.Errorf("%d of %d packets of %d bytes came through %s, whose MTU is %d",
				len(delays), sent, t.Size, t.Path, m.links[t.Path].MTU)
		}
		dropped = append(dropped, t)
	}
	if len(dropped) == 0 {
		return "", nil
	}
	return fmt.Sprintf("packets of %d bytes vanished on %s", dropped[0].Size, pathList(dropped)), nil
}

// healedMTUOrders returns orders for packets that were too large for the removed overlay and must now pass.
func healedMTUOrders(m linkSnapshot, overlay link.Matrix, paths []link.Path) (orders []Order) {
	for _, p := range paths {
		size := overlay[p].MTU + 1
		shape := m.links[p]
		fits := shape.MTU == 0 || size <= shape.MTU
		if overlay[p].MTU > 0 && !shape.Cut && fits {
			orders = append(orders, Order{Path: p, N: probesToPass(shape), Size: size})
		}
	}
	return orders
}

// checkLargePass returns an error if none of a train's large packets arrived on a path that should have passed them.
func (v *Verifier) checkLargePass(m linkSnapshot, large []*Train, unchanged map[*Train]bool) (string, error) {
	var through []*Train
	for _, t := range large {
		sent, delays := v.Prober.Delays(t)
		if len(delays) == 0 && unchanged[t] && !v.cutSince(m, t.Path) {
			return "", fmt.Errorf("none of %d packets of %d bytes came through %s, which lets them pass again",
				sent, t.Size, t.Path)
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
