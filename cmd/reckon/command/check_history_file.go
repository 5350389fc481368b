package command

import (
	"bufio"
	"compress/gzip"
	"fmt"
	"io"
	"os"
	"path/filepath"

	"github.com/reckon-bench/reckon/results"
)

// jepsenFiles are the names of a history in the directory of a Jepsen test, the most complete first.
var jepsenFiles = []string{"history.edn", "history.edn.gz", "history.txt", "history.txt.gz"}

// historyFile returns the path of --history, or of the history in it if it is a directory.
func historyFile(path string) (string, error) {
	if info, err := os.Stat(path); err != nil || !info.IsDir() {
		return path, nil
	}
	for _, name := range jepsenFiles {
		if _, err := os.Stat(filepath.Join(path, name)); err == nil {
			return filepath.Join(path, name), nil
		}
	}
	return "", fmt.Errorf("--history %s: the directory has no history.edn; want a file, "+
		"the directory of one Jepsen test, or a report's directory with --format %s; for reckon's own runs, "+
		"use reckon check %s", path, robustnessFormat, results.Quote(path))
}

// gzipMagic is the start of every gzip file (RFC 1952).
const gzipMagic = "\x1f\x8b"

// readHistory passes the content of the file to read, unpacked if it is compressed with gzip.
func readHistory(path string, read func(io.Reader) error) error {
	file, err := results.OpenRegular(path)
	if err != nil {
		return fmt.Errorf("--history: %w", err)
	}
	defer file.Close()
	in := bufio.NewReader(file)
	if magic, _ := in.Peek(2); string(magic) == gzipMagic {
		err = readCompressed(in, read)
	} else {
		err = read(in)
	}
	if err != nil {
		return fmt.Errorf("%s: %w", path, err)
	}
	return nil
}

// maxUnpacked bounds an unpacked history, in bytes: a small file can unpack to more than any memory holds.
const maxUnpacked = 4 << 30

// readCompressed passes the unpacked gzip stream to read. Corruption takes precedence over read's result, so that a
// partial history never gets a verdict.
func readCompressed(in io.Reader, read func(io.Reader) error) error {
	const damaged = "it is compressed with gzip, and damaged or cut short: %w"
	unpacked, err := gzip.NewReader(in)
	if err != nil {
		return fmt.Errorf(damaged, err)
	}
	limited := &io.LimitedReader{R: unpacked, N: maxUnpacked}
	readErr := read(limited)
	if _, err := io.Copy(io.Discard, limited); err != nil {
		return fmt.Errorf(damaged, err)
	}
	if limited.N == 0 {
		return fmt.Errorf("it unpacks to %d GiB or more; unpack it first", maxUnpacked>>30)
	}
	return readErr
}
