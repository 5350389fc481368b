package cli

import (
	"io"
	"os"

	"golang.org/x/term"
)

// Data returns a writer for machine-readable output, such as JSON or CSV. If f is a terminal, control characters are
// made visible instead of passed on.
func Data(f *os.File) io.Writer {
	if term.IsTerminal(int(f.Fd())) {
		return Printable(f)
	}
	return f
}
