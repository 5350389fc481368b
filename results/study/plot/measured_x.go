package plot

import (
	"math"
	"slices"

	"github.com/reckon-bench/reckon/results/judge/measure"
	"github.com/reckon-bench/reckon/results/study/compare"
)

// measuredScale returns the scale of one curve of a figure with a measure on x. Each value of the flag along the curve
// stands at the median of its runs. Without a finite median, it stands beyond the axis.
func (s *sheet) measuredScale(runs []compare.Run) xScale {
	x := xScale{numeric: true, measured: map[string]float64{}}
	byValue := runsByValue(runs, s.X)
	for _, v := range withBlank(s.varying[s.X]) {
		x.measured[v] = math.Inf(1)
		if readings := readingsOf(byValue[v], *s.xMeasure); len(readings) > 0 {
			x.measured[v] = measure.Median(readings).Rank()
		}
	}
	return x
}

// measuredRange returns the lowest positive and the highest finite position on x of any curve.
func (s *sheet) measuredRange() (low, high float64) {
	low = math.Inf(1)
	for _, column := range s.columns {
		for _, series := range s.valuesOr(s.Color) {
			for _, at := range s.measuredScale(runsWith(column.runs, s.Color, series)).measured {
				if at > 0 && !math.IsInf(at, 0) {
					low = min(low, at)
					high = max(high, at)
				}
			}
		}
	}
	return low, high
}

// placeSeries gives each series of the figure its scale. With a measure on x, it adds their positions to the table.
func (s *sheet) placeSeries(f *figure, column *group, head []string, rows [][]string) []string {
	for i := range f.series {
		one := &f.series[i]
		if s.xMeasure == nil {
			one.x = s.xScale(s.group.runs)
			continue
		}
		one.x = s.measuredScale(runsWith(column.runs, s.Color, one.value))
		for _, p := range one.points {
			at := one.x.place(p.x)
			if math.IsInf(at, 0) {
				at = math.NaN()
				s.missing = append(s.missing, "a finite "+s.xMeasure.Called())
			}
			rows[0] = append(rows[0], decimal(at))
			rows = rows[1:]
		}
	}
	if s.xMeasure == nil {
		return head
	}
	return append(slices.Clone(head), "x_"+s.xMeasure.Column())
}
