package judge

import (
	"os"
	"regexp"
	"slices"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/reckon-bench/reckon/reckon/check"
	"github.com/reckon-bench/reckon/results"
)

func TestChildAndCallerWriteTheSameSummary(t *testing.T) {
	// The outage of one client's reads exceeds this limit, which calls for a warning.
	hold := []Hold{func(results.Summary) []check.Result {
		return []check.Result{{Name: "longest outage < 1ms", Verdict: check.Valid}}
	}}
	dir := copied(t, simulated)
	ops, err := os.ReadFile(dir.Path(results.OpsFile))
	if err != nil {
		t.Fatal(err)
	}
	answeredRead := regexp.MustCompile(`("stage":"load","client":"c2",.*"kind":"read",.*"outcome":)"ok"`)
	if err := dir.WriteFile(results.OpsFile, answeredRead.ReplaceAll(ops, []byte(`$1"failed"`))); err != nil {
		t.Fatal(err)
	}
	output := runChecker(dir, hold)
	if output.last.Final == nil {
		t.Fatalf("the checking process ended early: %s", output.why)
	}
	if got := output.last.Final.Findings.Doubts; !slices.Contains(got, results.DoubtPartOutage) {
		t.Errorf("got the warnings %q, want %q", got, results.DoubtPartOutage)
	}
	ofChild := readAny(t, dir.Path(results.SummaryFile))
	s, err := concludeHere(dir, hold)
	if err != nil {
		t.Fatal(err)
	}
	if diff := cmp.Diff(ofChild, readAny(t, dir.Path(results.SummaryFile))); diff != "" {
		t.Errorf("written by the child (-), and by the caller (+):\n%s", diff)
	}
	applyThresholds(&s, []Hold{holdTo("p50 < 1m")})
	if got := s.Findings.Doubts; slices.Contains(got, results.DoubtPartOutage) {
		t.Errorf("with another threshold: got the warnings %q, want none about the former one", got)
	}
}
