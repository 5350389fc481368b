package volume

import (
	"encoding/binary"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"sync"

	"golang.org/x/sys/unix"
)

// The files beside a member's data that show what a disk does.
const (
	flushedFile   = ".flushed"
	unflushedFile = ".unflushed"
)

// A witness writes numbers to a file and flushes each, so that a disk's behaviour can be compared with what is
// expected. It takes no part in injecting faults.
type witness struct {
	mu           sync.Mutex
	file         *os.File
	next         uint64 // the number that is written next
	last         uint64 // the last that was flushed; 0: none
	hasUnflushed bool   // writeUnflushed has written its file
}

// flush writes the next number, and returns when it is on the disk.
func (w *witness) flush() error {
	w.mu.Lock()
	w.next++
	file := w.file
	number := w.next
	w.mu.Unlock()
	if _, err := file.WriteAt(binary.BigEndian.AppendUint64(nil, number), 0); err != nil {
		return err
	}
	if err := file.Sync(); err != nil {
		return err
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	w.last = max(w.last, number)
	return nil
}

// commitJournal flushes a change of metadata, and so fails if ext4 has aborted its journal. A plain flush can still
// succeed then: overwriting a block needs no transaction while the file's time stays the same.
func (w *witness) commitJournal() error {
	w.mu.Lock()
	file := w.file
	w.mu.Unlock()
	if err := file.Chmod(0o600); err != nil {
		return err
	}
	return w.flush()
}

// writeUnflushed writes a file without flushing it, unless the disk is full.
func (w *witness) writeUnflushed(dir string) error {
	// Use a new file: ext4 flushes an overwritten one on close (auto_da_alloc in ext4(5)).
	path := filepath.Join(dir, unflushedFile)
	if err := removeIfExists(path); err != nil {
		return err
	}
	err := os.WriteFile(path, []byte("not flushed"), 0o600)
	if errors.Is(err, unix.ENOSPC) {
		return nil
	}
	w.hasUnflushed = err == nil
	return err
}

// removeIfExists ignores a missing file, because a power cut may have lost it.
func removeIfExists(path string) error {
	if err := os.Remove(path); !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	return nil
}

// open opens the file once the disk is mounted.
func (w *witness) open(dir string) error {
	file, err := os.OpenFile(filepath.Join(dir, flushedFile), os.O_RDWR|os.O_CREATE, 0o600)
	if err != nil {
		return err
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	w.file = file
	return nil
}

// compare checks the disk's contents against what was written, and returns what it observed. If lies is true, the disk
// may have lost flushed data.
func (w *witness) compare(dir string, lies bool) (seen string, err error) {
	var b [8]byte
	_, err = w.file.ReadAt(b[:], 0) // an empty file has none of the numbers
	seen = "with what was flushed"
	switch has := binary.BigEndian.Uint64(b[:]); {
	case has >= w.last:
	case lies:
		seen = "without some of what was flushed"
	default:
		return "", errors.Join(fmt.Errorf("the disk lost what was flushed: it has %d, and %d was flushed", has, w.last), err)
	}
	if w.hasUnflushed {
		w.hasUnflushed = false
		rest, err := os.ReadFile(filepath.Join(dir, unflushedFile))
		if len(rest) > 0 || (err != nil && !errors.Is(err, fs.ErrNotExist)) {
			return "", errors.Join(errors.New("the power cut lost nothing: what was not flushed is still there"), err)
		}
		seen += " and without what was not"
	}
	return seen, w.flush()
}

func (w *witness) close() { _ = w.file.Close() } // what matters was flushed
