package results

import (
	"io/fs"
	"os"
	"path/filepath"
	"syscall"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon/plan"
)

func TestFilesRespectTheUmask(t *testing.T) {
	defer syscall.Umask(syscall.Umask(0))
	var run PlanFile
	run.Origin.Withheld = plan.PrivateSums{".env": "ab"}
	for umask, mode := range map[int]fs.FileMode{0o077: 0o600, 0o022: 0o644, 0o002: 0o664} {
		syscall.Umask(umask)
		dir, err := Create(filepath.Join(t.TempDir(), "run"))
		if err == nil {
			err = dir.WritePlan(run)
		}
		require.NoError(t, err)
		for name, want := range map[string]fs.FileMode{PlanName: mode, plan.PrivateFile: 0o600} {
			info, err := os.Stat(dir.Path(name))
			require.NoError(t, err)
			if info.Mode() != want {
				t.Errorf("%s under umask %03o: got %v, want %v", name, umask, info.Mode(), want)
			}
		}
	}
}
