package topologies

import (
	"cmp"
	"errors"
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

	"golang.org/x/text/unicode/norm"

	"github.com/reckon-bench/reckon/reckon/flags"
	"github.com/reckon-bench/reckon/reckon/table"
)

// Limits of a table of regions: a file's bytes, and its regions.
const (
	maxMatrix  = 1 << 20
	maxRegions = 1000
)

// maxDelay bounds a delay. Light takes less to the moon and back.
const maxDelay = time.Minute

// wantedMatrix is the form of a table, for errors.
const wantedMatrix = "want the regions in the first row and in the first column, and milliseconds where they meet"

// readRegions reads a table with regions in its first row and its first column, and the milliseconds
// from the row's region to the column's. The first cell says what they are: "rtt" (or nothing) for
// round trips, of which one way is half, or "one-way", with which the two directions may differ. What
// stands above and below is left out, and a region may lack its row or its column.
func readRegions(t *table.Table) (m regions, err error) {
	if len(t.Rows) == 0 {
		return m, errors.New("empty: want a line of region names, and a line for each region")
	}
	if isPairList(t.Rows) {
		return readPairs(t)
	}
	at, err := headRow(t.Rows)
	if err != nil {
		return m, err
	}
	head, rows := t.Rows[at], t.Rows[at+1:]
	if err := t.Numbers(rows, func(column int) bool { return column == 0 }); err != nil {
		return m, err
	}
	what, _ := table.Heading(head.Cell(0))
	if m.what = latencyKind(what); m.what == "" && titleSaysOneWay(t.Rows[:at]) {
		m.what = oneWay
	}
	units, err := columnUnits(t, at)
	if err != nil {
		return m, err
	}
	columns := make([]int, head.Len()) // the place of each column's region
	place := map[string]int{}
	for i := 1; i < head.Len(); i++ {
		name := regionName(head.Cell(i))
		if columns[i] = -1; name == "" {
			continue
		}
		if _, twice := place[foldName(name)]; twice {
			return m, fmt.Errorf("region %s has two columns", name)
		}
		columns[i] = m.add(name, place)
	}
	seen := map[int]bool{}
	places := make([]int, len(rows))
	for i, row := range rows {
		name := regionName(row.Cell(0))
		if places[i] = -1; name == "" {
			continue // units, below the names
		}
		k, known := place[foldName(name)]
		if !known {
			k = m.add(name, place)
		}
		if seen[k] {
			return m, fmt.Errorf("line %d: region %s has two rows", row.Line, name)
		}
		places[i], seen[k] = k, true
	}
	if len(m.names) > maxRegions {
		return m, fmt.Errorf("%d regions: must be at most %d", len(m.names), maxRegions)
	}
	m.millis, m.wrong = make([][]float64, len(m.names)), map[[2]int]string{}
	for i := range m.millis {
		m.millis[i] = slices.Repeat([]float64{math.NaN()}, len(m.names))
	}
	for i, row := range rows {
		if err := m.row(row, places[i], columns, units); err != nil {
			return m, fmt.Errorf("line %d: %w", row.Line, err)
		}
	}
	return m, nil
}

// columnUnits returns the unit of each column's bare numbers, or "" for none. A row of units below the
// header overrides the first cell, which overrides the title.
func columnUnits(t *table.Table, headAt int) (units []string, err error) {
	titles, head, rows := t.Rows[:headAt], t.Rows[headAt], t.Rows[headAt+1:]
	_, unit := table.Heading(head.Cell(0))
	if unit == "" {
		unit = unitAlone(head.Cell(0))
	}
	if unit == "" {
		if unit, err = t.Unit(titles, "latency", false); err != nil {
			return nil, err
		}
	}
	units = slices.Repeat([]string{unit}, head.Len())
	if len(rows) > 0 && rows[0].Cell(0) == "" {
		for i := range units {
			units[i] = cmp.Or(unitAlone(rows[0].Cell(i)), unit)
		}
	}
	return units, nil
}

// unitAlone returns the unit of a cell that has nothing else, such as "ms" or "(s)".
func unitAlone(cell string) string {
	if name, unit := table.Heading(" " + cell); name == "" {
		return unit
	}
	return ""
}

func titleSaysOneWay(titles []table.Row) bool {
	var text strings.Builder
	for _, row := range titles {
		for i := range row.Len() {
			text.WriteString(row.Cell(i) + ",")
		}
	}
	return latencyKind(text.String()) == oneWay
}

