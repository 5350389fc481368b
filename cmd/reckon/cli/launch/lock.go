package launch

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"golang.org/x/sys/unix"

	"github.com/reckon-bench/reckon/cmd/reckon/cli"
	"github.com/reckon-bench/reckon/reckon/machine/files"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/study/matrix"
)

// lockPrefix begins the names of the empty files that Lock leaves in a directory.
const lockPrefix = ".lock-"

// Lock creates the directory of a command that can be continued, and keeps other reckon processes out of it until
// unlock is called. Different shards may use one directory at the same time.
func Lock(location string, shard matrix.Shard) (unlock func(), err error) {
	if err := results.MkdirAll(location); err != nil {
		return nil, cli.HarnessError(err)
	}
	path := filepath.Join(location, lockPrefix+strings.Replace(shard.String(), "/", "-of-", 1))
	// A read-only directory gets no file. Its runs can still be read.
	if f, err := os.OpenFile(path, os.O_CREATE|os.O_EXCL, 0o666); err == nil {
		if err := errors.Join(f.Close(), files.GiveToOwner(path, location)); err != nil {
			return nil, cli.HarnessError(err)
		}
	}
	return LockWithFile(path, shard)
}

// LockWithFile is Lock for an existing directory, given the file in it that stands for the shard.
//
// It locks both. An editor replaces a file, and its lock with it. But only the file's lock is seen by other machines on
// a network file system, which may refuse to lock a directory.
func LockWithFile(path string, shard matrix.Shard) (unlock func(), err error) {
	location := filepath.Dir(path)
	dirMode := unix.LOCK_EX
	if shard.Of > 1 {
		dirMode = unix.LOCK_SH
	}
	errBusy := fmt.Errorf("%s: another reckon process is using this directory", location)
	unlockDir, ok := tryLock(location, dirMode)
	if !ok {
		return nil, errBusy
	}
	unlockFile, ok := tryLock(path, unix.LOCK_EX)
	if !ok {
		unlockDir()
		return nil, errBusy
	}
	return func() {
		unlockFile()
		unlockDir()
	}, nil
}

// tryLock locks a file or directory if its file system can. It reports false if somebody else has the lock.
func tryLock(path string, mode int) (unlock func(), ok bool) {
	f, err := os.OpenFile(path, os.O_RDWR, 0) // NFS gives an exclusive lock only to a writer
	if err != nil {
		f, err = os.Open(path)
	}
	if err != nil {
		return func() {}, true
	}
	if errors.Is(unix.Flock(int(f.Fd()), mode|unix.LOCK_NB), unix.EWOULDBLOCK) {
		f.Close()
		return nil, false
	}
	return func() {
		_ = unix.Flock(int(f.Fd()), unix.LOCK_UN) // a child that is being started shares the descriptor
		f.Close()
	}, true
}
