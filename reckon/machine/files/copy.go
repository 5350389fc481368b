package files

import (
	"bytes"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
)

// Copy copies the directory from to the directory to, and overwrites no file. If skip is not nil, it leaves out the
// files and directories for whose path skip returns true. Symbolic links below from are copied as links.
func Copy(to, from string, skip func(path string) bool) error {
	if err := os.MkdirAll(to, 0o777); err != nil {
		return err
	}
	return fs.WalkDir(os.DirFS(from), ".", func(name string, entry fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		source := filepath.Join(from, name)
		if skip != nil && skip(source) {
			if entry.IsDir() {
				return fs.SkipDir
			}
			return nil
		}
		info, err := entry.Info()
		if err != nil {
			return err
		}
		return copyEntry(filepath.Join(to, name), source, info.Mode())
	})
}

// copyEntry copies a file or a link, or creates a directory. What only its owner could read stays private.
func copyEntry(to, from string, mode fs.FileMode) error {
	switch {
	case mode.IsDir():
		return os.MkdirAll(to, mode.Perm()|0o700)
	case mode.Type() == fs.ModeSymlink:
		target, err := os.Readlink(from)
		if err != nil {
			return err
		}
		return os.Symlink(target, to)
	case !mode.IsRegular():
		return fmt.Errorf("%s is not a regular file", from)
	}
	source, err := os.Open(from)
	if err != nil {
		return err
	}
	defer source.Close()
	target, err := os.OpenFile(to, os.O_WRONLY|os.O_CREATE|os.O_EXCL, mode.Perm()|0o600)
	if err != nil {
		return err
	}
	return errors.Join(CopyFile(target, source), target.Close())
}

const chunkBytes = 64 << 10

var zeros [chunkBytes]byte

// CopyFile copies a file into an empty one. Chunks of zeros become holes too, because some network file systems do not
// report holes.
func CopyFile(to, from *os.File) error {
	info, err := from.Stat()
	if err != nil {
		return err
	}
	size := info.Size()
	buffer := make([]byte, min(size, chunkBytes))
	for at := nextData(from, 0, size); at < size; at = nextData(from, at+chunkBytes, size) {
		chunk := buffer[:min(size-at, chunkBytes)]
		if _, err := from.ReadAt(chunk, at); err != nil {
			return err
		}
		if bytes.Equal(chunk, zeros[:len(chunk)]) {
			continue
		}
		if _, err := to.WriteAt(chunk, at); err != nil {
			return err
		}
	}
	return to.Truncate(size)
}
