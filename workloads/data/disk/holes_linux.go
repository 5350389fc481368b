package disk

import (
	"errors"
	"fmt"
	"slices"
	"sync/atomic"

	"golang.org/x/sys/unix"

	"github.com/reckon-bench/reckon/workloads/data/damage"
	"github.com/reckon-bench/reckon/workloads/data/stream"
)

// holes collects what is wrong with holes until it is known whether the file system reports any: one that
// does not, as most in user space, answers as if all of a file were data.
type holes struct {
	reported atomic.Bool // one was, or the file system is of a kind that reports them
	filled   damage.Report
}

// reporting are the kinds of file systems that report every hole.
var reporting = []int64{
	unix.EXT4_SUPER_MAGIC, unix.XFS_SUPER_MAGIC, unix.BTRFS_SUPER_MAGIC, unix.TMPFS_MAGIC, unix.F2FS_SUPER_MAGIC,
	unix.BCACHEFS_SUPER_MAGIC, unix.OCFS2_SUPER_MAGIC, unix.OVERLAYFS_SUPER_MAGIC, 0x2fc12fc1, // the last is ZFS
}

func newHoles(root int) *holes {
	h := new(holes)
	var st unix.Statfs_t
	h.reported.Store(unix.Fstatfs(root, &st) == nil && slices.Contains(reporting, int64(st.Type)))
	return h
}

// add adds what was found about one name to the report, but keeps back what concerns holes.
func (h *holes) add(r *damage.Report, found []damage.Damage, bytes int64) {
	if len(found) == 0 {
		r.Count(1, 0, bytes)
		return
	}
	r.Count(0, 0, bytes)
	var others []damage.Damage
	for _, d := range found {
		if d.Kind == damage.Hole {
			h.filled.Add(d)
		} else {
			others = append(others, d)
		}
	}
	r.Add(others...)
	if len(others) == 0 {
		h.filled.Count(1, 0, 0) // right, if it has its holes
	}
}

// settle completes the report.
func (h *holes) settle(r *damage.Report) {
	switch {
	case h.filled.OK():
	case h.reported.Load():
		r.Add(h.filled.Damage...)
		r.More += h.filled.More
	default:
		r.Count(h.filled.Files, 0, 0)
		r.Skipped = append(r.Skipped, "holes (this file system reports none)")
	}
}

// slack is how many bytes a file may have allocated beyond its data, for what describes where they are.
const slack = 64 << 10

// verify verifies that nothing is allocated where the view has holes, by SEEK_DATA and
// by the number of blocks. Of a hole only whole blocks count; where bytes are
// wrong, that has been said.
func (h *holes) verify(fd int, path string, st *unix.Stat_t, v *stream.View, wrong damage.Extents) []damage.Damage {
	var found []damage.Damage
	block := max(int64(st.Blksize), 4096)
	data, lost := int64(0), int64(0)
	v.Segments(func(off, n int64, hole bool) bool {
		lo, hi := (off+block-1)/block*block, (off+n)/block*block
		if !hole || lo >= hi || hi > st.Size {
			data += n + 2*block
			return true
		}
		data += n - (hi - lo) + 2*block
		at, err := unix.Seek(fd, lo, unix.SEEK_DATA)
		if err == nil && at > lo || errors.Is(err, unix.ENXIO) { // ENXIO: no data behind
			h.reported.Store(true)
		}
		if err != nil || at >= hi || wrong.Overlap(lo, hi) {
			return true
		}
		end, err := unix.Seek(fd, at, unix.SEEK_HOLE)
		if err != nil {
			end = hi
		}
		lost++
		what := "zeros are written out, want a hole"
		found = append(found, damage.Damage{Path: path, Kind: damage.Hole, Off: at, Len: min(end, hi) - at, What: what})
		return lost < damage.MaxExtents
	})
	if allocated := st.Blocks * 512; lost == 0 && len(wrong) == 0 && data < v.Size() && allocated > data+data/16+slack {
		what := fmt.Sprintf("has %d bytes allocated, for %d bytes of data", allocated, data)
		found = append(found, damage.Damage{Path: path, Kind: damage.Hole, What: what})
	}
	return found
}
