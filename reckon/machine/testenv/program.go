package testenv

import (
	"os"
	"syscall"
	"testing"
)

// WriteProgram writes an executable file. No parallel test forks meanwhile. Its child would inherit the open file, and
// the kernel refuses to execute a file that is open for writing ("text file busy").
func WriteProgram(t testing.TB, path, text string) {
	t.Helper()
	syscall.ForkLock.RLock()
	defer syscall.ForkLock.RUnlock()
	if err := os.WriteFile(path, []byte(text), 0o755); err != nil {
		t.Fatal(err)
	}
}
