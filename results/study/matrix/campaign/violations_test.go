package campaign

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon/plan"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/study/matrix"
	"github.com/reckon-bench/reckon/results/study/matrix/index"
)

func TestWhichRevisionsKeepAViolation(t *testing.T) {
	const text = "system: etcd\ntopology: simple\nworkload: lease\nfault: none\nrepeats: 2\n"
	const expected = "expect: {invalid: [{system: etcd}]}\n"
	leaseWaves := func(f *results.PlanFile) { f.LoadVersion = 2 }
	olderSimulator := func(f *results.PlanFile) { f.Versions[plan.SimVersionKey] = "7" }
	otherInput := func(f *results.PlanFile) {
		leaseWaves(f)
		f.Origin.Inputs = map[string]string{"etcd": "a former sum"}
	}
	for name, tc := range map[string]struct {
		begun, edited string
		age           func(*results.PlanFile)
		isKept        bool
	}{
		"another load of leases":   {text, text, leaseWaves, true},
		"another simulator":        {text, text, olderSimulator, true},
		"another program too":      {text, text, otherInput, false},
		"an expected violation":    {text + expected, text + expected, leaseWaves, false},
		"one that is now expected": {text, text + expected, leaseWaves, false},
		"one no longer expected":   {text + expected, text, leaseWaves, true},
	} {
		t.Run(name, func(t *testing.T) {
			t.Chdir(t.TempDir())
			require.NoError(t, os.WriteFile("etcd", []byte("a new build"), 0o666))
			f, cells := simulatedFile(t, tc.begun)
			d, err := Create(filepath.Join(t.TempDir(), "m"), f, cells, matrix.Shard{}, "test")
			require.NoError(t, err)
			notesAfter(t, d, func(c *index.Cell, file *results.PlanFile, s *results.Summary) {
				file.Backend = results.Simulated
				file.Versions[plan.SimVersionKey] = fmt.Sprint(plan.SimVersion)
				file.LoadVersion = 3
				if c.Repeat == 1 {
					tc.age(file)
					s.Verdict = results.StatusInvalid
				}
			})
			d, err = OpenToRevise(d.Path())
			require.NoError(t, err)
			r, err := d.Revise(simulatedFile(t, tc.edited+"# a comment"))
			require.NoError(t, err)
			require.NoError(t, r.Apply())
			d, err = Resume(d.Path())
			require.NoError(t, err)
			d.noteConditions()
			old := d.Index.Cells[0]
			if got := old.Verdict() == results.StatusInvalid; got != tc.isKept {
				t.Errorf("got the verdict %s, want the violation kept: %t", old.Verdict(), tc.isKept)
			}
			if old.Conclusive() {
				t.Error("the older run's numbers count, want them left out")
			}
			notes := strings.Join(d.Index.Notes, "\n")
			if got := strings.Contains(notes, "The violation in "+old.Name+" stands"); got != tc.isKept {
				t.Errorf("got the notes %q, want one on the violation: %t", notes, tc.isKept)
			}
		})
	}
}

// simulatedFile is parsed for a simulated matrix.
func simulatedFile(t *testing.T, text string) (*matrix.File, []*matrix.Cell) {
	t.Helper()
	f, err := matrix.Parse("m.yaml", []byte(text))
	require.NoError(t, err)
	f.Simulated = true
	cells, err := f.Cells()
	require.NoError(t, err)
	require.NoError(t, f.Plan(cells))
	return f, cells
}
