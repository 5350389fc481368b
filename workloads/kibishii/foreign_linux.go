package kibishii

import (
	"bufio"
	"bytes"
	"crypto/sha1"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
)

// CheckReplaceable returns an error if Generate would overwrite a file below root that no Kibishii has written. It
// leaves what it cannot read to Generate.
func CheckReplaceable(root string, s Spec) error { return checkReplaceable(root, s, max(s.Levels, 1)) }

func checkReplaceable(dir string, s Spec, levels int) error {
	entries, _ := os.ReadDir(dir)
	for _, e := range entries {
		path := filepath.Join(dir, e.Name())
		if n, ok := strings.CutPrefix(e.Name(), "file"); ok && isIndexBelow(n, s.Files) && e.Type().IsRegular() {
			if isForeign(path) {
				return fmt.Errorf("%s is not a file of Kibishii; remove it, or generate in another directory", path)
			}
		}
		if n, ok := strings.CutPrefix(e.Name(), "dir"); ok && isIndexBelow(n, s.Dirs) && e.IsDir() && levels > 1 {
			if err := checkReplaceable(path, s, levels-1); err != nil {
				return err
			}
		}
	}
	return nil
}

// isForeign reports whether the file's first data is not the beginning of a block. An interrupted generate may leave a
// file empty, or with a hole in place of its first blocks.
func isForeign(path string) bool {
	f, err := os.Open(path)
	if err != nil {
		return true
	}
	defer f.Close()
	r := bufio.NewReader(f)
	// Blocks below this size have no room for textPrefix, so only their checksum shows what they are.
	const minSizeWithText = headerSize + len(textPrefix) + padSize + sumSize
	start, _ := r.Peek(minSizeWithText)
	for size := minBlockSize; size <= len(start); size++ {
		if sum := sha1.Sum(start[:size-sumSize]); bytes.Equal(sum[:], start[size-sumSize:size]) {
			return false
		}
	}
	for {
		chunk, err := r.Peek(r.Size())
		zeros := len(chunk) - len(bytes.TrimLeft(chunk, "\x00"))
		_, _ = r.Discard(zeros) // they are buffered
		if zeros < len(chunk) {
			data, _ := r.Peek(headerSize + len(textPrefix))
			return !bytes.Contains(data, []byte(textPrefix))
		}
		if err != nil {
			return err != io.EOF
		}
	}
}
