package files

import "golang.org/x/sys/unix"

// A UncachedFile is an open file, with all that a Reader and its caller need to know of it. For a small file, every further
// system call is a noticeable share of the time.
type UncachedFile struct {
	Type uint32 // the S_IFMT bits
	Size int64

	fd        int
	direct    bool // it has O_DIRECT
	device    uint64
	alignment int64 // for direct I/O; 0 if the file system states none
}

// UncachedStat describes a file that was opened with the flags. Even after an error, a Reader can use the File.
func UncachedStat(fd, flags int) (UncachedFile, error) {
	f := UncachedFile{fd: fd, direct: flags&unix.O_DIRECT != 0}
	var x unix.Statx_t
	if unix.Statx(fd, "", unix.AT_EMPTY_PATH, unix.STATX_TYPE|unix.STATX_SIZE|unix.STATX_DIOALIGN, &x) == nil {
		f.Type = uint32(x.Mode) & unix.S_IFMT
		f.Size = int64(x.Size)
		f.device = unix.Mkdev(x.Dev_major, x.Dev_minor)
		f.alignment = int64(max(x.Dio_offset_align, x.Dio_mem_align))
		return f, nil
	}
	var st unix.Stat_t // old kernels and some sandboxes lack statx
	err := unix.Fstat(fd, &st)
	f.Type = st.Mode & unix.S_IFMT
	f.Size = st.Size
	f.device = st.Dev
	return f, err
}
