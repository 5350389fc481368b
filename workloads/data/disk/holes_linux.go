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

// A holeChecker holds back damage to holes until it is known whether the file system reports holes at all. One
// that does not, like most in user space, presents every file as all data.
type holeChecker struct {
	reported atomic.Bool // a hole was seen, or the file system's type is known to report them
	filled   damage.Report
}

// holeReportingTypes are the file system types that report every hole.
var holeReportingTypes = []int64{
	unix.EXT4_SUPER_MAGIC, unix.XFS_SUPER_MAGIC, unix.BTRFS_SUPER_MAGIC, unix.TMPFS_MAGIC, unix.F2FS_SUPER_MAGIC,
	unix.BCACHEFS_SUPER_MAGIC, unix.OCFS2_SUPER_MAGIC, unix.OVERLAYFS_SUPER_MAGIC, zfsSuperMagic,
}

const zfsSuperMagic = 0x2fc12fc1

func newHoleChecker(root int) *holeChecker {
	h := new(holeChecker)
	var st unix.Statfs_t
	h.reported.Store(unix.Fstatfs(root, &st) == nil && slices.Contains(holeReportingTypes, int64(st.Type)))
	return h
}

// add adds the findings for one name to the report, but holds back those about holes.
func (h *holeChecker) add(r *damage.Report, found []damage.Damage, bytes int64) {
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
		h.filled.Count(1, 0, 0) // correct, unless the holes turn out to count
	}
}

// finishReport adds the findings that were held back, or notes that holes could not be verified.
func (h *holeChecker) finishReport(r *damage.Report) {
	switch {
	case h.filled.OK():
	case h.reported.Load():
		r.Add(h.filled.Damage...)
		r.More += h.filled.More
		r.Kinds[damage.Hole] += h.filled.More
	default:
		r.Count(h.filled.Files, 0, 0)
		r.Skipped = append(r.Skipped, "holes (this file system reports none)")
	}
}

// metadataSlack is how many bytes a file may have allocated beyond its data, for metadata such as extent trees.
const metadataSlack = 64 << 10

// verify checks that nothing is allocated where the view has holes, using SEEK_DATA and the number of blocks.
// Only the whole blocks of a hole count. It skips holes with wrong bytes, which have been reported already.
func (h *holeChecker) verify(
	fd int, path string, st *unix.Stat_t, v *stream.View, wrong damage.Extents,
) []damage.Damage {
	var found []damage.Damage
	block := max(int64(st.Blksize), 4096)
	data := int64(0)
	filledHoles := int64(0)
	v.Segments(func(off, n int64, hole bool) bool {
		lo := (off + block - 1) / block * block
		hi := (off + n) / block * block
		if !hole || lo >= hi || hi > st.Size {
			data += n + 2*block
			return true
		}
		data += n - (hi - lo) + 2*block
		at, err := unix.Seek(fd, lo, unix.SEEK_DATA)
		if (err == nil && at > lo) || errors.Is(err, unix.ENXIO) { // ENXIO: no data follows
			h.reported.Store(true)
		}
		if err != nil || at >= hi || wrong.Overlap(lo, hi) {
			return true
		}
		end, err := unix.Seek(fd, at, unix.SEEK_HOLE)
		if err != nil {
			end = hi
		}
		filledHoles++
		what := "zeros are written out, want a hole"
		found = append(found, damage.Damage{Path: path, Kind: damage.Hole, Off: at, Len: min(end, hi) - at, What: what})
		return filledHoles < damage.MaxExtents
	})
	allocated := st.Blocks * 512 // st_blocks counts units of 512 bytes
	overallocated := data < v.Size() && allocated > data+data/16+metadataSlack
	if overallocated && filledHoles == 0 && len(wrong) == 0 {
		what := fmt.Sprintf("has %d bytes allocated, for %d bytes of data", allocated, data)
		found = append(found, damage.Damage{Path: path, Kind: damage.Hole, What: what})
	}
	return found
}
