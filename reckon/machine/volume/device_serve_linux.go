package volume

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"path/filepath"
	"runtime/debug"
	"strconv"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	fusefs "github.com/hanwen/go-fuse/v2/fs"
	"github.com/hanwen/go-fuse/v2/fuse"
	"github.com/moby/sys/reexec"
	"golang.org/x/sys/unix"

	"github.com/reckon-bench/reckon/reckon/machine/proc"
)

// role is the name under which the binary is a block device: reckon-disk IMAGE SEED. It serves a file, of
// which the kernel makes a loop device.
//
// It is a separate process that uses no file on the disk that it serves. If it were a thread of a process that does,
// killing that process would deadlock: the kernel would wait for a write that only the dying server could complete.
const role = "reckon-disk"

func init() { reexec.Register(role, serveMain) }

// servedFile is the name of the file that a block device serves.
const servedFile = "disk"

// The descriptors that a block device's process inherits.
const (
	controlFD = 3 // carries its orders
	fuseFD    = 4 // carries the kernel's FUSE requests
)

func serveMain() {
	debug.SetGCPercent(400)
	_ = unix.Prctl(unix.PR_SET_IO_FLUSHER, 1, 0, 0, 0) // the kernel may need this process to get memory back
	if err := serve(os.Args[1], os.Args[2]); err != nil {
		fmt.Fprintln(os.Stderr, "disk "+os.Args[1]+":", err)
		os.Exit(1)
	}
}

// serve serves the image until the control connection is closed.
func serve(image, seed string) error {
	n, err := strconv.ParseUint(seed, 10, 64)
	if err != nil {
		return err
	}
	f, err := os.OpenFile(image, os.O_RDWR, 0)
	if err != nil {
		return err
	}
	defer f.Close()
	info, err := f.Stat()
	if err != nil {
		return err
	}
	d := newDevice(imageFile{f}, n)
	forever := 24 * time.Hour
	_, err = fusefs.Mount(fmt.Sprintf("/dev/fd/%d", fuseFD), &directory{device: d, size: info.Size()}, &fusefs.Options{
		DisableXAttrs: true, MaxWrite: maxWrite, MaxBackground: 64,
		EntryTimeout: &forever, AttrTimeout: &forever,
	})
	conn := os.NewFile(controlFD, "control")
	in := json.NewDecoder(conn)
	out := json.NewEncoder(conn)
	if err = errors.Join(err, leaveDisks(image)); err != nil {
		return errors.Join(err, out.Encode(err.Error()))
	}
	defer d.apply(deviceOrders{Record: new(string)}) // which ends the recording
	for err := out.Encode(""); err == nil; {
		var o deviceOrders
		if err = in.Decode(&o); err != nil {
			break
		}
		reply := ""
		if err := d.apply(o); err != nil {
			reply = err.Error()
		}
		err = out.Encode(reply)
	}
	return nil
}

// An imageFile is the medium of a block device.
type imageFile struct{ *os.File }

// Sync uses fdatasync, because flushing the modification time would need a journal commit.
func (f imageFile) Sync() error { return unix.Fdatasync(int(f.Fd())) }

// directory has the one file that is served.
type directory struct {
	fusefs.Inode
	device *device
	size   int64
}

func (d *directory) OnAdd(ctx context.Context) {
	file := &deviceFile{device: d.device, size: d.size}
	d.AddChild(servedFile, d.NewPersistentInode(ctx, file, fusefs.StableAttr{Mode: syscall.S_IFREG}), true)
}

// deviceFile is the served file. It passes reads, writes and fsyncs to the device.
type deviceFile struct {
	fusefs.Inode
	device *device
	size   int64
}

var (
	_ fusefs.NodeGetattrer = (*deviceFile)(nil)
	_ fusefs.NodeOpener    = (*deviceFile)(nil)
	_ fusefs.NodeReader    = (*deviceFile)(nil)
	_ fusefs.NodeWriter    = (*deviceFile)(nil)
	_ fusefs.NodeFsyncer   = (*deviceFile)(nil)
)

func (f *deviceFile) Getattr(_ context.Context, _ fusefs.FileHandle, out *fuse.AttrOut) syscall.Errno {
	out.Mode = syscall.S_IFREG | 0o600
	out.Size = uint64(f.size)
	out.Blocks = uint64(f.size / DeviceSector)
	out.Blksize = deviceBlock
	return 0
}

// Open bypasses the page cache, so that every read reaches the device.
func (*deviceFile) Open(context.Context, uint32) (fusefs.FileHandle, uint32, syscall.Errno) {
	return nil, fuse.FOPEN_DIRECT_IO, 0
}

