package kibishii

import (
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"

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
	if err := cmd.Execute(); err == nil || !strings.Contains(err.Error(), "file0 is not a file of Kibishii") {
		t.Errorf("got %v, want a refusal that names the file", err)
	}
	if got, _ := os.ReadFile(path); string(got) != "my thesis" {
		t.Errorf("the file now has %.20q", got)
	}
}
