package e2e_test

import (
	"encoding/csv"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/resultstest"
)

// onceRun returns the summary of a run whose trees are generated once, and fails unless they were.
func onceRun(t *testing.T, want results.Status, fault ...string) results.Summary {
	s := workerRun(t, "kibishii", append(fault, "--kibishii-once", "--kibishii-lease", "3s")...)
	if s.Verdict != want {
		t.Fatalf("got %s, want %s: %s %v", s.Verdict, want, s.Reason, s.Inconclusive)
	}
	if got, want := s.Kibishii.Generate, (results.PassCount{OK: 1}); got != want {
		t.Errorf("got the generate passes %+v, want %+v", got, want)
	}
	if !s.Kibishii.Once {
		t.Errorf("got generated_once false, want true")
	}
	return s
}

func TestTreesOfBeforeTheLoadSurviveAPowerCut(t *testing.T) {
	t.Parallel()
	needHosts(t)
	k := onceRun(t, results.StatusValid, "power-cut", "--fault-target", "c1").Kibishii
	if k.Outcomes.Failed+k.Outcomes.Incomplete == 0 {
		t.Errorf("got the passes %+v, want one that the fault affected", k.Outcomes)
	}
}

// Nothing overwrites the damage, so the last pass finds it too.
func TestDamageToTreesOfBeforeTheLoadStays(t *testing.T) {
	t.Parallel()
	needHosts(t)
	s := onceRun(t, results.StatusInvalid, "corrupt-data", "--corrupt", "flip")
	damaged(t, "kibishii", "flip", s)
	if k := s.Kibishii; k.Outcomes.Damaged <= k.LoadOutcomes.Damaged {
		t.Errorf("got the passes %+v, and %+v in the load; want damage after it", k.Outcomes, k.LoadOutcomes)
	}
}

func TestMatrixTotalsWhatItsWorkersVerified(t *testing.T) {
	t.Parallel()
	needHosts(t)
	const text = `
system: etcd
topology: simple
workload: uniform,kibishii
fault: [none, corrupt-data]
flags: {duration: 6s, rate: 10, link-latency: 2ms, number-clients: 2, corrupt: flip, kibishii-once: true}
expect: {invalid: [{fault: corrupt-data}]}
reports: on-demand
`
	file := filepath.Join(t.TempDir(), "m.yaml")
	require.NoError(t, os.WriteFile(file, []byte(text), 0o666))
	dir := filepath.Join(t.TempDir(), "m")
	command := exec.Command(commandLink(t), "matrix", file, "--retry-harness", "2", "--result-location", dir)
	out, err := command.CombinedOutput()
	require.NoError(t, err, "matrix: %v\n%s", err, out)
	records, err := csv.NewReader(strings.NewReader(readAll(t, dir+"/plots/verification-totals.csv"))).ReadAll()
	if len(records) != 3 {
		t.Fatalf("got the totals %q (%v), want two rows", records, err)
	}
	for i, tc := range []struct{ fault, valid, damaged string }{{"none", "1", "0"}, {"corrupt-data", "0", "1"}} {
		runs, _ := filepath.Glob(dir + "/cells/*" + tc.fault + "*")
		want := resultstest.RecountVerification(t, runs...)
		if got := want["damaged_files"]; got != tc.damaged {
			t.Errorf("%s: got %s damaged files in the record, want %s", tc.fault, got, tc.damaged)
		}
		want["valid_runs"] = tc.valid
		want["generated"] = "once"
		for column, total := range want {
			if got := records[1+i][slices.Index(records[0], column)]; got != total {
				t.Errorf("%s: got %s %s, want %s", tc.fault, column, got, total)
			}
		}
	}
	for name, want := range map[string]string{
		"index.html": `<td data-of="damaged files">1 of 80</td>`, "plots/verification-table.tex": " & 1 of 80 & ",
	} {
		if got := readAll(t, filepath.Join(dir, name)); !strings.Contains(got, want) {
			t.Errorf("%s: got no %q, want it", name, want)
		}
	}
}
