package volume

import (
	"bytes"
	"compress/gzip"
	"encoding/binary"
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"golang.org/x/sys/unix"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/machine/hosttest"
	"github.com/reckon-bench/reckon/reckon/machine/testenv"
	"github.com/reckon-bench/reckon/reckon/machine/testenv/golden"
)

func TestMain(m *testing.M) { hosttest.Main(m) }

// need skips the test where no volume can be made.
func need(t testing.TB) {
	t.Helper()
	hosttest.Need(t)
	if err := Available(); err != nil {
		testenv.SkipIfRefused(t, err)
	}
}

func made(t testing.TB) *Volume { return madeOn(t, "") }

// madeOn returns a volume with a block device that is served in a directory of that name; "": without.
func madeOn(t testing.TB, device string) *Volume {
	t.Helper()
	need(t)
	dir := t.TempDir()
	at := filepath.Join(dir, "disk")
	require.NoError(t, os.Mkdir(at, 0o755))
	if device != "" {
		device = filepath.Join(dir, device)
		require.NoError(t, os.Mkdir(device, 0o755))
	}
	v, err := New(Config{Image: filepath.Join(dir, "disk.img"), At: at, Device: device, Seed: 1, Log: os.Stderr})
	require.NoError(t, err)
	t.Cleanup(func() {
		if err := v.Close(); err != nil {
			t.Error(err)
		}
	})
	return v
}

func nothing() error { return nil }

// write writes the file, and flushes it, and its name, where that is wanted.
func write(t *testing.T, path, text string, flush bool) {
	t.Helper()
	f, err := os.Create(path)
	require.NoError(t, err)
	defer f.Close()
	_, err = f.WriteString(text)
	require.NoError(t, err)
	if !flush {
		return
	}
	require.NoError(t, f.Sync())
	dir, err := os.Open(filepath.Dir(path))
	require.NoError(t, err)
	defer dir.Close()
	require.NoError(t, dir.Sync())
}

// A power cut loses what was not flushed, keeps what was, and fails all that is written until the
// power is back.
// A member that never flushes anything finds its directory again, though its power was cut at once.
func TestPowerCutAtOnce(t *testing.T) {
	v := made(t)
	_, err := v.Cut(nil, nil)
	require.NoError(t, err)
	_, err = v.On()
	require.NoError(t, err)
	if _, err := os.Stat(v.Dir()); err != nil {
		t.Error(err)
	}
}

func TestPowerCut(t *testing.T) {
	v := made(t)
	kept := filepath.Join(v.Dir(), "kept")
	lost := filepath.Join(v.Dir(), "lost")
	for i := range 10 {
		write(t, kept, strings.Repeat("k", 10_000+i), true)
		write(t, lost, "l", false)
		open, err := os.OpenFile(kept, os.O_WRONLY, 0)
		require.NoError(t, err)
		kill := func() error { // what a process sees that is still there
			defer open.Close()
			if _, err := open.WriteString("x"); err == nil {
				t.Error("a file can be written although the power is off")
			}
			return nil
		}
		seen, err := v.Cut(nothing, kill)
		require.NoError(t, err)
		t.Log(seen)
		if _, err := os.Stat(kept); err == nil {
			t.Fatal("the disk is still mounted")
		}
		seen, err = v.On()
		require.NoError(t, err)
		t.Log(seen)
		b, err := os.ReadFile(kept)
		assert.NoError(t, err, "what was flushed")
		assert.Len(t, b, 10_000+i, "what was flushed")
		if b, _ := os.ReadFile(lost); len(b) > 0 {
			t.Errorf("what was not flushed is there: %q", b)
		}
	}
}

// The power of a full disk can be cut. It is full when the power returns, and has room again once that is over,
// though its power was off at that time.
func TestFullDiskLosesPower(t *testing.T) {
	v := made(t)
	hasRoom, _, err := v.Inject(reckon.DiskFault{Kind: reckon.DiskFull}, nothing)
	require.NoError(t, err)
	for range 2 {
		_, err := v.Cut(nil, nil)
		require.NoError(t, err)
		_, err = v.On()
		require.NoError(t, err)
		if err := v.probeWrite(); !errors.Is(err, unix.ENOSPC) {
			t.Errorf("the disk is not full any more: %v", err)
		}
	}
	_, err = v.Cut(nil, nil)
	require.NoError(t, err)
	if seen, err := hasRoom(); err != nil {
		t.Errorf("%q, %v", seen, err)
	}
	_, err = v.On()
	require.NoError(t, err)
	if err := v.probeWrite(); err != nil {
		t.Error(err)
	}
}

// A disk that loses what was flushed, or keeps what was not, is found out.
func TestWitness(t *testing.T) {
	v := made(t)
	v.flushed.last += 10
	_, err := v.Cut(nothing, nothing)
	require.NoError(t, err)
	_, err = v.On()
	assert.ErrorContains(t, err, "lost what was flushed", "a disk that lost what was flushed")
	w := made(t)
	_, err = w.Cut(func() error { return syncAll(w.At) }, nothing)
	require.NoError(t, err)
	_, err = w.On()
	assert.ErrorContains(t, err, "still there", "a power cut that lost nothing")
	w.Syncfs = true
	_, err = w.Cut(func() error { return syncAll(w.At) }, nothing)
	require.NoError(t, err)
	if _, err := w.On(); err != nil {
		t.Errorf("a power cut during a worker's sync: %v", err)
	}
}

// syncAll flushes the whole file system.
func syncAll(at string) error {
	f, err := os.Open(at)
	if err != nil {
		return err
	}
	return errors.Join(unix.Syncfs(int(f.Fd())), f.Close())
}

// With -update, the empty file system is made again.
func TestTemplate(t *testing.T) {
	image := filepath.Join(t.TempDir(), "image")
	require.NoError(t, Format(image))
	info, err := os.Stat(image)
	if assert.NoError(t, err, "an empty disk") {
		assert.Equal(t, int64(Size), info.Size(), "an empty disk")
		assert.LessOrEqual(t, info.Sys().(*syscall.Stat_t).Blocks*512, int64(1<<20), "an empty disk")
	}
	if !golden.Updating() {
		return
	}
	blank := filepath.Join(t.TempDir(), "blank")
	cmd := exec.Command("mke2fs", "-q", "-F", "-t", "ext4", "-b", "4096", "-I", "256", "-N", "65536", "-m", "0", "-J", "size=64",
		"-E", "lazy_itable_init=1,lazy_journal_init=1,nodiscard,num_backup_sb=0", "-O", "sparse_super2,^resize_inode",
		"-U", "7265636b-6f6e-4000-8000-000000000001", "-L", "reckon", blank, "8G")
	if out, err := cmd.CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	f, err := os.Open(blank)
	require.NoError(t, err)
	defer f.Close()
	var out bytes.Buffer
	z, _ := gzip.NewWriterLevel(&out, gzip.BestCompression)
	b := make([]byte, block)
	for at := int64(0); ; at += block {
		if at, err = unix.Seek(int(f.Fd()), at, unix.SEEK_DATA); err != nil {
			break // there is no more
		}
		at -= at % block
		_, err := f.ReadAt(b, at)
		require.NoError(t, err)
		if bytes.Count(b, []byte{0}) < block {
			z.Write(binary.BigEndian.AppendUint32(nil, uint32(at/block)))
			z.Write(b)
		}
	}
	require.NoError(t, z.Close())
	require.NoError(t, os.WriteFile("ext4.gz", out.Bytes(), 0o644))
}
