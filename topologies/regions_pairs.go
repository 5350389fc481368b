package topologies

import (
	"errors"
	"fmt"
	"math"
	"regexp"
	"slices"
	"strings"

	"github.com/reckon-bench/reckon/reckon/flags"
	"github.com/reckon-bench/reckon/reckon/lib/input"
)

// pairCells returns the cells of each row, which are its words if the table has no other separator.
func pairCells(rows []input.Row) (all [][]string) {
	spaced := isSpaced(rows)
	for _, row := range rows {
		cells := make([]string, max(row.Len(), 3))
		for i := range cells {
			cells[i] = row.Cell(i)
		}
		if spaced {
			copy(cells, strings.SplitN(row.Cell(0), " ", 3)) // "90 ms" is one cell
		}
		all = append(all, cells)
	}
	return all
}

// isSpaced reports whether only spaces separate the cells. The table then has a single column.
func isSpaced(rows []input.Row) bool {
	return !slices.ContainsFunc(rows, func(r input.Row) bool { return r.Len() > 1 })
}

// The headings of the columns of regions, such as "From", "src" or "target_region".
var (
	sourceHeading = regexp.MustCompile(`(?i)^(from|source|src|origin)(.?(region|city|site))?$`)
	targetHeading = regexp.MustCompile(`(?i)^(to|target|dst|dest|destination)(.?(region|city|site))?$`)
)

// firstFullRow returns the index of the first row below the titles, or -1.
func firstFullRow(rows []input.Row) int {
	return slices.IndexFunc(pairCells(rows), func(cells []string) bool { return cells[len(cells)-1] != "" })
}

// namedRegionColumns returns the columns that a header calls from and to, and whether there is such a header.
func namedRegionColumns(rows []input.Row) (from, to int, ok bool) {
	start := firstFullRow(rows)
	if start < 0 {
		return 0, 0, false
	}
	all := pairCells(rows[start:])
	from = slices.IndexFunc(all[0], sourceHeading.MatchString)
	to = slices.IndexFunc(all[0], targetHeading.MatchString)
	hasNames := func(cells []string) bool { // else it is a matrix whose regions are called so
		return max(from, to) < len(cells) && !isTimeOrMissing(cells[from]) && !isTimeOrMissing(cells[to])
	}
	return from, to, from >= 0 && to >= 0 && slices.ContainsFunc(all[1:], hasNames)
}

// startsWithDigit distinguishes a latency from a region name, regardless of its unit and decimal separator.
func startsWithDigit(cell string) bool { return strings.IndexAny(cell, "0123456789") == 0 }

// isMatrixRow reports whether the second cell is a time or a missing value. In a list of pairs it is a name.
func isMatrixRow(cells []string) bool { return isTimeOrMissing(cells[1]) }

func isTimeOrMissing(cell string) bool {
	_, err := parseMillis(strings.Replace(cell, ",", ".", 1))
	return err == nil || input.Missing(cell) || upperBound.MatchString(cell)
}

// isPair reports whether the row has two names and then a time, perhaps behind other columns.
func isPair(cells []string) bool {
	return !isMatrixRow(cells) && slices.ContainsFunc(cells[2:], startsWithDigit)
}

// isPairList reports whether the rows are pairs with a time, such as "paris tokyo 221", and not a matrix.
func isPairList(rows []input.Row) bool {
	if _, _, ok := namedRegionColumns(rows); ok {
		return true
	}
	all := pairCells(rows)
	first := slices.IndexFunc(all, isPair)
	if first < 0 {
		return false
	}
	if !slices.ContainsFunc(all[first:], func(cells []string) bool { return len(cells) > 3 || isMatrixRow(cells) }) {
		return true
	}
	return len(slices.DeleteFunc(all, isPair)) <= 1 // pairs with more columns, below a header
}

