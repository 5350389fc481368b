// Package mount serves trees through FUSE: their generations as directories to
// read, and directories to restore into, whose writes are compared as they
// arrive. No tree data is stored, and inode numbers are the same at every mount.
package mount

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"runtime"
	"syscall"
	"time"

	fusefs "github.com/hanwen/go-fuse/v2/fs"
	"github.com/hanwen/go-fuse/v2/fuse"

	"github.com/reckon-bench/reckon/workloads/data/expect"
	"github.com/reckon-bench/reckon/workloads/data/tree"
)

// A Folder is served under a name. Exactly one of View, Restore and Folders is set.
type Folder struct {
	Name    string
	View    *tree.View      // to read
	Restore *expect.Restore // to restore into; its report is in a file beside it
	Folders []Folder        // subfolders
}

// reportSuffix ends the name of the file that has a restore's report.
const reportSuffix = ".report.json"

// maxTrees is how many trees one mount can serve: an inode number has 7 bits for the tree.
const maxTrees = 128

const fuseDevice = "/dev/fuse"

// maxWrite is the size of the largest read or write request, in bytes.
const maxWrite = 1 << 20

// Mount mounts the folders at the directory, and returns the server, which runs until it is unmounted.
func Mount(at string, folders []Folder) (*fuse.Server, error) {
	f, err := os.OpenFile(fuseDevice, os.O_RDWR, 0)
	if err != nil {
		return nil, fmt.Errorf("mount %s: open %s: %w; in a container, add --device %s and CAP_SYS_ADMIN; "+
			"on a host, load the fuse module; generate, verify and serve need neither",
			at, fuseDevice, errors.Unwrap(err), fuseDevice)
	}
	f.Close()
	info, err := os.Stat(at)
	if err != nil {
		return nil, fmt.Errorf("mount: %w", err)
	}
	if !info.IsDir() {
		return nil, fmt.Errorf("mount %s: not a directory", at)
	}
	reg := newRegistry()
	if len(folders) == 1 && folders[0].Name == "" && folders[0].Restore != nil {
		r := folders[0].Restore
		root := newRestoredNode(r.Root(), r, reg.addRestore(r), reg)
		reg.persistent[root.ino(root.node)] = &root.Inode
		return serve(at, root)
	}
	if err := reg.addViews(folders); err != nil {
		return nil, fmt.Errorf("mount %s: %w", at, err)
	}
	return serve(at, &folderDir{folders: folders, reg: reg})
}

// DoubleMaxProcs doubles GOMAXPROCS, for a process that does little but serve. Each goroutine that waits for the
// kernel's next request occupies one of the scheduler's Ps. With twice as many, the runtime hands them off
// less often: random 4 KiB reads by 8 readers were a tenth faster.
func DoubleMaxProcs() { runtime.GOMAXPROCS(2 * runtime.GOMAXPROCS(0)) }

func serve(at string, root fusefs.InodeEmbedder) (*fuse.Server, error) {
	noCaching := time.Duration(0) // each node sets its own timeouts
	s, err := fusefs.Mount(at, root, &fusefs.Options{
		FsName:            "reckon-data",
		Name:              "reckon",
		DirectMount:       true,
		DisableSplice:     true,
		MaxWrite:          maxWrite,
		MaxBackground:     64,
		AllowOther:        os.Geteuid() == 0,
		Options:           []string{"default_permissions"},
		ExtraCapabilities: fuse.CAP_EXPORT_SUPPORT,
		ExternalNodeID:    true, // see registry
		EntryTimeout:      &noCaching,
		AttrTimeout:       &noCaching,
		NullPermissions:   true,
	})
	if err != nil {
		return nil, fmt.Errorf("mount %s: %w", at, err)
	}
	return s, nil
}

// cacheTimeout is how long the kernel may cache entries and attributes that never change.
const cacheTimeout = 24 * time.Hour

// A folderDir is a directory that lists folders.
type folderDir struct {
	fusefs.Inode
	folders []Folder
	reg     *registry
}

