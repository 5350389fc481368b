package flushtime

import (
	"errors"
	"fmt"
	"maps"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/reckon-bench/reckon/reckon/lib/input"
)

// percentiles maps a percentage of the fsyncs to the time that they do not exceed.
type percentiles map[float64]time.Duration

// distribution spreads the times evenly between neighbouring percentiles. No fsync is faster than the lowest
// percentile, or slower than the highest.
func (p percentiles) distribution() (Distribution, error) {
	if len(p) < 2 {
		return Distribution{}, errors.New("want at least two percentiles, such as 50 and 99")
	}
	const million = 1_000_000
	d := Distribution{perMillion: true}
	ranks := slices.Sorted(maps.Keys(p))
	low := max(0, p[ranks[0]])
	for _, rank := range ranks {
		high := p[rank]
		if !(rank >= 0 && rank <= 100) || high < low || high > maxTime {
			return Distribution{}, fmt.Errorf("percentile %v is %v; "+
				"want percentiles from 0 to 100, with times that ascend to at most 1h", rank, high)
		}
		d.add(low, high, uint64(math.Round(rank/100*million))-d.count())
		low = high
	}
	d.add(low, low, million-d.count())
	return d, nil
}

var namedPercentiles = map[string]float64{"min": 0, "minimum": 0, "median": 50, "max": 100, "maximum": 100}

// parseRank reads 99.9, p99.9, 99.9% or 99.9th. As in most tools, p999 is p99.9.
func parseRank(label string) (float64, error) {
	if rest, ok := strings.CutPrefix(label, "p999"); ok {
		label = "99.9" + rest
	}
	return strconv.ParseFloat(strings.Replace(strings.Trim(label, "p%th "), ",", ".", 1), 64)
}

// readPercentiles reads rows that are one percentile each. If no label exceeds 1, the labels are quantiles.
func (c *timeColumn) readPercentiles(rows []input.Row, labels int) (Distribution, error) {
	scale := 100.
	for _, row := range rows {
		if rank, _ := parseRank(strings.ToLower(row.Cell(labels))); rank > 1 {
			scale = 1
		}
	}
	p := percentiles{}
	for _, row := range rows {
		label := strings.ToLower(row.Cell(labels))
		rank, named := namedPercentiles[label]
		if input.Missing(row.Cell(c.index)) || (row.IsStatistic() && !named) {
			continue
		}
		var err error
		if !named {
			rank, err = parseRank(label)
			rank *= scale
		}
		if _, twice := p[rank]; twice || err != nil {
			return Distribution{}, fmt.Errorf("line %d: %.40q: want a percentile such as 99 or p99, and each only once",
				row.Line, label)
		}
		if p[rank], err = c.parse(row); err != nil {
			return Distribution{}, err
		}
	}
	return p.distribution()
}
