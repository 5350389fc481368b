package sim

import (
	"errors"
	"fmt"
	"path"
	"slices"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/sim/node"
	"github.com/reckon-bench/reckon/reckon/sim/world"
)

// injectDiskFault injects a fault of real disks into the node's disk, through the fault hook that simulates it.
func (c *Cluster) injectDiskFault(n *node.Node, t reckon.DiskFault) (activeFault, error) {
	switch t.Kind {
	case reckon.DiskSlow:
		if t.Times != "" {
			return c.ofDisk(n, "slow-syncs "+t.Times, "each sync takes one of the measured times")
		}
		seen := fmt.Sprintf("each sync takes %v longer", t.Delay)
		if t.Spread > 0 {
			seen += fmt.Sprintf(", plus a random time of %v on average", t.Spread)
		}
		return c.ofDisk(n, fmt.Sprintf("slow-syncs %v %v", t.Delay, t.Spread), seen)
	case reckon.DiskStalled:
		return c.ofDisk(n, "stall", "its requests are not answered")
	case reckon.DiskLying:
		return c.ofDisk(n, "ignore-syncs", "its syncs put nothing on the medium")
	case reckon.DiskTearing:
		return c.ofDisk(n, "torn-cuts", "a power cut leaves any part of its cache")
	case reckon.DiskFailing:
		return c.ofDisk(n, fmt.Sprintf("fail %v", t.Share), "its requests fail")
	case reckon.DiskFull:
		return c.ofDisk(n, "fill", "it is full")
	case reckon.DiskBadSector:
		return c.ofLog(n, "bad-sector", "the first sector of %s cannot be read")
	case reckon.DiskRot:
		return c.ofLog(n, "rot", "a bit of %s is wrong")
	}
	return activeFault{}, errors.New("simulated disks do not support this fault")
}

// ofDisk calls a fault hook of the node's disk.
func (c *Cluster) ofDisk(n *node.Node, words, seen string) (activeFault, error) {
	call, err := world.ParseCall(n.Name + " disk " + words)
	if err != nil {
		return activeFault{}, err
	}
	mend, _, err := call.Apply(c.World)
	return activeFault{mend, seen, []string{call.String()}}, err
}

// logFile returns the file that stands for the node's log, and the argument by which a fault hook finds it. For the
// built-in stores that is the newest segment, and for any other store the largest file. Both are "" without any data.
func logFile(n *node.Node) (name, argument string) {
	segments := append(n.Disk.List("wal"), n.Disk.List("gossip")...)
	if len(segments) > 0 {
		name = slices.Max(segments)
		return name, path.Dir(name) // a reduced scenario may have other segments
	}
	largest := 0
	for _, file := range n.Disk.Files() {
		size, _ := n.Disk.Size(file)
		if size > largest {
			name = file
			largest = size
		}
	}
	return name, name
}

// ofLog calls a fault hook for the node's log, and restarts the node, which reads its log only then.
func (c *Cluster) ofLog(n *node.Node, hook, seen string) (activeFault, error) {
	name, argument := logFile(n)
	if name == "" {
		return activeFault{}, errors.New("it has no log on its disk")
	}
	h, err := c.ofDisk(n, hook+" "+argument, fmt.Sprintf(seen, name))
	if err == nil {
		if c.up[n.Name] {
			c.up[n.Name] = false
			c.Event(history.NewDown(n.Name, errors.New("killed")))
		}
		n.Reboot()
		h.calls = append(h.calls, n.Name+" reboot")
	}
	return h, err
}
