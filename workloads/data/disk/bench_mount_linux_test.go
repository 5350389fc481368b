package disk

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"testing"
	"time"

	"github.com/moby/sys/reexec"
	"github.com/stretchr/testify/require"
	"golang.org/x/sys/unix"

	"github.com/reckon-bench/reckon/workloads/data/mount"
	"github.com/reckon-bench/reckon/workloads/data/tree"
)

// mountRole is that of a process that serves a large file at a directory: its only argument.
const mountRole = "data-mount"

func TestMain(m *testing.M) {
	reexec.Register(mountRole, func() {
		if err := serveLarge(os.Args[1]); err != nil {
			fmt.Fprintln(os.Stderr, err)
			os.Exit(1)
		}
	})
	if reexec.Init() {
		return
	}
	os.Exit(m.Run())
}

// largeView has one file.
func largeView() (*tree.View, error) {
	t, err := tree.New(tree.Spec{Seed: 1, Files: 1, Size: benchBytes}, 0)
	if err != nil {
		return nil, err
	}
	return t.At(0)
}

func serveLarge(dir string) error {
	v, err := largeView()
	if err != nil {
		return err
	}
	mount.DoubleMaxProcs()
	server, err := mount.Mount(dir, []mount.Folder{{Name: "gen0", View: v}})
	if err == nil {
		server.Wait()
	}
	return err
}

// mounted is the path of a large file that another process serves through FUSE; "" where that cannot be.
type mounted string

func newMounted(b *testing.B) mounted {
	v, err := largeView()
	require.NoError(b, err)
	dir := b.TempDir()
	server := &exec.Cmd{Path: reexec.Self(), Args: []string{mountRole, dir}, Stderr: os.Stderr}
	require.NoError(b, server.Start())
	ended, end := context.WithCancel(context.Background())
	go func() { _ = server.Wait(); end() }()
	b.Cleanup(func() {
		if err := unix.Unmount(dir, 0); err != nil && ended.Err() == nil {
			b.Errorf("unmount %s: %v", dir, err)
			_ = server.Process.Kill()
		}
		<-ended.Done()
	})
	var path string
	for e := range v.Entries(0) {
		path = filepath.Join(dir, "gen0", v.Path(e))
	}
	for ended.Err() == nil {
		if _, err := os.Stat(path); err == nil {
			return mounted(path)
		}
		time.Sleep(10 * time.Millisecond)
	}
	return ""
}

// mountReaders is how many processes read at random at a time.
const mountReaders = 8

func (m mounted) round(b *testing.B, r rates) {
	if m == "" {
		return
	}
	read := []string{"--readonly", "--direct=1", "--time_based", "--runtime=1", "--group_reporting"}
	runFio(b, r, "mounted", "READ", string(m), append(read, "--rw=read")...)
	runFio(b, r, "mounted, random", "READ", string(m), append(read, "--rw=randread", "--bs=4k", fmt.Sprintf("--numjobs=%d", mountReaders))...)
}