// checkBareNumbers refuses a table without a unit whose times are absurd as milliseconds.
func (m regions) checkBareNumbers() error {
	lowest, highest := math.Inf(1), 0.
	for from, row := range m.millis {
		for to, ms := range row {
			if from != to && ms > 0 && !math.IsNaN(m.millis[to][from]) { // totals have no way back
				lowest, highest = min(lowest, ms), max(highest, ms)
			}
		}
	}
	if m.hasUnit || !table.LookLikeSeconds(lowest, highest) {
		return nil
	}
	what := roundTrips
	if m.what == oneWay {
		what = oneWay
	}
	return fmt.Errorf(`a bare number is milliseconds, so regions would be %v apart: `+
		`write the unit in the first cell, "%s (s)" or "%[2]s (ms)"`, time.Duration(math.Round(lowest*1e6)), what)
}

func (m *regions) add(name string, place map[string]int) int {
	m.names = append(m.names, name)
	place[foldName(name)] = len(m.names) - 1
	return len(m.names) - 1
}

// row adds the times of a row, in the unit of their column where they have none.
func (m *regions) row(row table.Row, from int, columns []int, units []string) error {
	for i := 1; i < row.Len(); i++ {
		cell := row.Cell(i)
		if _, err := strconv.ParseFloat(cell, 64); err == nil && !table.Missing(cell) && i < len(units) {
			cell += units[i]
		}
		switch {
		case table.Missing(cell):
			continue
		case from < 0:
			if _, err := millis(cell); err == nil {
				return errors.New("times without the name of a region before them")
			}
			continue
		case i >= len(columns) || columns[i] < 0:
			return fmt.Errorf("%s has no region above it: %s", cell, wantedMatrix)
		}
		to := columns[i]
		ms, err := millis(cell)
		if err != nil {
			m.wrong[[2]int{from, to}] = separators.Replace(cell)
			continue
		}
		m.millis[from][to] = ms
		if _, err := strconv.ParseFloat(cell, 64); err != nil {
			m.hasUnit = true
		}
	}
	return nil
}

// separators replaces what separates cells in a recorded plan.
var separators = strings.NewReplacer(",", "?", ";", "?", `"`, "?", "#", "?")

// millis reads a time: 68.2ms, or 68.2, which is milliseconds.
func millis(cell string) (float64, error) {
	ms, err := strconv.ParseFloat(cell, 64)
	if err != nil {
		var d time.Duration
		d, err = time.ParseDuration(strings.ReplaceAll(cell, " ", ""))
		ms = float64(d) / float64(time.Millisecond)
	}
	if err != nil || !(ms >= 0 && ms <= float64(maxDelay.Milliseconds())) { // NaN is not
		return 0, fmt.Errorf("want milliseconds, 0 to %d, or - for none", maxDelay.Milliseconds())
	}
	return ms, nil
}

// headRow returns the first row that names regions with a row of their own, below a title or a row
// of groups.
func headRow(rows []table.Row) (int, error) {
	last := map[string]int{} // the last row that begins with the name
	for i, row := range rows {
		last[foldName(row.Cell(0))] = i
	}
	for i, row := range rows {
		for c := 1; c < row.Len(); c++ {
			if name := foldName(row.Cell(c)); name != "" && last[name] > i {
				return i, nil
			}
		}
	}
	return 0, fmt.Errorf("no row names regions that have a row of their own: %s", wantedMatrix)
}

// latencyKind returns what the first cell says of the numbers.
func latencyKind(cell string) string {
	words := strings.NewReplacer("-", "", " ", "").Replace(strings.ToLower(cell))
	trips, ways := strings.Contains(words, "rtt") || strings.Contains(words, "roundtrip"), strings.Contains(words, "oneway")
	switch {
	case cell == "":
		return ""
	case trips && !ways:
		return roundTrips
	case ways && !trips:
		return oneWay
	}
	return unspecified
}

// regionName returns the name without what separates names in flags, and cells in a recorded plan.
func regionName(cell string) string {
	return strings.Join(strings.FieldsFunc(cell, func(r rune) bool { return strings.ContainsRune(" ,;\"#", r) }), " ")
}

// foldName returns what all spellings of a region's name have in common.
func foldName(name string) string { return strings.ToLower(norm.NFC.String(regionName(name))) }

// index returns the place of the region. The error for an unknown one names the nearest and the
// known.
func (m regions) index(name string) (int, error) {
	if i := slices.IndexFunc(m.names, func(n string) bool { return foldName(n) == foldName(name) }); i >= 0 {
		return i, nil
	}
	return 0, flags.Suggest("region", name, m.names)
}
