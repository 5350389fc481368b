package matrix

import (
	"fmt"
	"os"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/results/study/matrix"
)

// printNotes prints the notes on a planned matrix, and then the warnings about its plans, which may be among the notes.
func printNotes(f *matrix.File, notes []string) {
	isWarning := map[string]bool{}
	for _, w := range f.PlanWarnings() {
		isWarning[w] = true
	}
	for _, n := range notes {
		if !isWarning[n] {
			fmt.Fprintln(os.Stderr, "note:", history.Printable(n))
		}
	}
	for _, w := range f.PlanWarnings() {
		fmt.Fprintln(os.Stderr, "warning:", history.Printable(w))
	}
}
