package files

import (
	"bytes"
	"math/rand/v2"
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"
	"golang.org/x/sys/unix"
)

func TestReadsAnyRange(t *testing.T) {
	source := rand.NewChaCha8([32]byte{1})
	rng := rand.New(source)
	var r UncachedReader
	for _, size := range []int{0, 1, minAlignment, 5000, 2*int(windowBytes) + 77} {
		content := make([]byte, size)
		path := filepath.Join(t.TempDir(), "file")
		source.Read(content)
		require.NoError(t, os.WriteFile(path, content, 0o600))
		f, err := os.Open(path)
		require.NoError(t, err)
		defer f.Close()
		r.Reset(int(f.Fd()), int64(size))
		for range 30 {
			offset := rng.Int64N(int64(size) + 10)
			length := 1 + rng.IntN(size+1)
			got := make([]byte, length)
			want := make([]byte, length)
			n, err := r.ReadAt(got, offset)
			wantN, wantErr := bytes.NewReader(content).ReadAt(want, offset)
			require.Equal(t, wantN, n, "%d bytes at %d of %d", length, offset, size)
			require.True(t, err == wantErr,
				"%d bytes at %d of %d: read %d, %v; want %d, %v", length, offset, size, n, err, wantN, wantErr)
			require.True(t, bytes.Equal(got, want),
				"%d bytes at %d of %d: read %d, %v; want %d, %v", length, offset, size, n, err, wantN, wantErr)
			view, err := r.View(make([]byte, length), offset)
			require.True(t, err == wantErr, "the view of %d bytes at %d of %d differs: %v", length, offset, size, err)
			require.True(t, bytes.Equal(view, want),
				"the view of %d bytes at %d of %d differs: %v", length, offset, size, err)
		}
	}
}

func TestFileInMemoryIsReported(t *testing.T) {
	fd, err := unix.MemfdCreate("file", unix.MFD_CLOEXEC)
	require.NoError(t, err)
	defer unix.Close(fd)
	for _, cached := range []bool{false, true} {
		r := UncachedReader{Cached: cached}
		r.Reset(fd, 0)
		if (r.Limitation == "") != cached {
			t.Errorf("with Cached %v, the limitation is %q", cached, r.Limitation)
		}
	}
}

func TestFileSystemsWithOtherCaches(t *testing.T) {
	for name, c := range map[string]struct {
		magic                  uint32
		statesAlignment, noted bool
	}{
		"ext4":                 {unix.EXT4_SUPER_MAGIC, true, false},
		"btrfs":                {unix.BTRFS_SUPER_MAGIC, false, false},
		"older ZFS":            {zfsMagic, false, true},
		"newer ZFS":            {zfsMagic, true, true},
		"NFS":                  {unix.NFS_SUPER_MAGIC, false, true},
		"overlayfs over ext4":  {unix.OVERLAYFS_SUPER_MAGIC, true, false},
		"overlayfs over tmpfs": {unix.OVERLAYFS_SUPER_MAGIC, false, true},
	} {
		if note := otherCache(c.magic, c.statesAlignment); (note != "") != c.noted {
			t.Errorf("%s: the note is %q", name, note)
		}
	}
}
