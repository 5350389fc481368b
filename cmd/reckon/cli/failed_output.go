package cli

import (
	"io"
	"os"

	"github.com/reckon-bench/reckon/results"
	"github.com/reckon-bench/reckon/results/study/series"
)

// PrintFailedOutput prints the last lines of the user's programs that failed in the run. A run of a series leaves that
// to the series, which publishes what its runs print.
func PrintFailedOutput(out io.Writer, run string) {
	if os.Getenv(series.MemberVariable) == "" {
		results.PrintFailedOutput(out, run)
	}
}