// addViews registers the views in and below the folders, and numbers their trees.
func (r *registry) addViews(folders []Folder) error {
	for _, f := range folders {
		if f.View != nil {
			if _, ok := r.trees[f.View.Tree()]; !ok {
				r.trees[f.View.Tree()] = uint64(len(r.trees))
			}
			r.views[viewNumber{r.trees[f.View.Tree()], uint64(f.View.Generation())}] = f.View
		}
		if err := r.addViews(f.Folders); err != nil {
			return err
		}
	}
	if len(r.trees) > maxTrees {
		return fmt.Errorf("has %d trees; at most %d can be served at once", len(r.trees), maxTrees)
	}
	return nil
}

// OnAdd creates the inodes of the folders, and a report file beside each restore.
func (f *folderDir) OnAdd(ctx context.Context) {
	for _, folder := range f.folders {
		var child fusefs.InodeEmbedder
		var ino uint64
		switch {
		case folder.View != nil:
			d := &directory{node{
				view:  folder.View,
				entry: tree.Root,
				tree:  f.reg.trees[folder.View.Tree()],
				reg:   f.reg}}
			child = d
			ino = d.ino(tree.Root)
		case folder.Restore != nil:
			d := newRestoredNode(folder.Restore.Root(), folder.Restore, f.reg.addRestore(folder.Restore), f.reg)
			child = d
			ino = d.ino(d.node)
			attr := fusefs.StableAttr{Mode: syscall.S_IFREG, Ino: f.reg.nextIno()}
			reportInode := f.NewPersistentInode(ctx, &reportFile{r: folder.Restore}, attr)
			f.reg.persistent[reportInode.StableAttr().Ino] = reportInode
			f.AddChild(folder.Name+reportSuffix, reportInode, true)
		default:
			child = &folderDir{folders: folder.Folders, reg: f.reg}
			ino = f.reg.nextIno()
		}
		f.reg.persistent[ino] = child.EmbeddedInode()
		f.AddChild(folder.Name, f.NewPersistentInode(ctx, child, fusefs.StableAttr{Mode: syscall.S_IFDIR, Ino: ino}), true)
	}
}

func (f *folderDir) Getattr(_ context.Context, _ fusefs.FileHandle, out *fuse.AttrOut) syscall.Errno {
	out.Mode = syscall.S_IFDIR | 0o755
	return 0
}

// A reportFile serves the report of a restore as JSON.
type reportFile struct {
	fusefs.Inode
	r *expect.Restore
}

func (r *reportFile) Getattr(_ context.Context, _ fusefs.FileHandle, out *fuse.AttrOut) syscall.Errno {
	out.Mode = syscall.S_IFREG | 0o444
	return 0
}

// Open computes the current report, which reads through this handle then return.
func (r *reportFile) Open(context.Context, uint32) (fusefs.FileHandle, uint32, syscall.Errno) {
	text, err := json.MarshalIndent(r.r.Report(), "", "  ")
	if err != nil {
		return nil, 0, syscall.EIO
	}
	return &text, fuse.FOPEN_DIRECT_IO, 0
}

func (r *reportFile) Read(
	_ context.Context, f fusefs.FileHandle, b []byte, off int64,
) (fuse.ReadResult, syscall.Errno) {
	text, ok := f.(*[]byte)
	if !ok {
		return nil, syscall.EBADF
	}
	n := 0
	if off < int64(len(*text)) {
		n = copy(b, (*text)[off:])
	}
	return fuse.ReadResultData(b[:n]), 0
}

// typeBits maps a kind to its file type bits in st_mode.
var typeBits = map[tree.Kind]uint32{
	tree.Directory: syscall.S_IFDIR, tree.File: syscall.S_IFREG, tree.Symlink: syscall.S_IFLNK,
}

// toErrno maps an error to an errno, which is EIO for an unknown error.
func toErrno(err error) syscall.Errno {
	for _, e := range []struct {
		err error
		no  syscall.Errno
	}{
		{nil, 0},
		{expect.ErrExist, syscall.EEXIST},
		{expect.ErrNotExist, syscall.ENOENT},
		{expect.ErrNotEmpty, syscall.ENOTEMPTY},
		{expect.ErrIsDir, syscall.EISDIR},
		{expect.ErrNotDir, syscall.ENOTDIR},
		{expect.ErrInvalid, syscall.EINVAL},
		{fs.ErrPermission, syscall.EPERM},
	} {
		if errors.Is(err, e.err) {
			return e.no
		}
	}
	if no, ok := errors.AsType[syscall.Errno](err); ok {
		return no // from the spool, e.g. ENOSPC
	}
	return syscall.EIO
}
