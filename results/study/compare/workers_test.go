package compare_test

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/judge/measure"
	"github.com/reckon-bench/reckon/results/resultstest"
	"github.com/reckon-bench/reckon/results/study/compare"
)

func TestWorkersAloneAreComparedByTheirStall(t *testing.T) {
	side := func(stall float64, operations int) compare.Side {
		dir := resultstest.ComparedSide(t, t.TempDir(), "runs", 6, func(i int) resultstest.ComparedRun {
			return resultstest.ComparedRun{Edit: func(s *results.Summary) {
				*s = results.Summary{Definitions: s.Definitions, Verdict: s.Verdict, Kibishii: new(results.Kibishii)}
				s.Ops.Offered = operations
				s.Kibishii.Standstill.All = new(stall + float64(i))
			}}
		})
		s, err := compare.Load([]string{dir})
		require.NoError(t, err)
		return s
	}
	stall, err := measure.Find("stall")
	require.NoError(t, err)
	for name, tc := range map[string]struct {
		stall      float64
		operations int
		named      []measure.Measure
		want       bool
		says       string
	}{
		"a long stall":    {3000, 0, nil, true, "longest stall: differs: "},
		"a short one":     {1500, 0, nil, false, "longest stall: differs by less than 2.00 s"},
		"unless named":    {1500, 0, []measure.Measure{stall}, true, "longest stall: differs: "},
		"there is a load": {3000, 100, nil, false, ""},
	} {
		c, err := compare.Compare(side(200, tc.operations), side(tc.stall, tc.operations), false, tc.named...)
		require.NoError(t, err)
		var text strings.Builder
		c.Text(&text)
		assert.Equal(t, tc.want, c.Regression, name)
		assert.Contains(t, text.String(), tc.says, name)
	}
}
