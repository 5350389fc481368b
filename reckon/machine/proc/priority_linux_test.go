package proc

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

// TestNice runs in a process of its own, whose priority it lowers.
func TestNice(t *testing.T) {
	const inner = "RECKON_TEST_NICE"
	if os.Getenv(inner) == "" {
		again := exec.Command(os.Args[0], "-test.run=^TestNice$")
		again.Env = append(os.Environ(), inner+"=1")
		if out, err := again.CombinedOutput(); err != nil {
			t.Errorf("%v: %s", err, out)
		}
		return
	}
	Nice(19)
	threads, _ := filepath.Glob("/proc/self/task/*/stat")
	if len(threads) < 2 {
		t.Fatalf("the threads are %q", threads)
	}
	for _, path := range threads {
		stat, _ := os.ReadFile(path)
		_, rest, _ := strings.Cut(string(stat), ") ")
		if niceness := strings.Fields(rest)[16]; niceness != "19" {
			t.Errorf("%s has the niceness %s", path, niceness)
		}
	}
}
