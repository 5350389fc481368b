package report

import (
	"encoding/csv"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon/machine/testenv"
	"github.com/reckon-bench/reckon/results/judge/measure"
	"github.com/reckon-bench/reckon/results/study/matrix/index"
)

// docs/reference/files.md names every column of matrix.csv, except those that are named after a measure.
func TestColumnsAreDocumented(t *testing.T) {
	doc, err := os.ReadFile(testenv.Path("docs/reference/files.md"))
	require.NoError(t, err)
	_, section, _ := strings.Cut(string(doc), "\n## matrix.csv\n")
	section, _, _ = strings.Cut(section, "\n## ")
	b, err := CSV(&index.Index{})
	require.NoError(t, err)
	columns, err := csv.NewReader(strings.NewReader(string(b))).Read()
	require.NoError(t, err)
	for _, c := range columns {
		ofMeasure := slices.ContainsFunc(measure.All(), func(m measure.Measure) bool { return m.Column() == c })
		if !ofMeasure && !strings.Contains(section, "`"+c+"`") {
			t.Errorf("docs/reference/files.md does not name the column `%s` of matrix.csv", c)
		}
	}
}
