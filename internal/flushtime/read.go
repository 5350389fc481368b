package flushtime

import (
	"errors"
	"fmt"
	"math"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/reckon-bench/reckon/reckon/table"
	"github.com/reckon-bench/reckon/reckon/text"
)

// sampleLine matches a line of Prometheus's text format that names a metric of etcd or of its runtime.
var sampleLine = regexp.MustCompile(`(?m)(^|\r)\s*(# (HELP|TYPE) )?(etcd|go|grpc|process)_\w+[ {]`)

// Read reads the content of a file: etcd's metrics, or a list of times.
func Read(file []byte) (Distribution, error) {
	if decoded, _, err := text.Decode(file); err == nil && sampleLine.Match(decoded) {
		return readHistogram(string(decoded))
	}
	t, err := table.Read(file)
	if err != nil {
		return Distribution{}, err
	}
	times, err := readTimes(t)
	if err != nil {
		return Distribution{}, err
	}
	return ofTimes(times), nil
}

// maxTitles bounds how many rows may precede the times.
const maxTitles = 20

// timeHeading matches the name of the column that has the times, in a table of several.
var timeHeading = regexp.MustCompile(`sync|flush|latenc|duration`)

// readTimes returns the times of a table in ascending order.
func readTimes(t *table.Table) (times []time.Duration, err error) {
	first := slices.IndexFunc(t.Rows, hasNumber)
	if first < 0 || first > maxTitles {
		return nil, errors.New("no times in it; want one a line, such as 4.2ms, or etcd's histogram " + metric)
	}
	rows := t.Rows[first:]
	column, unit, err := timeColumn(t, first)
	if err != nil {
		return nil, err
	}
	if err := t.Numbers(rows, func(i int) bool { return i != column }); err != nil {
		return nil, err
	}
	bare := false
	for _, row := range rows {
		cell := strings.ReplaceAll(row.Cell(column), " ", "")
		if table.Missing(cell) {
			continue
		}
		if x, err := strconv.ParseFloat(cell, 64); err == nil {
			cell = strconv.FormatFloat(x, 'f', -1, 64) + unit
			if unit == "" {
				cell, bare = cell+"ms", true
			}
		}
		d, err := time.ParseDuration(cell)
		if err != nil || d < 0 || d > maxTime {
			return nil, fmt.Errorf("line %d: %.40q: want a time from 0 to 1h, such as 4.2ms; "+
				"a bare number is milliseconds", row.Line, row.Cell(column))
		}
		times = append(times, d)
	}
	if len(times) == 0 {
		return nil, errors.New("no times in it; want one a line, such as 4.2ms")
	}
	slices.Sort(times)
	if median := times[len(times)/2]; bare && (median < 50*time.Microsecond || median > time.Second) {
		return nil, fmt.Errorf("a bare number is milliseconds, so the median fsync would take %v; "+
			`write the unit on each line, or in a first line such as "fsync (s)" or "fsync (us)"`, median)
	}
	return times, nil
}

func hasNumber(row table.Row) bool {
	for i := range row.Len() {
		if strings.IndexAny(row.Cell(i), "0123456789.-") == 0 {
			return true
		}
	}
	return false
}

// timeColumn returns which column has the times, and the unit that the lines above the first time give to them.
func timeColumn(t *table.Table, first int) (column int, unit string, err error) {
	above, rows := t.Rows[:first], t.Rows[first:]
	var head table.Row
	if len(above) > 0 {
		head = above[len(above)-1]
	}
	widest := slices.MaxFunc(rows, func(a, b table.Row) int { return a.Len() - b.Len() })
	if head.Len() > widest.Len() {
		widest = head
	}
	if widest.Len() > 1 {
		var named []int
		for i := range head.Len() {
			if name, _ := table.Heading(head.Cell(i)); timeHeading.MatchString(name) {
				named = append(named, i)
			}
		}
		if len(named) != 1 {
			return 0, "", fmt.Errorf("line %d: %d columns; want one time a line, "+
				"or a first row that calls one column fsync", widest.Line, widest.Len())
		}
		column = named[0]
	}
	if _, unit = table.Heading(" " + head.Cell(column)); unit == "" {
		unit, err = t.Unit(above, "latency", false)
	}
	return column, unit, err
}

// bucketsPerDoubling makes a bucket at most 19 % wide, and gives the bounds of etcd's own buckets to some of them.
const bucketsPerDoubling = 4

// ofTimes returns the histogram of times in ascending order. A bucket ends at the shortest and longest time in it.
func ofTimes(sorted []time.Duration) (d Distribution) {
	number := func(t time.Duration) float64 {
		return math.Ceil(bucketsPerDoubling * math.Log2(float64(max(t, time.Microsecond))/float64(time.Millisecond)))
	}
	start := 0
	for i, t := range sorted {
		if i+1 == len(sorted) || number(sorted[i+1]) != number(t) {
			d.add(sorted[start], t, uint64(i+1-start))
			start = i + 1
		}
	}
	return d
}
