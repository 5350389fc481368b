package report

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/resultstest"
)

// A member that nobody asked has no gap, not one of 0 ms.
func TestPartThatNobodyAsked(t *testing.T) {
	h, info := resultstest.Scene{Ops: 3000, Duration: 30 * time.Second, Seed: 1, Outage: 1300 * time.Millisecond}.Run()
	info.Used = append(info.Used, "n4")
	d := render(t, filepath.Join(t.TempDir(), "run"), h, info, resultstest.Checks)
	b, err := os.ReadFile(d.Path(results.ReportFile))
	require.NoError(t, err)
	page := string(b)
	row := cellsOf(page, "through n4")
	if n := strings.Count(row, ">-</td>"); n != 10 {
		t.Errorf("%d of 10 cells say that nothing was asked: %s", n, row)
	}
}

// cellsOf returns the cells of the part's row.
func cellsOf(page, part string) string {
	_, row, _ := strings.Cut(page, `<th scope="row">`+part+"</th>")
	row, _, _ = strings.Cut(row, "</tr>")
	return row
}
