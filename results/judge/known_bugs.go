package judge

import (
	"fmt"
	"strings"

	"github.com/reckon-bench/reckon/reckon/plan"
	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/study/hunt/zoo"
)

// knownBugNotes returns a note for each known bug that an invalid run of real etcd resembles.
func knownBugNotes(p *plan.Plan, s results.Summary) (notes []string) {
	if s.Verdict != results.StatusInvalid || p.Simulated || !strings.HasPrefix(p.Words.System, "etcd") {
		return nil
	}
	for _, b := range zoo.All() {
		if b.Resembles(s) {
			notes = append(notes, fmt.Sprintf("this resembles a known bug of etcd, %q; reckon zoo %s reproduces it",
				b.Title, b.Issue))
		}
	}
	return notes
}
