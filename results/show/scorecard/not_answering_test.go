package scorecard

import (
	"testing"

	"github.com/reckon-bench/reckon/results"
)

func TestNodeThatAnswersReadsLacksOnlyWrites(t *testing.T) {
	for localReads, want := range map[bool]string{
		true:  "n1 10.0 s, n3 (writes) 10.0 s",
		false: "n1 10.0 s, n3 10.0 s",
	} {
		s := results.Summary{Outages: results.Outages{LocalReads: localReads}}
		s.Findings.Members = []results.MemberDown{{Member: "n1", Length: 1e4, Reads: 9500}, {Member: "n3", Length: 1e4}}
		for _, name := range []string{"n1", "n3"} {
			node := results.Part{Name: name, Reads: &results.Gap{}, Writes: &results.Gap{}}
			s.Outages.Members = append(s.Outages.Members, node)
		}
		if got := notAnsweringRows(run{Summary: &s})[0].Value; got != want {
			t.Errorf("local reads %t: got %q, want %q", localReads, got, want)
		}
	}
}
