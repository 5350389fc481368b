package rootfs

import (
	"archive/tar"
	"encoding/gob"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"syscall"
)

// ownersFile lists the files of an image that are not root's, beside its unpacked root. In the cache, all files belong
// to the user who unpacked them, who could not read or remove them otherwise.
const ownersFile = "owners"

type ownedFile struct {
	Path     string // relative to the root
	UID, GID int
	Mode     fs.FileMode
}

// saveOwners writes the ownersFile of the archive into the directory.
func saveOwners(archive, dir string) error {
	in, err := os.Open(archive)
	if err != nil {
		return err
	}
	defer in.Close()
	var files []ownedFile
	for entries := tar.NewReader(in); ; {
		entry, err := entries.Next()
		if err == io.EOF {
			break
		} else if err != nil {
			return fmt.Errorf("read the image's files: %w", err)
		}
		if entry.Uid != 0 || entry.Gid != 0 {
			files = append(files, ownedFile{entry.Name, entry.Uid, entry.Gid, entry.FileInfo().Mode()})
		}
	}
	out, err := os.Create(filepath.Join(dir, ownersFile))
	if err != nil {
		return err
	}
	return errors.Join(gob.NewEncoder(out).Encode(files), out.Close())
}

// RestoreOwners gives the files in a writable copy of a directory the owners that they have in the image. original is
// that directory, as Path returns it. A file keeps its owner if this process's user namespace lacks the other.
func (f FS) RestoreOwners(original, copied string) error {
	if !f.unpacked {
		return nil
	}
	list, err := os.Open(filepath.Join(filepath.Dir(f.Root), ownersFile))
	if err != nil {
		return err
	}
	defer list.Close()
	var files []ownedFile
	if err := gob.NewDecoder(list).Decode(&files); err != nil {
		return fmt.Errorf("read %s: %w", list.Name(), err)
	}
	root, err := os.OpenRoot(copied)
	if err != nil {
		return err
	}
	defer root.Close()
	for _, file := range files {
		name, err := filepath.Rel(original, filepath.Join(f.Root, file.Path))
		if err != nil || !filepath.IsLocal(name) {
			continue
		}
		err = root.Lchown(name, file.UID, file.GID)
		if err == nil && file.Mode&(fs.ModeSetuid|fs.ModeSetgid) != 0 { // a change of owner clears them
			err = root.Chmod(name, file.Mode)
		}
		if err != nil && !errors.Is(err, syscall.EINVAL) && !errors.Is(err, fs.ErrNotExist) { // /dev is not unpacked
			return err
		}
	}
	return nil
}
