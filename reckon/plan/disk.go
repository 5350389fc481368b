package plan

import (
	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/disk"
)

// diskNeeds is what each kind of disk requires of the machine.
var diskNeeds = map[disk.Kind]string{disk.FS: reckon.OwnDisks, disk.Block: reckon.BlockDisks}

// recordDisksRequirement is the requirement of --record-disks.
var recordDisksRequirement = reckon.Requirement{Name: reckon.BlockDisks, By: "--record-disks"}

// Disk returns the kind of disk that members have: the one that --disk names, or the simplest that the faults need.
func (p *Plan) Disk() disk.Kind {
	if p.Setting.Disk != "" {
		return p.Setting.Disk
	}
	simplest := disk.Dir
	for _, r := range p.Requires() {
		for kind, need := range diskNeeds {
			if r.Name == need && kind.Covers(simplest) {
				simplest = kind
			}
		}
	}
	return simplest
}
