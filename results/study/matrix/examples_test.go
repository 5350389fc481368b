package matrix

import (
	"fmt"
	"maps"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon/machine/testenv"
)

// README shows the example's command above the figure of the longer study.
func TestMainStudyHasTheConfigurationsOfItsExample(t *testing.T) {
	t.Chdir(testenv.Path())
	configurations := func(path string) map[string]bool {
		f, err := Read(path)
		require.NoError(t, err)
		cells, err := f.Cells()
		require.NoError(t, err)
		all := map[string]bool{}
		for _, c := range cells {
			all[fmt.Sprint(c.Args, c.Flags)] = true
		}
		return all
	}
	got := configurations("scripts/studies/readme/faults.yaml")
	want := configurations("examples/faults.yaml")
	if !maps.Equal(got, want) {
		t.Errorf("got the configurations %v, want %v", got, want)
	}
}
