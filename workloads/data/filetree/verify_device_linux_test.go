package filetree

import (
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"golang.org/x/sys/unix"

	"github.com/reckon-bench/reckon/reckon/machine/hosttest"
	"github.com/reckon-bench/reckon/reckon/machine/testenv"
	disks "github.com/reckon-bench/reckon/reckon/machine/volume"
	"github.com/reckon-bench/reckon/workloads"
	"github.com/reckon-bench/reckon/workloads/data/tree"
	"github.com/reckon-bench/reckon/workloads/kibishii"
	"github.com/reckon-bench/reckon/workloads/kibishii/fleet"
)

func TestMain(m *testing.M) { hosttest.Main(m) }

// Files are damaged on the device, while the page cache still holds what was written.
func TestVerifyReadsTheDevice(t *testing.T) {
	hosttest.Need(t)
	if err := disks.Available(); err != nil {
		testenv.Skip(t, err)
	}
	const files = 5
	spec := kibishii.Spec{Files: files, Length: 3000, BlockSize: 1000, Pass: 1}
	filetree := &fileTree{Spec: tree.Spec{Seed: 1, Files: files, Size: 1 << 20}, Generations: 1}
	contents := map[string]fleet.Content{"kibishii": workloads.KibishiiContent, "filetree": filetree.RunCommand}
	for name, content := range contents {
		t.Run(name, func(t *testing.T) {
			v, err := disks.New(disks.Config{Image: filepath.Join(t.TempDir(), "image"), At: t.TempDir()})
			require.NoError(t, err)
			defer v.Close()
			_, err = content(t.Context(), kibishii.CmdGenerate, v.Dir(), spec, kibishii.Options{})
			require.NoError(t, err)
			zeroFirstBlocks(t, v)
			r, err := content(t.Context(), kibishii.CmdVerify, v.Dir(), spec, kibishii.Options{})
			assert.NoError(t, err, "want %d corrupted files", files)
			assert.Equal(t, int64(files), r.CorruptedFiles, "want %d corrupted files", files)
			assert.Empty(t, r.FromMemory, "want %d corrupted files", files)
		})
	}
}

// zeroFirstBlocks zeroes the first block of each generated file in the volume's image.
func zeroFirstBlocks(t *testing.T, v *disks.Volume) {
	const fibmap, blockSize = 1, 4096
	image, err := os.OpenFile(v.Image, os.O_WRONLY, 0)
	require.NoError(t, err)
	defer image.Close()
	require.NoError(t, filepath.WalkDir(v.Dir(), func(path string, e fs.DirEntry, err error) error {
		if err != nil || !e.Type().IsRegular() || strings.HasPrefix(e.Name(), ".") {
			return err
		}
		f, err := os.Open(path)
		require.NoError(t, err)
		defer f.Close()
		block, err := unix.IoctlGetUint32(int(f.Fd()), fibmap)
		require.NoError(t, err)
		_, err = image.WriteAt(make([]byte, blockSize), int64(block)*blockSize)
		return err
	}))
}
