package matrix

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/cmd/reckon/cli"
	"github.com/reckon-bench/reckon/cmd/reckon/simulate"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/study/matrix"
	"github.com/reckon-bench/reckon/results/study/matrix/campaign"
	"github.com/reckon-bench/reckon/results/study/matrix/index"
	"github.com/reckon-bench/reckon/workloads/app/drill"
)

func init() { campaign.Extend(drill.Extension{}) }

// finishedDrill returns a drill that skipped cut-off, and whose only scenario ended with the verdict.
func finishedDrill(t *testing.T, verdict results.Status, unsupported []string) *campaign.Dir {
	t.Helper()
	must := func(err error) {
		t.Helper()
		require.NoError(t, err)
	}
	f, err := matrix.Parse("drill", []byte(`{system: etcd, topology: simple, workload: app, fault: none,
name: baseline, flags: {app: sleep 9, app-drill: within 0s, app-rules: "true", number-clients: 2}}`))
	must(err)
	cells, err := planCells(f, simulate.Plans{})
	must(err)
	dir, err := campaign.Create(filepath.Join(t.TempDir(), "drill"), f, cells, matrix.Shard{}, "")
	must(err)
	cell := dir.Index.Cells[0]
	cell.State = index.Finished
	cell.Outcome = &index.Outcome{Verdict: verdict}
	must(drill.WritePlan(dir.Path(), &drill.Drill{
		Format: 1, Skipped: map[string]string{"cut-off": "no resets"}, Unsupported: unsupported,
	}))
	must(dir.Write())
	return dir
}

func TestDrillCannotPassWithoutAnUnsupportedScenario(t *testing.T) {
	t.Parallel()
	const headline = "This machine cannot run cut-off."
	for _, c := range []struct {
		verdict     results.Status
		unsupported []string
		want        int
	}{
		{results.StatusValid, nil, 0}, // cut-off does not apply
		{results.StatusValid, []string{"cut-off"}, 4},
		{results.StatusInvalid, []string{"cut-off"}, 1},
		{results.StatusInconclusive, []string{"cut-off"}, 3},
	} {
		dir := finishedDrill(t, c.verdict, c.unsupported)
		var out strings.Builder
		if got, _ := cli.ExitCode(Print(&out, dir)); got != c.want {
			t.Errorf("%v: got status %d, want %d", c, got, c.want)
		}
		want := c.unsupported != nil
		if got := strings.Contains(out.String(), headline); got != want {
			t.Errorf("%v: the terminal has %q: got %v, want %v\n%s", c, headline, got, want, &out)
		}
		for name, text := range map[string]string{
			index.JUnitFile: `<error message="no resets"`, index.SummaryFile: headline, index.PageFile: headline,
		} {
			file, err := os.ReadFile(dir.Path(name))
			got := strings.Contains(string(file), text)
			assert.NoError(t, err, "%v: %s, %q", c, name, text)
			assert.Equal(t, want, got, "%v: %s, %q", c, name, text)
		}
	}
}

func TestADrillIsGatedOnlyOnRequest(t *testing.T) {
	t.Parallel()
	for failOn, want := range map[string]bool{"": false, "warning": false, "regression": true} {
		dir := finishedDrill(t, results.StatusValid, nil)
		request, err := (&baselineFlags{dir: t.TempDir(), failOn: failOn}).request()
		require.NoError(t, err)
		dir.Index.Baseline = request
		err = (nightly{}).compareWithBaseline(dir)
		if assert.NoError(t, err, "--fail-on %q", failOn) {
			assert.Equal(t, want, dir.Index.Baseline.Gate, "--fail-on %q", failOn)
		}
	}
}