func (f *deviceFile) Read(_ context.Context, _ fusefs.FileHandle, b []byte, at int64) (fuse.ReadResult, syscall.Errno) {
	b = b[:max(0, min(int64(len(b)), f.size-at))]
	return fuse.ReadResultData(b), toErrno(f.device.read(b, at))
}

func (f *deviceFile) Write(_ context.Context, _ fusefs.FileHandle, b []byte, at int64) (uint32, syscall.Errno) {
	return uint32(len(b)), toErrno(f.device.write(b, at))
}

func (f *deviceFile) Fsync(context.Context, fusefs.FileHandle, uint32) syscall.Errno {
	return toErrno(f.device.flush())
}

// toErrno returns the errno in err: 0 for nil, and EIO if it has none.
func toErrno(err error) syscall.Errno {
	var errno syscall.Errno
	switch {
	case err == nil:
		return 0
	case errors.As(err, &errno):
		return errno
	}
	return syscall.EIO
}

// A deviceServer controls the process of a running block device. It is safe for concurrent use.
type deviceServer struct {
	at      string     // where it is mounted
	mu      sync.Mutex // allows one order at a time
	conn    net.Conn
	in      *json.Decoder
	stopped atomic.Bool // it was told to end
	ended   chan struct{}
	err     error // once ended is closed: how it ended
}

// startDevice starts a process that serves the image in the directory. While it starts, no file system on a loop device may
// be unmounted: see [leaveDisks].
func startDevice(image, at string, seed uint64, log io.Writer) (*deviceServer, error) {
	pair, err := unix.Socketpair(unix.AF_UNIX, unix.SOCK_STREAM|unix.SOCK_CLOEXEC, 0)
	if err != nil {
		return nil, err
	}
	ours := os.NewFile(uintptr(pair[0]), "control")
	theirs := os.NewFile(uintptr(pair[1]), "control")
	defer theirs.Close()
	conn, err := net.FileConn(ours)
	ours.Close()
	if err != nil {
		return nil, err
	}
	image, err = filepath.Abs(image)
	if err != nil {
		return nil, errors.Join(err, conn.Close())
	}
	kernel, err := mountDevice(at)
	if err != nil {
		return nil, errors.Join(err, conn.Close())
	}
	defer kernel.Close() // so that the file fails when the process ends
	cmd := proc.Command(role, image, strconv.FormatUint(seed, 10))
	cmd.Stderr = log
	cmd.ExtraFiles = []*os.File{theirs, kernel}
	cmd.SysProcAttr.Unshareflags = unix.CLONE_NEWNS
	s := &deviceServer{at: at, conn: conn, in: json.NewDecoder(conn), ended: make(chan struct{})}
	started := make(chan struct{})
	go func() {
		s.err = proc.Run(cmd, func(ended <-chan struct{}) { close(started); <-ended })
		close(s.ended)
	}()
	select {
	case <-started:
	case <-s.ended:
		return nil, errors.Join(s.err, conn.Close(), unmount(at))
	}
	theirs.Close() // so that reading ends when the process does
	if err := s.readReply(); err != nil {
		conn.Close()
		<-s.ended
		return nil, errors.Join(err, unmount(at))
	}
	return s, nil
}

// readReply reads the device's reply, which is the text of an error or "".
func (s *deviceServer) readReply() error {
	var reply string
	if err := s.in.Decode(&reply); err != nil {
		return fmt.Errorf("the block device does not answer: %w", err)
	}
	if reply != "" {
		return errors.New(reply)
	}
	return nil
}

// Order sends the orders to the device, and returns once they are in effect.
func (s *deviceServer) Order(o deviceOrders) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	if err := json.NewEncoder(s.conn).Encode(o); err != nil {
		return fmt.Errorf("give the block device orders: %w", err)
	}
	return s.readReply()
}

// Done is closed when the device has ended.
func (s *deviceServer) Done() <-chan struct{} { return s.ended }

// Err waits for the device to exit. It returns nil after Stop, and otherwise an error that says how it exited.
func (s *deviceServer) Err() error {
	<-s.ended
	if s.stopped.Load() {
		return nil
	}
	return fmt.Errorf("the block device ended by itself: %w", s.err)
}

// Stop ends the device, which must not be in use.
func (s *deviceServer) Stop() {
	s.stopped.Store(true)
	s.conn.Close()
	<-s.ended
	_ = unmount(s.at) // it may have been unmounted already
}

// DeviceFile returns the path of the file that is served in the directory.
func DeviceFile(at string) string { return filepath.Join(at, servedFile) }
