package hunt

import (
	"os"
	"path/filepath"
	"runtime"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"golang.org/x/sys/unix"

	"github.com/reckon-bench/reckon/reckon/machine/resources"
	"github.com/reckon-bench/reckon/results"
)

func TestDiscardKeepsTheLinkToAFolderThatIsLeft(t *testing.T) {
	runtime.LockOSThread() // the thread loses root's rights, and ends with the test
	var none [2]unix.CapUserData
	require.NoError(t, unix.Capset(&unix.CapUserHeader{Version: unix.LINUX_CAPABILITY_VERSION_3}, &none[0]))

	run := t.TempDir()
	disk := t.TempDir()
	scratch := filepath.Join(run, results.ScratchDir)
	links := filepath.Join(scratch, resources.LinksDir)
	require.NoError(t, os.MkdirAll(links, 0o700))
	folder, err := resources.CreateFolder(disk, "n1", links)
	require.NoError(t, err)
	require.NoError(t, os.Chmod(disk, 0o500))
	defer os.Chmod(disk, 0o700)

	require.ErrorIs(t, discard(run), os.ErrPermission)
	assert.Equal(t, []string{folder}, resources.Folders(scratch))
}
