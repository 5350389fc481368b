package series

import (
	"fmt"
	"strings"

	"github.com/reckon-bench/reckon/results"
)

// Conclusive returns the runs that say something about the store, and how many there are of each verdict:
// "9 valid, 1 inconclusive (left out)".
func Conclusive(runs []results.Summary) (with []results.Summary, verdicts string) {
	by := map[results.Status]int{}
	for _, s := range runs {
		if by[s.Verdict]++; s.Verdict != results.StatusHarness {
			with = append(with, s)
		}
	}
	var counts []string
	for _, v := range []results.Status{results.StatusValid, results.StatusInvalid, results.StatusUnknown, results.StatusHarness} {
		if by[v] > 0 || v == results.StatusValid {
			counts = append(counts, fmt.Sprintf("%d %s", by[v], v.Word()))
		}
	}
	verdicts = strings.Join(counts, ", ")
	if by[results.StatusHarness] > 0 {
		verdicts += " (left out)"
	}
	return with, verdicts
}
