package volume

import (
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"

	"golang.org/x/sys/unix"
)

// fill fills the disk with a filler file, which end removes. The caller holds mu.
func (v *Volume) fill() (end func() (string, error), seen string, err error) {
	if err := v.awaitUnstalled(); err != nil {
		return nil, "", err
	}
	f, err := os.CreateTemp(v.At, ".filler-")
	if err != nil {
		return nil, "", err
	}
	filler := f.Name()
	if err := errors.Join(f.Close(), v.growUntilFull(filler)); err != nil {
		return nil, "", errors.Join(err, os.Remove(filler))
	}
	v.fillers = append(v.fillers, filler)
	return func() (string, error) {
		v.mu.Lock()
		defer v.mu.Unlock()
		v.fillers = slices.DeleteFunc(v.fillers, func(path string) bool { return path == filler })
		if !v.on {
			v.staleFillers = append(v.staleFillers, filler)
			return "its power is off", nil
		}
		return "a file can be written", errors.Join(removeIfExists(filler), v.probeWrite())
	}, fmt.Sprintf("a file cannot be written (%v)", unix.ENOSPC), nil
}

// restoreFillers makes a disk that was mounted again as full as its faults require. ext4 may keep fewer blocks in
// reserve after a mount, as it does on Linux 7.3.
func (v *Volume) restoreFillers() error {
	for _, path := range v.staleFillers {
		if err := removeIfExists(path); err != nil {
			return err
		}
	}
	v.staleFillers = nil
	for _, path := range v.fillers {
		if err := v.growUntilFull(path); err != nil {
			return fmt.Errorf("fill the disk again: %w", err)
		}
	}
	return nil
}

// growUntilFull extends the filler file by all free blocks, and verifies that no other file can be written.
func (v *Volume) growUntilFull(filler string) error {
	f, err := os.OpenFile(filler, os.O_WRONLY|os.O_CREATE, 0o600) // a disk that ignores flushes may have lost it
	if err != nil {
		return err
	}
	defer f.Close()
	size, err := f.Seek(0, io.SeekEnd)
	if err != nil {
		return err
	}
	for step := int64(Size); step >= block; {
		if err := unix.Fallocate(int(f.Fd()), 0, size, step); errors.Is(err, unix.ENOSPC) {
			step /= 2
		} else if err != nil {
			return err
		} else {
			size += step
		}
	}
	if err := f.Sync(); err != nil { // so that the disk stays full if its power is cut
		return err
	}
	if err := v.probeWrite(); !errors.Is(err, unix.ENOSPC) {
		return errors.Join(errors.New("a file can still be written"), err)
	}
	return nil
}

// probeWrite writes a new file of a few blocks, and removes it.
func (v *Volume) probeWrite() error {
	path := filepath.Join(v.At, ".probe")
	err := os.WriteFile(path, make([]byte, 16*block), 0o600)
	return errors.Join(err, os.Remove(path))
}
