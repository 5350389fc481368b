package series

import (
	"fmt"
	"strings"

	"github.com/reckon-bench/reckon/results"
)

// Conclusive returns the runs that say something about the store, and how many there are of each verdict:
// "9 valid, 1 inconclusive (left out)".
func Conclusive(runs []results.Summary) (conclusive []results.Summary, verdicts string) {
	by := map[results.Status]int{}
	for _, s := range runs {
		by[s.Verdict]++
		if s.Verdict != results.StatusInconclusive {
			conclusive = append(conclusive, s)
		}
	}
	var counts []string
	order := []results.Status{
		results.StatusValid, results.StatusInvalid, results.StatusUnknown, results.StatusInconclusive,
	}
	for _, v := range order {
		if by[v] > 0 || v == results.StatusValid {
			counts = append(counts, fmt.Sprintf("%d %s", by[v], v.Label()))
		}
	}
	verdicts = strings.Join(counts, ", ")
	if by[results.StatusInconclusive] > 0 {
		verdicts += " (left out)"
	}
	return conclusive, verdicts
}
