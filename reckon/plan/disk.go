package plan

import (
	"fmt"
	"slices"
	"strings"

	"github.com/reckon-bench/reckon/reckon"
)

// diskNeeds is what each kind of disk requires of the machine.
var diskNeeds = map[reckon.DiskKind]string{reckon.DiskFS: reckon.OwnDisks, reckon.DiskBlock: reckon.BlockDisks}

// recordDisksRequirement is the requirement of --record-disks.
var recordDisksRequirement = reckon.Requirement{Name: reckon.BlockDisks, By: "--record-disks"}

// Disk returns the kind of disk that members have: the one that --disk names, or the simplest that the faults need.
func (p *Plan) Disk() reckon.DiskKind {
	if p.Setting.Disk != "" {
		return p.Setting.Disk
	}
	return p.simplestDisk(func(target string) bool { return !slices.Contains(p.Setting.Clients, target) })
}

// ClientDisk returns the kind of disk that the worker on a client host has: the simplest that the faults on it need.
func (p *Plan) ClientDisk(host string) reckon.DiskKind {
	return p.simplestDisk(func(target string) bool { return target == host })
}

// simplestDisk returns the simplest kind of disk that meets the requirements with the selected targets.
func (p *Plan) simplestDisk(selects func(target string) bool) reckon.DiskKind {
	simplest := reckon.DiskDir
	for _, r := range p.Requires() {
		targets := strings.Split(strings.ReplaceAll(r.Target, " ", ""), ",")
		for kind, need := range diskNeeds {
			if r.Name == need && slices.ContainsFunc(targets, selects) && kind.Covers(simplest) {
				simplest = kind
			}
		}
	}
	return simplest
}

// checkNodeDirs returns an error if --node-dirs leaves out a node. It may name more, as for a matrix of cluster sizes.
func (p *Plan) checkNodeDirs() error {
	if n := len(p.Options.NodeDirList()); n > 0 && n < len(p.Members) {
		return fmt.Errorf("--node-dirs %s: want a directory for each of the %d nodes; repeat a name to share it",
			p.Options.NodeDirs, len(p.Members))
	}
	return nil
}
