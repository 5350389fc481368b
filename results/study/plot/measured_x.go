package plot

import (
	"math"
	"slices"

	"github.com/reckon-bench/reckon/results/judge/measure"
	"github.com/reckon-bench/reckon/results/study/compare"
)

// measuredScale returns the scale of one curve of a figure with a measure on x. Each value of the flag along the curve
// stands at the median of its runs. Without a finite median, it stands beyond the axis.
func (mp *measurePanels) measuredScale(runs []compare.Run) xScale {
	x := xScale{numeric: true, measured: map[string]float64{}}
	byValue := runsByValue(runs, mp.X)
	for _, v := range withBlank(mp.varying[mp.X]) {
		x.measured[v] = math.Inf(1)
		if readings := readingsOf(byValue[v], *mp.xMeasure); len(readings) > 0 {
			x.measured[v] = measure.Median(readings).Rank()
		}
	}
	return x
}

// measuredRange returns the lowest positive and the highest finite position on x of any curve.
func (mp *measurePanels) measuredRange() (low, high float64) {
	low = math.Inf(1)
	for _, column := range mp.columns {
		for _, series := range mp.valuesOr(mp.Color) {
			for _, at := range mp.measuredScale(runsWith(column.runs, mp.Color, series)).measured {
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
func (mp *measurePanels) placeSeries(f *figure, column *group, head []string, rows [][]string) []string {
	for i := range f.series {
		one := &f.series[i]
		if mp.xMeasure == nil {
			one.x = mp.xScale(mp.group.runs)
			continue
		}
		one.x = mp.measuredScale(runsWith(column.runs, mp.Color, one.value))
		for _, p := range one.points {
			at := one.x.place(p.x)
			if math.IsInf(at, 0) {
				at = math.NaN()
				mp.missing = append(mp.missing, "a finite "+mp.xMeasure.Called())
			}
			rows[0] = append(rows[0], decimal(at))
			rows = rows[1:]
		}
	}
	if mp.xMeasure == nil {
		return head
	}
	return append(slices.Clone(head), "x_"+mp.xMeasure.Column())
}
