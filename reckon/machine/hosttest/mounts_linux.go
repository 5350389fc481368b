package hosttest

import (
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

// Mounts returns the mounts that this process sees, one a line, without those of container engines
// and of file systems in user space, which others make and remove meanwhile.
func Mounts(t testing.TB) string {
	t.Helper()
	b, err := os.ReadFile("/proc/self/mounts")
	require.NoError(t, err)
	lines := strings.Split(strings.TrimSpace(string(b)), "\n")
	return strings.Join(slices.DeleteFunc(lines, func(line string) bool {
		foreign := []string{" fuse", "/docker/", "/containerd/", "/containers/"}
		return slices.ContainsFunc(foreign, func(marker string) bool { return strings.Contains(line, marker) })
	}), "\n")
}
