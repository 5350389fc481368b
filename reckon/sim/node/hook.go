package node

import (
	"time"

	"github.com/reckon-bench/reckon/reckon/sim/disk"
)

// This file has the node's fault hooks.

// hookState is what has been done to a node.
type hookState struct {
	thaw  func() // of FreezeAfter
	left  uint64 // events until then; 0: none is planned
	holds int

	frozen   time.Duration // for so long, before the present freeze
	frozenAt time.Duration // by the host's clock
}

// Kill ends the program as SIGKILL does: the disk's cache stays. A start that is due is called off.
func (n *Node) Kill() {
	n.kills++
	n.gaveUp = false
	if n.state == Running {
		n.stop(Stopped)
	}
}

// Reboot kills the program and starts it again at once.
func (n *Node) Reboot() {
	n.Kill()
	n.Start(0)
}

// PowerCut ends the program and loses the disk's cache, but for what the cut leaves. The node is
// off until it is started.
func (n *Node) PowerCut(c disk.Cut) {
	n.stop(Off)
	n.Disk.PowerCut(c)
}

// Freeze holds back all of the node's work until thaw is called, as SIGSTOP does: messages, timers
// and completions wait.
func (n *Node) Freeze() (thaw func()) {
	if n.holds++; n.holds == 1 {
		n.frozenAt = n.Steady()
	}
	release := n.loop.Hold(n.ID)
	done := false
	return func() {
		if !done {
			done = true
			if n.holds--; n.holds == 0 {
				n.frozen += n.Steady() - n.frozenAt
			}
			release()
		}
	}
}

// Frozen reports whether the node's work is kept back.
func (n *Node) Frozen() bool { return n.holds > 0 }

// FreezeAfter freezes the node once it has handled so many more events, in the middle of whatever
// it is doing. Thaw lets it go on, or cancels the plan.
func (n *Node) FreezeAfter(events uint64) (thaw func()) {
	n.left = max(events, 1)
	return func() {
		n.left = 0
		if n.thaw != nil {
			n.thaw()
			n.thaw = nil
		}
	}
}

func (n *Node) countdown() {
	if n.left == 0 {
		return
	}
	if n.left--; n.left == 0 {
		n.thaw = n.Freeze()
	}
}

// SwapDisks exchanges the disks of two nodes, both of which are stopped.
func SwapDisks(a, b *Node) {
	a.Disk, b.Disk = b.Disk, a.Disk
	a.Disk.SetOwner(a.ID)
	b.Disk.SetOwner(b.ID)
}

// Memory returns what the program holds; ok is false where none runs or it cannot report it.
func (n *Node) Memory() (m Memory, ok bool) {
	a, ok := n.program.(MemoryReporter)
	if !ok {
		return Memory{}, false
	}
	return a.Memory(), true
}
