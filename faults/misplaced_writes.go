package faults

import (
	"bytes"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"time"

	"github.com/reckon-bench/reckon/reckon/worker"
)

// Errors that a disk makes without reporting them: it writes a block to the place of another, or
// loses a write that it acknowledged, so that the earlier content is still there.

// blockBytes is the size of a misplaced or lost write.
const blockBytes = 4 << 10

// minMisplacedBytes is the minimum number of bytes needed to identify the source of a misplaced write.
const minMisplacedBytes = 128

// misplace copies a block of one file into another, at an unaligned offset.
func (d damage) misplace(tree string, files []string, w worker.Worker) (detail, evidence string, err error) {
	for i := range files {
		from := files[(d.file+uint64(i))%uint64(len(files))]
		to := files[(d.file+uint64(i)+1+d.place%uint64(max(len(files)-1, 1)))%uint64(len(files))]
		source, err := os.ReadFile(filepath.Join(tree, from))
		if err != nil {
			return "", "", err
		}
		target, err := os.ReadFile(filepath.Join(tree, to))
		if err != nil {
			return "", "", err
		}
		n := min(blockBytes, len(source)/2, len(target)/2)
		if from == to || n < minMisplacedBytes {
			continue
		}
		targetOffset := int64(d.place%uint64(len(target)-n)) | 1
		sourceOffset := int64(d.place>>20%uint64(len(source)-n)) &^ 1
		block := source[sourceOffset:][:n]
		if len(bytes.Trim(block, "\x00")) == 0 || bytes.Equal(block, target[targetOffset:][:len(block)]) {
			continue // a hole or equal bytes would do no damage
		}
		what := fmt.Sprintf("%d bytes at %d of %s", len(block), targetOffset, describeWorkerPath(to, w))
		if err := overwrite(filepath.Join(tree, to), block, targetOffset); err != nil {
			return "", "", fmt.Errorf("overwrite %s: %w", what, err)
		}
		return fmt.Sprintf("overwrote %s with those at %d of %s", what, sourceOffset, from),
			what + " read as those at the other place", nil
	}
	return "", "", fmt.Errorf("the tree of %s has no two files of %d bytes or more that differ",
		w.Name(), 2*minMisplacedBytes)
}

// maxSavedBytes limits how much of a tree is saved for restoring one of its blocks.
const maxSavedBytes = 64 << 20

// saveContents saves the current contents of the tree's files in d.before.
func (d damage) saveContents(tree string) (evidence string, err error) {
	files, err := listFiles(tree)
	savedBytes := 0
	for _, path := range files {
		if err != nil || savedBytes > maxSavedBytes {
			break
		}
		d.before[path], err = os.ReadFile(filepath.Join(tree, path))
		savedBytes += len(d.before[path])
	}
	return "", err
}

// loseWrite restores a block of a file that has changed since saveContents.
func (d damage) loseWrite(tree string, files []string, w worker.Worker) (detail, evidence string, err error) {
	for i := range files {
		path := files[(d.file+uint64(i))%uint64(len(files))]
		current, err := os.ReadFile(filepath.Join(tree, path))
		if err != nil {
			return "", "", err
		}
		saved := d.before[path]
		saved = saved[:min(len(saved), len(current))]
		for at := 0; at < len(saved); at += blockBytes {
			oldBlock := saved[at:min(at+blockBytes, len(saved))]
			newBlock := current[at:min(at+blockBytes, len(saved))]
			if bytes.Equal(oldBlock, newBlock) {
				continue
			}
			what := fmt.Sprintf("%d bytes at %d of %s", len(oldBlock), at, describeWorkerPath(path, w))
			if err := overwrite(filepath.Join(tree, path), oldBlock, int64(at)); err != nil {
				return "", "", fmt.Errorf("overwrite %s: %w", what, err)
			}
			return "lost the last write of " + what, what + " read as they did before the last pass", nil
		}
	}
	return "", "", fmt.Errorf("no file of %s was overwritten since the pass before", w.Name())
}

// keepModTime calls do and then restores the file's modification time, which a disk does not change when it damages a
// file.
func keepModTime(path string, do func() error) error {
	info, err := os.Stat(path)
	if err != nil {
		return err
	}
	if err := do(); err != nil {
		return err
	}
	return os.Chtimes(path, time.Time{}, info.ModTime())
}

// overwrite writes b into the file at the offset, and verifies it by reading it back.
func overwrite(path string, b []byte, at int64) error {
	f, err := os.OpenFile(path, os.O_RDWR, 0)
	if err != nil {
		return err
	}
	defer f.Close()
	if err := keepModTime(path, func() error { _, err := f.WriteAt(b, at); return err }); err != nil {
		return err
	}
	readBack := make([]byte, len(b))
	if _, err := f.ReadAt(readBack, at); err != nil {
		return err
	}
	if !bytes.Equal(readBack, b) {
		return errors.New("it does not read as it was written")
	}
	return nil
}
