package twin

import (
	"fmt"
	"io"
	"math"

	"github.com/reckon-bench/reckon/reckon/lib/human"
)

// printAgreement writes the table that people read: a line a measure, with the interval of each real quantile.
func printAgreement(out io.Writer, rows []row) {
	w := human.LeftColumns(out)
	fmt.Fprintf(w, "\tsimulated\t\treal, with %.0f %% intervals\t\t\n", 100*certain)
	fmt.Fprintf(w, "\tmedian\tp90\tmedian\tp90\tmedian\tp90\n")
	for _, r := range rows {
		fmt.Fprintf(w, "%s\t%s\t%s\t%s\t%s\t%v\t%v\n", r.Name, human.In(r.Unit, r.Median.Simulated), human.In(r.Unit, r.P90.Simulated),
			r.Median.real(r.Unit), r.P90.real(r.Unit), r.Median.Agreement, r.P90.Agreement)
	}
	_ = w.Flush() // to standard output
}

// columns are the names of what Write writes, a line a quantile.
const columns = "measure\tunit\tquantile\tsimulated runs\treal runs\tsimulated\treal\treal, from\treal, to\tnear\tshare of resamples near\tagreement"

// write writes the same for programs: tabs between columns, and +Inf for what ended only after the heal. The
// interval has the probability Certain. A quantile is near if both sides are within the tolerance, and it agrees if they are in a
// share of resamples of at least Certain.
func write(out io.Writer, rows []row) {
	fmt.Fprintln(out, columns) // to memory or standard output
	for _, r := range rows {
		for _, q := range []struct {
			name string
			quantile
		}{{"median", r.Median}, {"p90", r.P90}} {
			fmt.Fprintf(out, "%s\t%s\t%s\t%d\t%d\t%.4g\t%.4g\t%.4g\t%.4g\t%t\t%.3f\t%v\n", r.Name, r.Unit, q.name, r.Simulated, r.Real,
				q.Simulated, q.Real, q.Interval.Low, q.Interval.High, q.Near, q.Share, q.Agreement)
		}
	}
}

// real returns the real quantile with its interval.
func (q quantile) real(unit string) string {
	if q.Interval.Low == q.Interval.High || math.IsNaN(q.Interval.Low) {
		return human.In(unit, q.Real)
	}
	return fmt.Sprintf("%s (%s to %s)", human.In(unit, q.Real), human.In(unit, q.Interval.Low), human.In(unit, q.Interval.High))
}
