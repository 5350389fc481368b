package compare

import (
	"bytes"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/results/resultstest"
)

func TestOneChangeIsDrawnOnce(t *testing.T) {
	side := func(outage, rate float64) Side {
		s, err := Load([]string{resultstest.ComparedSide(t, t.TempDir(), "x", 3, func(int) resultstest.ComparedRun {
			return resultstest.ComparedRun{TTR: []float64{outage + 20}, Gap: outage, Rate: rate, P50: 40}
		})})
		require.NoError(t, err)
		return s
	}
	c, err := Compare(side(1000, 90), side(3000, 70), false)
	require.NoError(t, err)
	page, err := PageRender(c, [2]PageSide{}, "")
	n := bytes.Count(page, []byte("<figure>"))
	assert.NoError(t, err, "want one of the outage and one of the throughput; %v", err)
	assert.Equal(t, 2, n, "want one of the outage and one of the throughput; %v", err)
}
