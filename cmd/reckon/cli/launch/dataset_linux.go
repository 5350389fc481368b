package launch

import (
	"cmp"
	"fmt"
	"path/filepath"

	"golang.org/x/sys/unix"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/flags"
	"github.com/reckon-bench/reckon/reckon/lib/human"
	"github.com/reckon-bench/reckon/reckon/machine/volume"
	"github.com/reckon-bench/reckon/reckon/plan"
)

// memberOverhead is what a member needs beside its database: two segments of its log, and room to grow.
const memberOverhead = 256 << 20

// CheckVolumeSize returns an error if the database is too large for the members' own disks, on any machine.
func CheckVolumeSize(p *plan.Plan) error {
	// A member that defragments or receives a snapshot has two copies of its database for a while.
	const maxBytes = (volume.Size - memberOverhead) / 2
	if d := p.Dataset(); d != nil && p.Disk() != reckon.DiskDir && d.Bytes > maxBytes {
		return fmt.Errorf("a database of %s does not fit twice on a member's own disk of %s, which --disk %s has; "+
			"use at most %s, or a fault that works with --disk dir",
			human.Size(float64(d.Bytes)), human.Size(volume.Size), p.Disk(), flags.Size(maxBytes))
	}
	return nil
}

// CheckSpace returns an error if the members' data would not fit on the disk that has the location.
func CheckSpace(p *plan.Plan, location string) error {
	d := p.Dataset()
	if d == nil {
		return nil
	}
	if err := CheckVolumeSize(p); err != nil {
		return err
	}
	location = cmp.Or(location, "runs")
	need := map[string]int64{location: d.Bytes}
	for i := range p.Members {
		path := location
		if dirs := p.Options.NodeDirList(); len(dirs) > 0 {
			path = dirs[i]
		}
		need[path] += d.Bytes + memberOverhead
	}
	for path, bytes := range need {
		dir, free, err := freeSpace(path)
		if err != nil {
			return err
		}
		if bytes > free {
			return fmt.Errorf("%d members with a database of %s need %s of disk space, but %s has %s free; "+
				"choose another disk with --result-location or --node-dirs", len(p.Members),
				human.Size(float64(d.Bytes)), human.Size(float64(bytes)), dir, human.Size(float64(free)))
		}
	}
	return nil
}

// freeSpace returns the path, or its nearest parent that exists, and the bytes that are free there.
func freeSpace(path string) (dir string, bytes int64, err error) {
	if dir, err = filepath.Abs(path); err != nil {
		return "", 0, err
	}
	var fs unix.Statfs_t
	for unix.Statfs(dir, &fs) != nil && dir != "/" {
		dir = filepath.Dir(dir)
	}
	return dir, int64(fs.Bavail) * fs.Bsize, nil
}
