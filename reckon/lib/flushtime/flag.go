package flushtime

import (
	"fmt"
	"regexp"

	"github.com/reckon-bench/reckon/reckon/flags"
)

// Usage describes the flag's value.
const Usage = "how long fsyncs of the store's log take: FILE has measured times or percentiles, fio's output, " +
	"or the histogram " + metric + " as etcd's /metrics prints it"

// maxFile bounds a file, in bytes.
const maxFile = 32 << 20

// inline matches the beginning of a distribution as a plan records it.
var inline = regexp.MustCompile(`^[\d.]+[a-zµ][\d.a-z]*-[\d.]+[a-zµ][\d.a-z]*:`)

// Type returns the name of a flag's value in help.
func (d *Distribution) Type() string { return "FILE" }

// Set takes the name of a file, or what String returns, so that a recorded plan can be made again without the file.
func (d *Distribution) Set(s string) (err error) {
	if inline.MatchString(s) {
		*d, err = Parse(s)
		return err
	}
	file, err := flags.ReadFile(s, maxFile)
	if err != nil {
		return fmt.Errorf("want a file of fsync times, or of etcd's metrics: %v", err)
	}
	*d, err = read(file)
	d.warnings = flags.InFile(s, d.warnings)
	return err
}

var _ flags.SyntaxWarner = (*Distribution)(nil)

// SyntaxWarnings reports the rows of the file that were left out.
func (d *Distribution) SyntaxWarnings() []string { return d.warnings }
