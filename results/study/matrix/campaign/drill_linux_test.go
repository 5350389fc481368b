package campaign

import (
	"context"
	"html"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon/apprecord"
	"github.com/reckon-bench/reckon/reckon/check"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/study/matrix"
	"github.com/reckon-bench/reckon/results/study/matrix/index"
	_ "github.com/reckon-bench/reckon/workloads/app"
	"github.com/reckon-bench/reckon/workloads/app/drill"
)

func init() { Extend(drill.Extension{}) }

const savedDrill = `
system: etcd
topology: simple
workload: app
name: baseline
fault: none
flags: {app: sleep 9, app-drill: within 0s, app-rules: "true", number-clients: 2, duration: 8s}
include:
  - {name: compacted, fault: timeline, flags: {faults: compact at=2s for=1s, duration: 20s}}
  - {name: cut-off, fault: timeline, flags: {faults: compact at=2s for=1s, duration: 30s}}
  - {name: restored, fault: timeline, flags: {faults: compact at=2s for=1s, duration: 40s, app-rules: "false"}}
`

const markupKey = "<b>|*/"

// runDrill runs a shard with invented runs: two fail, and one warns. It returns the order of the scenarios.
func runDrill(t *testing.T, text string, shard matrix.Shard, plan *drill.Drill) (d *Dir, order []string) {
	f, cells := parsed(t, text)
	d, err := Create(filepath.Join(t.TempDir(), "d"), f, cells, shard, "test")
	require.NoError(t, err)
	if plan != nil {
		require.NoError(t, drill.WritePlan(d.Path(), plan))
	}
	require.NoError(t, d.Run(t.Context(), Options{Start: func(_ context.Context, c *index.Cell, _, _ string) Exit {
		s := invented(c)
		finding := apprecord.Watches.Kept()
		s.Verdict = results.StatusValid
		s.Checks = nil
		s.App = &results.App{Observed: new(results.AppObserved)}
		switch order = append(order, c.Label); c.Label {
		case "compacted", "cut-off":
			s.Verdict = results.StatusInvalid
			s.Checks = []check.Result{{Name: "app-rules", Verdict: check.Invalid}}
			finding = apprecord.Watches.Judge(apprecord.Problem{Instance: "app on c1", What: "lost", Keys: markupKey})
		case "restored":
			finding = apprecord.Updates.Judge(apprecord.Problem{What: "an older run's sentence"})
			finding.Problems = nil
		}
		record(t, d, c, s)
		run, err := results.Open(d.Path(index.CellsDir, c.Name))
		require.NoError(t, err)
		for _, e := range finding.Events() {
			require.NoError(t, run.Event(e))
		}
		require.NoError(t, run.Close())
		return Exit{}
	}}))
	return d, order
}

func TestEveryOutputOfADrillHasItsProblems(t *testing.T) {
	older := strings.Replace(savedDrill, "app-drill: within 0s, ", "", 1)
	for name, c := range map[string]struct {
		text   string
		plan   *drill.Drill
		repeat string
	}{
		"a drill":              {savedDrill, &drill.Drill{Format: 1, Command: "reckon drill"}, "reckon drill --only cut-off"},
		"an older drill":       {older, &drill.Drill{Command: "reckon drill"}, "reckon drill --only cut-off"},
		"a saved drill":        {savedDrill, nil, "reckon etcd simple app timeline --app='sleep 9'"},
		"an older saved drill": {older, nil, "reckon etcd simple app timeline --app='sleep 9'"},
	} {
		t.Run(name, func(t *testing.T) {
			whole, order := runDrill(t, c.text, matrix.Shard{}, c.plan)
			if !slices.Equal(order, []string{"cut-off", "restored", "compacted", "baseline"}) {
				t.Errorf("ran %v", order)
			}
			first, _ := runDrill(t, c.text, matrix.Shard{Index: 1, Of: 2}, c.plan)
			second, _ := runDrill(t, c.text, matrix.Shard{Index: 2, Of: 2}, c.plan)
			merged, err := Merge(filepath.Join(t.TempDir(), "merged"), []string{first.Path(), second.Path()})
			require.NoError(t, err)
			for _, d := range []*Dir{whole, merged} {
				wantInEveryOutput(t, d, "app on c1 lost "+markupKey, "cut-off, compacted", apprecord.Watches.Remedy(), c.repeat,
					"broke the rule updates", "an older run's sentence", "--bump-revision")
			}
		})
	}
}

func wantInEveryOutput(t *testing.T, d *Dir, texts ...string) {
	var terminal strings.Builder
	drill.ReportOf(d.Path(), d.Index).Print(&terminal)
	outputs := map[string]string{"the terminal": terminal.String()}
	for _, name := range []string{index.PageFile, index.JUnitFile, index.SummaryFile} {
		text, err := os.ReadFile(d.Path(name))
		require.NoError(t, err)
		if name != index.JUnitFile && strings.Contains(string(text), markupKey) {
			t.Errorf("%s does not escape the key", name)
		}
		outputs[name] = strings.ReplaceAll(html.UnescapeString(string(text)), `\`, "")
	}
	for name, output := range outputs {
		for _, text := range texts {
			if !strings.Contains(output, text) {
				t.Errorf("%s of %s lacks %q", name, filepath.Base(d.Path()), text)
			}
		}
	}
}

func TestOtherMatricesAreNoDrills(t *testing.T) {
	for _, text := range []string{small, strings.Replace(savedDrill, `app-drill: within 0s, app-rules: "true", `, "", 1)} {
		if _, cells := parsed(t, text); ExtensionOf(&index.Index{Cells: index.Cells(cells)}) != nil {
			t.Errorf("this counts as a drill: %s", text)
		}
	}
}

func TestShardsOfADrillMayDifferInTheirTimes(t *testing.T) {
	same := &drill.Drill{Command: "reckon drill"}
	first, _ := runDrill(t, savedDrill, matrix.Shard{Index: 1, Of: 2}, same)
	slower := strings.Replace(savedDrill, "within 0s", "within 1s", 1)
	for name, c := range map[string]struct {
		text   string
		plan   *drill.Drill
		merges bool
	}{
		"a slower survey": {slower, same, true},
		"another command": {slower, &drill.Drill{Command: "reckon drill --auth"}, false},
		"a saved drill":   {slower, nil, false},
		"other scenarios": {strings.Replace(savedDrill, "name: restored", "name: no-quorum", 1), same, false},
	} {
		second, _ := runDrill(t, c.text, matrix.Shard{Index: 2, Of: 2}, c.plan)
		merged, err := Merge(filepath.Join(t.TempDir(), "merged"), []string{first.Path(), second.Path()})
		if err == nil {
			merged, err = Resume(merged.Path())
		}
		if (err == nil && merged.Index.Unfinished == 0) != c.merges {
			t.Errorf("%s: %v", name, err)
		}
	}
}
