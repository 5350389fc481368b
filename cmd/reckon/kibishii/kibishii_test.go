package kibishii

import (
	"io"
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/workloads/kibishii"
)

func TestGenerateLeavesAUsersFileAlone(t *testing.T) {
	root := t.TempDir()
	path := filepath.Join(root, "file0")
	require.NoError(t, os.WriteFile(path, []byte("my thesis"), 0o644))
	cmd := newTreeCommand(kibishii.CmdGenerate)
	cmd.SetArgs([]string{root, "--levels=1", "--files=1"})
	cmd.SetOut(io.Discard)
	cmd.SetErr(io.Discard)
	err := cmd.Execute()
	assert.ErrorContains(t, err, "file0 is not a file of Kibishii", "want a refusal that names the file")
	if got, _ := os.ReadFile(path); string(got) != "my thesis" {
		t.Errorf("the file now has %.20q", got)
	}
}
