package scorecard_test

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"

	"github.com/cockroachdb/datadriven"

	"github.com/reckon-bench/reckon/cmd/reckon/cli"
	"github.com/reckon-bench/reckon/reckon/check"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/judge/headline"
)

// TestCards prints the scorecard of each summary in testdata. Together they have every kind of row.
func TestCards(t *testing.T) {
	datadriven.RunTest(t, "testdata/cards.txt", func(t *testing.T, d *datadriven.TestData) string {
		var s results.Summary
		decoder := json.NewDecoder(strings.NewReader(d.Input))
		decoder.DisallowUnknownFields()
		if err := decoder.Decode(&s); err != nil {
			d.Fatalf(t, "%v", err)
		}
		if n := len(strings.Fields(headline.Answer(s))); n > 40 {
			t.Errorf("%s: the headline has %d words", d.Pos, n)
		}
		var out strings.Builder
		cli.Result(&out, s, d.HasArg("verbose"))
		return strings.TrimLeft(strings.ReplaceAll(out.String(), "\n\n", "\n"), "\n")
	})
}

func TestStatusAgreesWithTheExitStatus(t *testing.T) {
	for _, c := range []struct {
		verdict   results.Status
		threshold check.Verdict
		want      string
	}{
		{results.StatusValid, check.Valid, "VALID 0"},
		{results.StatusValid, check.Invalid, "FAILED 1"},
		{results.StatusValid, check.Unknown, "UNKNOWN 4"},
		{results.StatusInvalid, check.Valid, "INVALID 1"},
		{results.StatusInconclusive, check.Invalid, "INCONCLUSIVE 3"},
		{results.StatusUnknown, check.Invalid, "UNKNOWN 4"},
	} {
		status := headline.StatusOf(c.verdict, []check.Result{{Verdict: c.threshold}})
		if got := fmt.Sprint(status, " ", status.Outcome().Exit()); got != c.want {
			t.Errorf("%s with a threshold that is %s: %s, want %s", c.verdict, c.threshold, got, c.want)
		}
	}
}
