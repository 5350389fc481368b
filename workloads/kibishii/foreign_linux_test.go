package kibishii

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestEveryGeneratedTreeIsReplaceable(t *testing.T) {
	for size := int64(minBlockSize); size < 80; size++ {
		root := t.TempDir()
		old := Spec{Files: 1, Length: 2 * size, BlockSize: size, Pass: int32(size%3) - 1}
		_, err := Generate(t.Context(), root, old, Options{})
		require.NoError(t, err)
		if err := CheckReplaceable(root, Spec{Files: 1, Length: 1024, BlockSize: 1024}); err != nil {
			t.Errorf("blocks of %d bytes: %v", size, err)
		}
	}
}

func TestOnlyFilesOfKibishiiAreReplaceable(t *testing.T) {
	s := Spec{Levels: 2, Dirs: 1, Files: 2, Length: 1024, BlockSize: 1024}
	hole := strings.Repeat("\x00", 8192)
	head := header(s, 8)
	for _, tc := range []struct {
		name, content string
		refused       bool
	}{
		{"file1", "precious\n", true},
		{"dir0/file0", "precious\n", true},
		{"file1", hole + "an image with a boot sector of zeros", true},
		{"file2", "not in the tree", false},
		{"dir1/file0", "not in the tree", false},
		{"file1", "", false},
		{"file1", hole + string(head[:]) + textPrefix + "0-8", false},
	} {
		root := t.TempDir()
		path := filepath.Join(root, tc.name)
		require.NoError(t, os.MkdirAll(filepath.Dir(path), 0o777))
		require.NoError(t, os.WriteFile(path, []byte(tc.content), 0o666))
		if err := CheckReplaceable(root, s); (err != nil) != tc.refused {
			t.Errorf("%s with %d bytes: got %v, want a refusal: %t", tc.name, len(tc.content), err, tc.refused)
		}
	}
}
