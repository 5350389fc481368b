package data

import (
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestAMapIsColouredAsByAsks(t *testing.T) {
	tree := filepath.Join(generateHosts(t, 3), "host1")
	var file string
	require.NoError(t, filepath.WalkDir(tree, func(path string, d fs.DirEntry, err error) error {
		if err == nil && d.Type().IsRegular() && !strings.HasPrefix(d.Name(), ".reckon") {
			file = path
		}
		return err
	}))
	for by, want := range map[string]bool{byGeneration: true, byFile: false} {
		plot := filepath.Join(t.TempDir(), "map.svg")
		output(t, nil, "identify", file, "--tree", tree, "--plot", plot, "--by", by)
		svg, err := os.ReadFile(plot)
		require.NoError(t, err)
		if got := strings.Contains(string(svg), "written by generation"); got != want {
			t.Errorf("--by %s: the legend names only generations: got %t, want %t", by, got, want)
		}
	}
}
