package cli

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"os"
	"os/signal"
	"path/filepath"
	"strings"
	"syscall"
	"time"

	"github.com/cespare/xxhash/v2"

	"github.com/reckon-bench/reckon/reckon/machine/proc"
	"github.com/reckon-bench/reckon/results"
)

// This file makes the result of a command appear whole or not at all. The command writes to a hidden path, which is
// renamed when all is written. An error or an interrupt removes it. After a kill it stays, until the same command
// succeeds.

// CreateWhole has write make a file or directory at another path, and renames that to output, which must not exist.
func CreateWhole(output string, write func(path string) error) error {
	path, err := filepath.Abs(output)
	if err != nil {
		return err
	}
	checkUnused := func() error {
		if _, err := os.Lstat(path); err == nil {
			return fmt.Errorf("--output %s: it exists; choose a new name", output)
		}
		return nil
	}
	if err := checkUnused(); err != nil {
		return err
	}
	parent := filepath.Dir(path)
	_, existing := results.FirstMissing(path)
	if err = results.MkdirAll(parent); err == nil {
		prefix := fmt.Sprintf(".new-%x-", xxhash.Sum64String(filepath.Base(path)))
		err = writeAndPublish(parent, prefix, write, func(draft string) error {
			if err := checkUnused(); err != nil {
				return err
			}
			return os.Rename(draft, path)
		})
	}
	for dir := parent; err != nil && dir != existing; dir = filepath.Dir(dir) {
		_ = os.Remove(dir) // it fails if another command has begun to use it
	}
	if IsDiskError(err) {
		return HarnessError(err)
	}
	return err
}

// UpdateWhole has write change files of the run, and applies the changes if it returns no error.
func UpdateWhole(run *results.Dir, write func(*results.Dir) error) error {
	return writeAndPublish(run.Path(), ".new-draft-",
		func(draft string) error { return write(run.WithDraft(draft)) },
		func(draft string) error { return run.WithDraft(draft).ApplyDraft() })
}

// IsDiskError reports whether the error is that of a full or failing disk.
func IsDiskError(err error) bool { return isDiskFull(err) || errors.Is(err, syscall.EIO) }

func isDiskFull(err error) bool {
	return errors.Is(err, syscall.ENOSPC) || errors.Is(err, syscall.EDQUOT) || errors.Is(err, syscall.EFBIG)
}

// writeAndPublish calls write and then publish with an unused path in dir. No interrupt stops publish. If it returns
// ErrInterrupted, write may still be running, and the process must exit.
func writeAndPublish(dir, prefix string, write, publish func(draft string) error) error {
	ctx, stop := signal.NotifyContext(context.Background(), proc.Interrupts()...)
	defer stop()
	draft := filepath.Join(dir, prefix+rand.Text())
	defer os.RemoveAll(draft)
	written := make(chan error, 1)
	go func() { written <- write(draft) }()
	var err error
	select {
	case err = <-written:
	case <-ctx.Done():
		abandon(draft, written)
	}
	if ctx.Err() != nil {
		return ErrInterrupted
	}
	if err == nil {
		err = publish(draft)
	}
	if err != nil {
		return err
	}
	entries, _ := os.ReadDir(dir) // leftovers only take space
	for _, e := range entries {
		if strings.HasPrefix(e.Name(), prefix) {
			_ = os.RemoveAll(filepath.Join(dir, e.Name()))
		}
	}
	return nil
}

// abandon stops the writer of a draft. It puts a file in the draft's place, so that the next write fails and does not
// create the draft again.
func abandon(draft string, written <-chan error) {
	const maxTries, patience = 1000, 500 * time.Millisecond
	for range maxTries {
		_ = os.RemoveAll(draft) // it fails if files appear meanwhile, and then so does the next call
		if f, err := os.OpenFile(draft, os.O_CREATE|os.O_EXCL, 0o600); !errors.Is(err, os.ErrExist) {
			f.Close()
			break
		}
	}
	select {
	case <-written:
	case <-time.After(patience): // it is reading or computing
	}
}
