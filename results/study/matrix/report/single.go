package report

import (
	"strings"
	"time"

	"github.com/reckon-bench/reckon/reckon/check"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/results"
)

// SingleJUnit returns junit.xml for a run without a matrix: a test case for the run itself, for each of
// its checks, and for each threshold. As for a matrix, what is not known is an error.
func SingleJUnit(s results.Summary, started time.Time) ([]byte, error) {
	args := strings.Join(s.Args, " ")
	u := JUnitSuite{Name: "reckon " + args, Started: started, Took: s.LoadEnd}
	add := func(name string, v check.Verdict, why string) {
		t := JUnitCase{Class: "reckon." + strings.Join(s.Args, "."), Name: name, Took: "0"}
		if name == "run" {
			t.Took = jUnitSeconds(u.Took)
			t.Output = &JUnitOutput{Text: history.Printable(withWarnings(s.Answer, s.Findings))}
		}
		said := &JUnitFailure{Message: history.Printable(why), Type: v.String(), Text: history.Printable(why)}
		switch v {
		case check.Valid:
		case check.Invalid:
			t.Failure = said
		default:
			t.Error = said
		}
		u.Cases = append(u.Cases, t)
	}
	run := map[results.Status]check.Verdict{results.StatusValid: check.Valid, results.StatusInvalid: check.Invalid}[s.Verdict]
	add("run", run, s.Reason)
	for _, c := range s.Checks {
		if !c.NotGuaranteed {
			add(c.Name, c.Verdict, c.Detail)
		}
	}
	for _, t := range s.Thresholds {
		add("threshold "+t.Name, t.Verdict, t.Detail)
	}
	return u.Marshal()
}
