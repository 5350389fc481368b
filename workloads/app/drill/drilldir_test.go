package drill

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/reckon-bench/reckon/reckon/plan"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/study/matrix"
	"github.com/reckon-bench/reckon/results/study/matrix/index"
)

func TestHeadlineWarnsOfABusyMachine(t *testing.T) {
	for warning, want := range map[results.WarningKind]string{
		results.WarnStarved: "the run was disturbed (1 run).",
		results.WarnBusy:    "the run was disturbed (1 run).",
		results.WarnAppRule: "",
	} {
		c := index.Cells([]*matrix.Cell{{Name: "c", Label: "cut-off", Flags: plan.Flags{"app-drill": {"survey"}}}})[0]
		s := results.Summary{
			Verdict: results.StatusValid, Findings: results.Findings{WarningKinds: []results.WarningKind{warning}},
		}
		c.State, c.Outcome = index.Finished, index.Judge(c, s)
		x := &index.Index{Cells: []*index.Cell{c}, Verdict: results.StatusValid, FailOnWarning: true}
		r := ReportOf(t.TempDir(), x)
		_, got, _ := strings.Cut(r.Headline, " Warning: ")
		assert.Equal(t, want, got, "%s: want PASSED with the warning %q", warning, want)
		assert.Equal(t, "PASSED", r.Status(), "%s: want PASSED with the warning %q", warning, want)
	}
}
