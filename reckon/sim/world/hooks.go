package world

import (
	"errors"
	"fmt"
	"slices"

	"github.com/reckon-bench/reckon/reckon/link"
	"github.com/reckon-bench/reckon/reckon/sim/network"
	"github.com/reckon-bench/reckon/reckon/sim/node"
)

// This file has the fault hooks that need more than one component.

// Node returns the member or spare host of that name, nil where there is none.
func (w *World) Node(name string) *node.Node {
	for _, all := range [][]*node.Node{w.Nodes, w.Spares} {
		if i := slices.IndexFunc(all, func(n *node.Node) bool { return n.Name == name }); i >= 0 {
			return all[i]
		}
	}
	return nil
}

// Clone starts a copy of the node on a spare host, on a copy of its disk: a backup that was restored
// while the original is still there. Both have one identity, and both get what is sent to it.
func (w *World) Clone(n *node.Node) (over func(), err error) {
	system, ok := w.system.(node.Cloner)
	if !ok {
		return nil, errors.New("its members have no identity that a copy could share")
	}
	for _, t := range w.Spares {
		if t.State() == node.Running || w.clones[t.ID] {
			continue
		}
		w.clones[t.ID] = true
		t.Disk = n.Disk.Clone(t.ID, t.Name)
		apart := system.Clone(t.ID, n.ID)
		t.Start(w.Boot)
		return func() {
			t.Kill()
			apart()
			delete(w.clones, t.ID)
		}, nil
	}
	return nil, errors.New("there is no spare host for a copy")
}

// Forge delivers, over the path, a message that its sender never sent.
func (w *World) Forge(kind string, p link.Path) error {
	system, ok := w.system.(node.Forger)
	from := w.Network.Number(p.From)
	to := w.Network.Number(p.To)
	switch {
	case !ok:
		return errors.New("its members send each other nothing that could be made up")
	case from < 0 || to < 0 || from >= len(w.Nodes) || to >= len(w.Nodes):
		return fmt.Errorf("%s: must lead from one member to another", p)
	}
	m := Member(w.Nodes[to])
	if m == nil {
		return nil // nobody hears it
	}
	payload, err := system.Forge(kind, from, to, m.Status().Term)
	if err == nil {
		w.Network.Inject(network.Packet{From: from, To: to, Size: 100, Payload: payload})
	}
	return err
}

// Differ returns where the logs on the disks of the two nodes have different committed entries, nil
// where they match as far as both reach.
func (w *World) Differ(a, b *node.Node) error {
	system, ok := w.system.(node.Mirror)
	if !ok {
		return errors.New("its members keep no copies of one log")
	}
	return system.Differ(a.ID, b.ID)
}
