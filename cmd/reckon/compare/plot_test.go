package compare

import (
	"fmt"
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/results/resultstest"
)

// The command says how many combinations it does not draw.
func TestPlotCountsWhatItLeavesOut(t *testing.T) {
	root := t.TempDir()
	for i := range 14 {
		for _, system := range []string{"etcd", "memory"} {
			for _, rate := range []string{"5", "10", "20"} {
				run := resultstest.ComparedRun{System: system, Fault: fmt.Sprint("fault", i), Flags: map[string]string{"rate": rate}, TTR: []float64{1000}, Gap: 1000}
				run.Write(t, filepath.Join(root, "runs", fmt.Sprint(i, system, rate)))
			}
		}
	}
	said, err := os.Create(filepath.Join(root, "stderr"))
	require.NoError(t, err)
	defer said.Close()
	stderr := os.Stderr
	os.Stderr = said
	defer func() { os.Stderr = stderr }()
	plot := NewPlot("")
	plot.SetArgs([]string{filepath.Join(root, "runs"), "--x", "rate", "--colour", "system", "--measure", "ttr", "--output", filepath.Join(root, "out")})
	err = plot.Execute()
	text, _ := os.ReadFile(said.Name())
	figures, _ := filepath.Glob(filepath.Join(root, "out", "*.svg"))
	want := fmt.Sprintf("the figures of %d;", 14-len(figures))
	assert.NoError(t, err)
	assert.Len(t, figures, 12)
	assert.Contains(t, string(text), want)
}
