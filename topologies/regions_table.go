package topologies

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

	"github.com/reckon-bench/reckon/reckon/flags"
	"github.com/reckon-bench/reckon/reckon/lib/input"
)

// Limits of a table of regions: a file's bytes, and its regions.
const (
	maxMatrixBytes = 1 << 20
	maxRegions     = 1000
)

// maxDelay bounds a delay. Light takes less to the moon and back.
const maxDelay = time.Minute

// matrixFormatHint is the form of a table, for errors.
const matrixFormatHint = "want the regions in the first row and in the first column, and milliseconds where they meet"

// readRegions reads a list of pairs, or a table with regions in its first row and column. Each cell has the
// milliseconds from the row's region to the column's. The first cell is "rtt" or empty for round trips, or "one-way",
// in which case the two directions may differ. Titles and notes around the table are ignored, and a region may lack its
// row or its column.
func readRegions(t *input.Table) (m regions, err error) {
	if len(t.Rows) == 0 {
		return m, errors.New("empty: want a line of region names, and a line for each region")
	}
	if isPairList(t.Rows) {
		return readPairs(t)
	}
	at, err := findHeaderRow(t.Rows)
	if err != nil {
		return m, err
	}
	head := t.Rows[at]
	rows := t.Rows[at+1:]
	if err := t.Numbers(rows, func(column int) bool { return column == 0 }); err != nil {
		return m, err
	}
	what, _ := input.Heading(head.Cell(0))
	m.kind = latencyKind(what)
	units := columnUnits(head, rows)
	columnRegions, rowRegions, err := m.addRegions(head, rows)
	if err != nil {
		return m, err
	}
	if len(m.names) > maxRegions {
		return m, fmt.Errorf("%d regions: must be at most %d", len(m.names), maxRegions)
	}
	m.millis = make([][]float64, len(m.names))
	m.invalid = map[[2]int]string{}
	for i := range m.millis {
		m.millis[i] = slices.Repeat([]float64{math.NaN()}, len(m.names))
	}
	for i, row := range rows {
		if err := m.addRow(row, rowRegions[i], columnRegions, units); err != nil {
			return m, fmt.Errorf("line %d: %w", row.Line, err)
		}
	}
	return m, m.checkOtherLines(t, head, head.Cell(0))
}

// checkOtherLines returns an error if the text around the table contradicts the unit that is assumed. It keeps a
// contradiction of the direction in directionErr.
func (r *regions) checkOtherLines(t *input.Table, header input.Row, heading string) error {
	if r.kind == "" {
		r.directionErr = t.CheckDirection(header, false, "write rtt or one-way in its header, or add --wan-unit")
	}
	if !r.assumesUnit {
		return nil
	}
	return t.CheckUnit(header, heading, r.heading(), "ms")
}

// addRegions adds the regions that the columns and rows name. It returns the index of the region of each, or -1.
func (r *regions) addRegions(head input.Row, rows []input.Row) (columnRegions, rowRegions []int, err error) {
	columnRegions = make([]int, head.Len())
	indexByName := map[string]int{}
	for i := 1; i < head.Len(); i++ {
		name := flags.CleanRegion(head.Cell(i))
		columnRegions[i] = -1
		if name == "" {
			continue
		}
		if _, twice := indexByName[flags.FoldRegion(name)]; twice {
			return nil, nil, fmt.Errorf("region %s has two columns", name)
		}
		columnRegions[i] = r.addRegion(name, indexByName)
	}
	seen := map[int]bool{}
	rowRegions = make([]int, len(rows))
	for i, row := range rows {
		name := flags.CleanRegion(row.Cell(0))
		rowRegions[i] = -1
		if name == "" {
			continue // units, below the names
		}
		index, known := indexByName[flags.FoldRegion(name)]
		if !known {
			index = r.addRegion(name, indexByName)
		}
		if seen[index] {
			return nil, nil, fmt.Errorf("line %d: region %s has two rows", row.Line, name)
		}
		rowRegions[i] = index
		seen[index] = true
	}
	return columnRegions, rowRegions, nil
}

// columnUnits returns the unit that the table gives to each column's bare numbers, or "" for none. A row of units below
// the header overrides the first cell.
func columnUnits(head input.Row, rows []input.Row) []string {
	_, unit := input.Heading(head.Cell(0))
	if unit == "" {
		unit = parseUnitCell(head.Cell(0))
	}
	units := slices.Repeat([]string{unit}, head.Len())
	if len(rows) > 0 && rows[0].Cell(0) == "" {
		for i := range units {
			units[i] = cmp.Or(parseUnitCell(rows[0].Cell(i)), unit)
		}
	}
	return units
}

