package cli

import (
	"io"
	"os"
	"sync/atomic"
)

// An Output is a command's standard output. It keeps the first error of a write, so that a command can print without
// checking each line, and still fails on a full disk.
type Output struct {
	out io.Writer
	err atomic.Pointer[error]
}

// NewOutput returns an Output that writes to Data(f).
func NewOutput(f *os.File) *Output { return &Output{out: Data(f)} }

// Writer returns o with the width of its terminal.
func (o *Output) Writer() io.Writer { return Sized{o, Columns(o.out)} }

// Write is safe for concurrent use if the underlying writer is.
func (o *Output) Write(p []byte) (int, error) {
	n, err := o.out.Write(p)
	if err != nil {
		o.err.CompareAndSwap(nil, &err)
	}
	return n, err
}

// Err returns the first error of a write, as a HarnessError.
func (o *Output) Err() error {
	if err := o.err.Load(); err != nil {
		return HarnessError(*err)
	}
	return nil
}
