//go:build unix

package files

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"syscall"
)

// The code in owner*.go gives the files that root made to the owner of the directory that they were made in, so that
// whoever ran reckon through sudo, or in a container with a mount, can delete them again.

// GiveToOwner gives path, and all below it, to the owner of the directory madeIn. It does nothing for
// anyone but root, and nothing if root owns that directory too.
func GiveToOwner(path, madeIn string) error {
	if os.Geteuid() != 0 {
		return nil
	}
	info, err := os.Stat(madeIn)
	if err != nil {
		return fmt.Errorf("give %s to its owner: %w", path, err)
	}
	owner, ok := info.Sys().(*syscall.Stat_t)
	if !ok || owner.Uid == 0 {
		return nil
	}
	if err := chownTree(path, int(owner.Uid), int(owner.Gid)); err != nil {
		return fmt.Errorf("give %s to its owner: %w", path, err)
	}
	return nil
}

// chownTree changes the owner of the tree and follows no link out of it.
func chownTree(root string, uid, gid int) error {
	return filepath.WalkDir(root, func(path string, _ fs.DirEntry, err error) error {
		if err == nil {
			err = os.Lchown(path, uid, gid)
		}
		if errors.Is(err, fs.ErrNotExist) {
			return nil // gone since it was listed
		}
		return err
	})
}