// parseUnitCell returns the unit of a cell that has nothing else, such as "ms" or "(s)".
func parseUnitCell(cell string) string {
	if name, unit := input.Heading(" " + cell); name == "" {
		return unit
	}
	return ""
}

// withUnit returns the cell with the unit of its header, if it is a bare number.
func (r *regions) withUnit(cell, inHeader string) string {
	x, err := strconv.ParseFloat(cell, 64)
	if err != nil || input.Missing(cell) {
		return cell
	}
	r.assumesUnit = r.assumesUnit || (inHeader == "" && x != 0)
	return cell + inHeader
}

// looksLikeSeconds reports whether the table has no unit, and times that are very short as milliseconds.
func (r regions) looksLikeSeconds() bool {
	lowest := math.Inf(1)
	highest := 0.
	for from, row := range r.millis {
		for to, ms := range row {
			if from != to && ms > 0 && !math.IsNaN(r.millis[to][from]) { // totals have no way back
				lowest = min(lowest, ms)
				highest = max(highest, ms)
			}
		}
	}
	return r.assumesUnit && input.LookLikeSeconds(lowest, highest)
}

// addRegion adds a region and returns its index.
func (r *regions) addRegion(name string, indexByName map[string]int) int {
	r.names = append(r.names, name)
	indexByName[flags.FoldRegion(name)] = len(r.names) - 1
	return len(r.names) - 1
}

// addRow adds the times of a row, in the unit of their column where they have none.
func (r *regions) addRow(row input.Row, from int, columns []int, units []string) error {
	for i := 1; i < row.Len(); i++ {
		cell := row.Cell(i)
		if i < len(units) {
			cell = r.withUnit(cell, units[i])
		}
		switch {
		case input.Missing(cell):
			continue
		case from < 0:
			if _, err := parseMillis(cell); err == nil {
				return errors.New("the row has times but does not begin with a region's name")
			}
			continue
		case i >= len(columns) || columns[i] < 0:
			return fmt.Errorf("%s has no region above it: %s", cell, matrixFormatHint)
		}
		to := columns[i]
		if to == from && upperBound.MatchString(cell) {
			continue
		}
		ms, err := parseMillis(cell)
		if err != nil {
			r.invalid[[2]int{from, to}] = separators.Replace(cell)
			continue
		}
		r.millis[from][to] = ms
	}
	return nil
}

// upperBound matches a cell such as <1. On the diagonal it says that the time is too short to matter.
var upperBound = regexp.MustCompile(`^(<=?|≤) ?\d`)

// separators masks the characters that separate cells in a recorded plan.
var separators = strings.NewReplacer(",", "?", ";", "?", `"`, "?", "#", "?")

// parseMillis reads a time: 68.2ms, or 68.2, which is milliseconds.
func parseMillis(cell string) (float64, error) {
	ms, err := strconv.ParseFloat(cell, 64)
	if err != nil {
		var d time.Duration
		d, err = time.ParseDuration(strings.ReplaceAll(cell, " ", ""))
		ms = float64(d) / float64(time.Millisecond)
	}
	if err != nil || !(ms >= 0 && ms <= float64(maxDelay.Milliseconds())) { // the negation also rejects NaN
		return 0, fmt.Errorf("want milliseconds, 0 to %d, or - for none", maxDelay.Milliseconds())
	}
	return ms, nil
}

// findHeaderRow returns the index of the header: the first row that names a region which also has its own row further
// down. Titles and group headings may precede it.
func findHeaderRow(rows []input.Row) (int, error) {
	last := map[string]int{} // the last row that begins with the name
	for i, row := range rows {
		last[flags.FoldRegion(row.Cell(0))] = i
	}
	for i, row := range rows {
		for c := 1; c < row.Len(); c++ {
			if name := flags.FoldRegion(row.Cell(c)); name != "" && last[name] > i {
				return i, nil
			}
		}
	}
	return 0, fmt.Errorf("found no header row whose regions match the rows: %s", matrixFormatHint)
}

// latencyKind returns the kind of latency, round-trip or one-way, that the table's first cell declares.
func latencyKind(cell string) string {
	words := strings.NewReplacer("-", "", " ", "").Replace(strings.ToLower(cell))
	saysRoundTrip := strings.Contains(words, "rtt") || strings.Contains(words, "roundtrip")
	saysOneWay := strings.Contains(words, "oneway")
	switch {
	case cell == "":
		return ""
	case saysRoundTrip && !saysOneWay:
		return roundTrips
	case saysOneWay && !saysRoundTrip:
		return oneWay
	}
	return unspecified
}

// containsRegion reports whether names has the region, in any case.
func containsRegion(names []string, name string) bool {
	return slices.ContainsFunc(names, func(n string) bool { return flags.FoldRegion(n) == flags.FoldRegion(name) })
}
