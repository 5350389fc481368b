package files

import "golang.org/x/sys/unix"

const (
	zfsMagic    = 0x2fc12fc1
	lustreMagic = 0x0bd00bd0
)

// otherCache returns why a file system may answer direct I/O from memory, or "". magic is its type in statfs(2).
// statesAlignment says whether statx(2) gives an alignment for direct I/O.
func otherCache(magic uint32, statesAlignment bool) string {
	switch magic {
	case unix.TMPFS_MAGIC:
		return "tmpfs has no device"
	case zfsMagic:
		return "ZFS has a cache of its own"
	case unix.NFS_SUPER_MAGIC, unix.CIFS_SUPER_MAGIC, unix.SMB2_SUPER_MAGIC, unix.CEPH_SUPER_MAGIC, unix.V9FS_MAGIC,
		unix.FUSE_SUPER_MAGIC, lustreMagic:
		return "the file system's server may have a cache of its own"
	case unix.OVERLAYFS_SUPER_MAGIC:
		if !statesAlignment { // overlayfs hides the type of the file's layer, but passes its alignment on
			return "the layer below overlayfs may have no device"
		}
	}
	return ""
}
