package command

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

// Scripts call etcdctl by its path too, such as /usr/local/bin/etcdctl in the images.
func TestToolsAreCalledByPath(t *testing.T) {
	self, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	tool := filepath.Join(t.TempDir(), "etcdctl")
	if err := os.Symlink(self, tool); err != nil {
		t.Fatal(err)
	}
	out, err := exec.Command(tool, "--help").CombinedOutput()
	if err != nil || !strings.Contains(string(out), "Gets the key or a range of keys") {
		t.Errorf("%s --help: %v\n%s", tool, err, out)
	}
}
