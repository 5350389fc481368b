package topologies

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"

	"github.com/reckon-bench/reckon/reckon/table"
)

// pairCells returns the cells of a row, which are its words if the table has no other separator.
func pairCells(row table.Row) (cells []string) {
	if row.Len() == 1 {
		from, rest, _ := strings.Cut(row.Cell(0), " ")
		to, time, _ := strings.Cut(rest, " ") // "90 ms" is one cell
		return []string{from, to, time}
	}
	for i := range row.Len() {
		cells = append(cells, row.Cell(i))
	}
	return cells
}

// startsWithDigit tells a time, whatever its unit and decimal sign, from a name.
func startsWithDigit(cell string) bool { return strings.IndexAny(cell, "0123456789") == 0 }

// isPair reports whether the row has two names and then a time, perhaps behind other columns.
func isPair(row table.Row) bool {
	cells := pairCells(row)
	if _, err := millis(strings.Replace(cells[1], ",", ".", 1)); err == nil || table.Missing(cells[1]) {
		return false
	}
	return slices.ContainsFunc(cells[2:], startsWithDigit)
}

// isPairList reports whether the rows are pairs with a time, such as "paris tokyo 221", below at most a header. A
// matrix has a time in the second column of its rows.
func isPairList(rows []table.Row) bool {
	pairs, others := 0, 0
	for _, row := range rows {
		if cells := pairCells(row); isPair(row) {
			pairs++
		} else if len(cells) != 3 || cells[2] == "" || !table.Missing(cells[2]) || startsWithDigit(cells[1]) {
			others++
		}
	}
	return pairs > 0 && others <= 1
}

// readPairs reads a list of pairs. A header above the times says what they are, as the first cell of a matrix does.
// A round trip that is listed once holds for both directions.
func readPairs(t *table.Table) (m regions, err error) {
	rows, unit := t.Rows, ""
	if head := pairCells(rows[0]); !isPair(rows[0]) && !table.Missing(head[len(head)-1]) {
		var what string
		if what, unit = table.Heading(" " + head[len(head)-1]); what != "" {
			m.what = whatOf(what)
		}
		rows = rows[1:]
	}
	if err := t.Numbers(rows, func(column int) bool { return column != 2 }); err != nil {
		return m, err
	}
	place, times := map[string]int{}, map[[2]int]float64{}
	for _, row := range rows {
		cells := pairCells(row)
		if len(cells) != 3 || regionName(cells[0]) == "" || regionName(cells[1]) == "" || cells[2] == "" {
			return m, fmt.Errorf("line %d: this is a list of pairs: want two regions and one time a line", row.Line)
		}
		if table.Missing(cells[2]) {
			continue
		}
		var pair [2]int
		for i, name := range cells[:2] {
			known := false
			if pair[i], known = place[fold(name)]; !known {
				pair[i] = m.add(regionName(name), place)
			}
		}
		if len(m.names) > maxRegions {
			return m, fmt.Errorf("line %d: more than %d regions", row.Line, maxRegions)
		}
		ms, hasUnit, err := pairTime(cells[2], unit)
		if err != nil {
			return m, fmt.Errorf("line %d: %q in a list of pairs: %w", row.Line, cells[2], err)
		}
		if before, twice := times[pair]; twice && before != ms {
			return m, fmt.Errorf("line %d: a second time from %s to %s: want one", row.Line, cells[0], cells[1])
		}
		times[pair], m.hasUnit = ms, m.hasUnit || hasUnit
	}
	m.fill(times)
	return m, nil
}

// pairTime returns the milliseconds of a cell, whose number is in the unit unless it has its own.
func pairTime(cell, unit string) (ms float64, hasUnit bool, err error) {
	_, notBare := strconv.ParseFloat(cell, 64)
	if notBare == nil {
		cell += unit
	}
	ms, err = millis(cell)
	return ms, notBare != nil || unit != "", err
}

// fill makes the matrix of the times between pairs of regions.
func (m *regions) fill(times map[[2]int]float64) {
	m.millis = make([][]float64, len(m.names))
	for i := range m.millis {
		m.millis[i] = slices.Repeat([]float64{math.NaN()}, len(m.names))
	}
	for pair, ms := range times {
		from, to := pair[0], pair[1]
		m.millis[from][to] = ms
		if _, listed := times[[2]int{to, from}]; !listed && cmp.Or(m.what, roundTrips) != oneWay {
			m.millis[to][from] = ms
		}
	}
}
