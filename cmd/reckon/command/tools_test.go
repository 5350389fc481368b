package command

import (
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// Scripts call etcdctl by its path too, such as /usr/local/bin/etcdctl in the images.
func TestToolsAreCalledByPath(t *testing.T) {
	self, err := os.Executable()
	require.NoError(t, err)
	tool := filepath.Join(t.TempDir(), "etcdctl")
	require.NoError(t, os.Symlink(self, tool))
	out, err := exec.Command(tool, "--help").CombinedOutput()
	assert.NoError(t, err, "%s --help", tool)
	assert.Contains(t, string(out), "Gets the key or a range of keys", "%s --help", tool)
}
