package config

import (
	"bufio"
	"bytes"
	"cmp"
	"encoding/json"
	"io"
	"regexp"
	"strings"
)

// This file splits a log into lines, and undoes what journals and containers have done to them.

// maxLineBytes is far above etcd's largest request, which a warning may quote.
const maxLineBytes = 64 << 20

// newLineScanner returns a scanner of the log's lines. bufio.ScanLines alone would search a long line from its start
// after each read.
func newLineScanner(log io.Reader) *bufio.Scanner {
	lines := bufio.NewScanner(logText(log))
	lines.Buffer(nil, maxLineBytes)
	searched := 0
	lines.Split(func(data []byte, atEOF bool) (advance int, line []byte, err error) {
		if !atEOF && bytes.IndexByte(data[searched:], '\n') < 0 {
			searched = len(data)
			return 0, nil, nil
		}
		searched = 0
		return bufio.ScanLines(data, atEOF)
	})
	return lines
}

// lineStart returns as much of a line as an entry about a start can have. Expressions are slow on the longest lines.
func lineStart(line []byte) string {
	const maxEntryBytes = 256 << 10
	return string(line[:min(len(line), maxEntryBytes)])
}

// spacedFields matches the time, the level and the caller of the console format, with spaces in place of tabs. That is
// how journalctl prints them, and how a terminal copies them. The name of a logger may precede the caller.
const spacedFields = `(\d\d:\d\d:\d\d\S*) +(debug|info|warn|error|d?panic|fatal) +(?:\w+ +)?(\S+\.go:\d+) +`

var spacedEntry = regexp.MustCompile(`^([^"]*?)` + spacedFields)

// unwrapLine returns etcd's line as etcd wrote it, also from Docker's own log file or from "journalctl -o json".
func unwrapLine(line string) string {
	var outer struct{ Log, Message string }
	if json.Unmarshal([]byte(line), &outer) == nil {
		line = cmp.Or(outer.Log, outer.Message, line)
	}
	return spacedEntry.ReplaceAllString(strings.TrimSpace(line), "$1$2\t$3\t$4\t")
}