// readPairs reads a list of pairs. A header above the times says what they are, as the first cell of a matrix does.
// A round trip that is listed once holds for both directions.
func readPairs(t *input.Table) (m regions, err error) {
	from, to, areNamed := namedRegionColumns(t.Rows)
	if !areNamed {
		from, to = 0, 1
	}
	start := firstFullRow(t.Rows)
	rows := t.Rows[start:]
	header := input.Row{Line: rows[0].Line} // the titles are above it
	var heading string
	column, width := 2, 3
	head := pairCells(rows)[0]
	if areNamed || (!isPair(head) && !input.Missing(head[2])) {
		if column, err = pairTimeColumn(head, from, to); err != nil {
			return m, fmt.Errorf("line %d: %w", rows[0].Line, err)
		}
		width = len(head)
		heading = head[column]
		rows = rows[1:]
	}
	what, unit := input.Heading(" " + heading)
	m.kind = latencyKind(strings.TrimSpace(what))
	spaced := isSpaced(rows)
	if err := t.Numbers(rows, func(i int) bool { return spaced || i != column }); err != nil {
		return m, err
	}
	indexByName, times := map[string]int{}, map[[2]int]float64{}
	for n, cells := range pairCells(rows) {
		row := rows[n]
		isMisshapen := len(cells) > width || len(cells) <= max(from, to)
		if isMisshapen || flags.CleanRegion(cells[from]) == "" || flags.CleanRegion(cells[to]) == "" {
			return m, fmt.Errorf("line %d: this is a list of pairs: want two regions and one time a line", row.Line)
		}
		if column >= len(cells) || input.Missing(cells[column]) ||
			(cells[from] == cells[to] && upperBound.MatchString(cells[column])) {
			continue
		}
		var pair [2]int
		for i, name := range []string{cells[from], cells[to]} {
			known := false
			pair[i], known = indexByName[flags.FoldRegion(name)]
			if !known {
				pair[i] = m.addRegion(flags.CleanRegion(name), indexByName)
			}
		}
		if len(m.names) > maxRegions {
			return m, fmt.Errorf("line %d: more than %d regions", row.Line, maxRegions)
		}
		ms, err := parseMillis(m.withUnit(cells[column], unit))
		if err != nil {
			return m, fmt.Errorf("line %d: %q in a list of pairs: %w", row.Line, cells[column], err)
		}
		if before, twice := times[pair]; twice && before != ms {
			return m, fmt.Errorf("line %d: a second time from %s to %s: want one", row.Line, cells[from], cells[to])
		}
		times[pair] = ms
	}
	if len(times) == 0 {
		return m, fmt.Errorf("line %d: this list of pairs has no times: want two regions and one time a line", header.Line)
	}
	m.fill(times)
	return m, m.checkOtherLines(t, header, heading)
}

// latencyHeading matches the name of a column of times.
var latencyHeading = regexp.MustCompile(`(?i)rtt|round.?trip|one.?way|latenc|delay`)

// pairTimeColumn returns the column of the times. If there are several beside the regions' columns from and to, the
// header must name exactly one.
func pairTimeColumn(header []string, from, to int) (int, error) {
	var columns []int
	for i, heading := range header {
		if i != from && i != to && (len(header) == 3 || latencyHeading.MatchString(heading)) {
			columns = append(columns, i)
		}
	}
	if len(columns) != 1 {
		return 0, errors.New("this is a list of pairs with several columns: want exactly one called rtt or one-way")
	}
	return columns[0], nil
}

// fill builds the matrix from the latencies of the pairs of regions.
func (m *regions) fill(times map[[2]int]float64) {
	m.millis = make([][]float64, len(m.names))
	for i := range m.millis {
		m.millis[i] = slices.Repeat([]float64{math.NaN()}, len(m.names))
	}
	for pair, ms := range times {
		from, to := pair[0], pair[1]
		m.millis[from][to] = ms
		if _, listed := times[[2]int{to, from}]; !listed && m.kind != oneWay {
			m.millis[to][from] = ms
		}
	}
}
