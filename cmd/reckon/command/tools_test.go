package command

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

// Scripts call etcdctl by its path too, such as /usr/local/bin/etcdctl in the images.
func TestToolsAreCalledByPath(t *testing.T) {
	self, err := os.Executable()
	require.NoError(t, err)
	tool := filepath.Join(t.TempDir(), "etcdctl")
	require.NoError(t, os.Symlink(self, tool))
	out, err := exec.Command(tool, "--help").CombinedOutput()
	if err != nil || !strings.Contains(string(out), "Gets the key or a range of keys") {
		t.Errorf("%s --help: %v\n%s", tool, err, out)
	}
}
