// Package atomicfile replaces files and links in one step. It makes no system-specific call.
package atomicfile

import (
	"bytes"
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
)

// ReplaceFile writes the file in one step, so that no reader sees half of one, and a full disk leaves the old one as it
// was. The umask applies to perm.
func ReplaceFile(path string, data []byte, perm fs.FileMode) error {
	return ReplaceFrom(path, bytes.NewReader(data), perm)
}

// ReplaceFrom is like [ReplaceFile], for content that is read.
func ReplaceFrom(path string, content io.Reader, perm fs.FileMode) error {
	return replace(path, draftBeside(path), func(draft string) error { return create(draft, content, perm, false) })
}

// DraftSuffix ends the name of the file that [ReplaceSynced] leaves behind if it is interrupted.
const DraftSuffix = ".new"

// ReplaceSynced is like [ReplaceFile], but flushes the content first, so that a loss of power leaves no half of it.
// Only one process may write the path at a time.
func ReplaceSynced(path string, data []byte, perm fs.FileMode) error {
	_ = os.Remove(path + DraftSuffix) // if it stays, create fails
	return replace(path, path+DraftSuffix, func(draft string) error {
		return create(draft, bytes.NewReader(data), perm, true)
	})
}

// ReplaceLink points the symbolic link at target in one step, so that it is never missing.
func ReplaceLink(link, target string) error {
	return replace(link, draftBeside(link), func(draft string) error { return os.Symlink(target, draft) })
}

func draftBeside(path string) string { return filepath.Join(filepath.Dir(path), ".new-"+rand.Text()) }

func replace(path, draft string, write func(draft string) error) error {
	err := write(draft)
	if err == nil {
		err = os.Rename(draft, path)
	}
	if err != nil {
		os.Remove(draft)
		return fmt.Errorf("write %s: %w", path, err)
	}
	return nil
}

func create(path string, content io.Reader, perm fs.FileMode, sync bool) error {
	f, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_EXCL, perm)
	if err != nil {
		return err
	}
	if _, err = io.Copy(f, content); err == nil && sync {
		err = f.Sync()
	}
	return errors.Join(err, f.Close())
}
