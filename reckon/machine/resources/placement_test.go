package resources

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestAllocate(t *testing.T) {
	caller := CPUs{2, 3, 4, 5, 8, 9, 10, 11, 20}
	for _, c := range []struct {
		nodes, perNode, job, jobs int
		want                      string
	}{
		{3, 2, 0, 1, "{[5,8 9,10 11,20] 2,3,4}"},
		{1, 8, 0, 1, "{[3,4,5,8,9,10,11,20] 2}"},
		{3, 1, 0, 2, "{[3 4 5] 2}"},
		{3, 1, 1, 2, "{[9 10 11] 8}"},
		{3, 3, 0, 1, ""},
		{3, 1, 2, 3, ""},
		{1, 1, 9, 10, ""},
	} {
		t.Setenv(PlacementVariable, caller.Share(c.job, c.jobs).String())
		got, err := AvailableCPUs().Allocate(c.nodes, c.perNode)
		assert.Equal(t, c.want == "", err != nil, "%+v", c)
		assert.False(t, err == nil && fmt.Sprint(got) != c.want, "%+v: got %v, %v", c, got, err)
		if early := caller.Check(c.nodes, c.perNode, c.jobs); (early == nil) != (err == nil) {
			t.Errorf("%+v: Check returned %v, but Allocate returned %v", c, early, err)
		}
	}
}

func TestFoldersIgnoresOtherLinks(t *testing.T) {
	scratch := t.TempDir()
	parent := t.TempDir()
	links := filepath.Join(scratch, LinksDir)
	require.NoError(t, os.Mkdir(links, 0o777))
	folder, err := CreateFolder(parent, "n1", links)
	require.NoError(t, err)
	require.NoError(t, os.Symlink(parent, filepath.Join(links, "n2")))
	if got := Folders(scratch); !slices.Equal(got, []string{folder}) {
		t.Errorf("got %v, want only %s", got, folder)
	}
}
