package flushtime

import (
	"cmp"
	"errors"
	"fmt"
	"math"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/reckon-bench/reckon/reckon/lib/human"
	"github.com/reckon-bench/reckon/reckon/lib/input"
)

// sampleLine matches a line of Prometheus's text format that names a metric of etcd or of its runtime.
var sampleLine = regexp.MustCompile(`(?m)(^|\r)\s*(# (HELP|TYPE) )?(etcd|go|grpc|process)_\w+[ {]`)

// read reads the content of a file: etcd's metrics, fio's output, or a table of times or percentiles.
func read(file []byte) (Distribution, error) {
	switch decoded, err := human.DecodeText(file); {
	case err != nil: // the reader of tables says what the file is
	case fioJSON.Match(decoded):
		return readFioJSON(decoded)
	case fioText.Match(decoded):
		return readFioText(string(decoded))
	case IsMetrics(decoded):
		return ReadHistogram(string(decoded), metric, "fsync")
	}
	t, err := input.Read(file)
	if err != nil {
		return Distribution{}, err
	}
	d, err := readTable(t)
	return d, t.Explain(err)
}

// maxTitles bounds how many rows may precede the times.
const maxTitles = 20

// timeHeading matches the name of the column that has the times, in a table of several.
var timeHeading = regexp.MustCompile(`sync|flush|latenc|duration`)

// readTable reads a table of samples or of percentiles.
func readTable(t *input.Table) (d Distribution, err error) {
	first := slices.IndexFunc(t.Rows, hasNumber)
	for first > 0 && hasMissingValue(t.Rows[first-1]) {
		first--
	}
	if first < 0 || first > maxTitles {
		return d, errors.New("no times in it; want one a line, such as 4.2ms, fio's output, or etcd's histogram " +
			metric)
	}
	rows := t.Rows[first:]
	c, err := findTimeColumn(t, first)
	if err != nil {
		return d, err
	}
	if err := t.Numbers(rows, func(i int) bool { return i != c.index }); err != nil {
		return d, err
	}
	if labels := input.PercentileColumn(t.Rows[max(0, first-1)], rows); labels == c.index {
		err = errors.New("it has percentiles without times; want the columns percentile and fsync")
	} else if labels >= 0 {
		d, err = c.readPercentiles(rows, labels)
	} else if first > 0 && hasCounts(t.Rows[first-1], rows) {
		err = errors.New("this is a histogram with a column of counts; want one time a line, " +
			"or the columns percentile and fsync")
	} else {
		d, err = c.readSamples(rows)
	}
	if err != nil {
		return d, err
	}
	if c.assumedUnit {
		header := input.Row{}
		if first > 0 {
			header = t.Rows[first-1]
		}
		if err := t.CheckUnit(header, header.Cell(c.index), "fsync", "ms"); err != nil {
			return Distribution{}, err
		}
	}
	if median := d.Quantile(0.5); c.assumedUnit && (median < 50*time.Microsecond || median > time.Second) {
		return Distribution{}, fmt.Errorf("a bare number is milliseconds, so the median fsync would take %v; "+
			`write the unit on each line, or in a first line such as "fsync (s)" or "fsync (us)"`, median)
	}
	d.warnings = t.RowWarnings()
	return d, nil
}

var countHeading = regexp.MustCompile(`(?i)^(n|counts?|cnt|freq(uency)?|occurrences|samples|weight)$`)

// hasCounts reports whether a column says how often each time occurred. A column that numbers the rows does not.
func hasCounts(header input.Row, rows []input.Row) bool {
	for column := range header.Len() {
		if !countHeading.MatchString(header.Cell(column)) {
			continue
		}
		start, _ := strconv.Atoi(rows[0].Cell(column))
		for i, row := range rows {
			if n, err := strconv.ParseFloat(row.Cell(column), 64); err == nil && n != float64(start+i) {
				return true
			}
		}
	}
	return false
}

// A timeColumn is the column of a table that has the times.
type timeColumn struct {
	index       int
	unit        string // of bare numbers; "" if the table states none
	assumedUnit bool   // parse has taken a bare number for milliseconds
}

func (c *timeColumn) parse(row input.Row) (time.Duration, error) {
	cell := strings.ReplaceAll(row.Cell(c.index), " ", "")
	if x, err := strconv.ParseFloat(cell, 64); err == nil {
		cell = strconv.FormatFloat(x, 'f', -1, 64) + cmp.Or(c.unit, "ms")
		c.assumedUnit = c.assumedUnit || (c.unit == "" && x != 0)
	}
	d, err := time.ParseDuration(cell)
	if err != nil || d < 0 || d > maxTime {
		return 0, fmt.Errorf("line %d: %.40q: want a time from 0 to 1h, such as 4.2ms; "+
			"a bare number is milliseconds", row.Line, row.Cell(c.index))
	}
	return d, nil
}

// readSamples reads rows that are one fsync each.
func (c *timeColumn) readSamples(rows []input.Row) (Distribution, error) {
	var times []time.Duration
	for _, row := range rows {
		if input.Missing(row.Cell(c.index)) || row.IsStatistic() {
			continue
		}
		d, err := c.parse(row)
		if err != nil {
			return Distribution{}, err
		}
		times = append(times, d)
	}
	if len(times) == 0 {
		return Distribution{}, errors.New("no times in it; want one a line, such as 4.2ms")
	}
	slices.Sort(times)
	return ofTimes(times), nil
}

// hasMissingValue reports whether a cell says NaN or the like, which makes the row data and not a header.
func hasMissingValue(row input.Row) bool {
	for i := range row.Len() {
		if row.Cell(i) != "" && input.Missing(row.Cell(i)) {
			return true
		}
	}
	return false
}

func hasNumber(row input.Row) bool {
	for i := range row.Len() {
		if strings.IndexAny(row.Cell(i), "0123456789.-") == 0 {
			return true
		}
	}
	return false
}

// findTimeColumn returns which column has the times, and the unit that its heading gives to them.
func findTimeColumn(t *input.Table, first int) (c timeColumn, err error) {
	above := t.Rows[:first]
	rows := t.Rows[first:]
	var head input.Row
	if len(above) > 0 {
		head = above[len(above)-1]
	}
	widest := slices.MaxFunc(rows, func(a, b input.Row) int { return a.Len() - b.Len() })
	if head.Len() > widest.Len() {
		widest = head
	}
	if widest.Len() > 1 {
		var named []int
		for i := range head.Len() {
			if name, _ := input.Heading(head.Cell(i)); timeHeading.MatchString(name) {
				named = append(named, i)
			}
		}
		if len(named) != 1 {
			return c, fmt.Errorf("line %d: %d columns; want one time a line, "+
				"or a first row that calls one column fsync", widest.Line, widest.Len())
		}
		c.index = named[0]
	}
	// A first value such as "timeout" must not hide the header.
	for _, row := range above {
		name, unit := input.Heading(" " + row.Cell(c.index))
		isHeading := !strings.Contains(strings.TrimSpace(name), " ") && timeHeading.MatchString(name)
		if row.Line == head.Line || isHeading {
			c.unit = cmp.Or(unit, c.unit)
		}
	}
	return c, nil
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
