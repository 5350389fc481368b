package topologies

import (
	"cmp"
	"errors"
	"fmt"
	"math"
	"regexp"
	"slices"
	"strings"

	"github.com/reckon-bench/reckon/reckon/flags"
	"github.com/reckon-bench/reckon/reckon/lib/input"
	"github.com/reckon-bench/reckon/reckon/link"
)

// pairCells returns the cells of each row, which are its words if the table has no other separator.
func pairCells(rows []input.Row) (all [][]string) {
	spaced := isSpaced(rows)
	isWide := spaced && slices.ContainsFunc(rows, isWideHeader)
	for _, row := range rows {
		cells := make([]string, max(row.Len(), 3))
		for i := range cells {
			cells[i] = row.Cell(i)
		}
		switch {
		case isWide:
			words := wordsWithUnits(row.Cell(0))
			cells = append(words, cells[min(len(words), len(cells)):]...)
		case spaced:
			copy(cells, strings.SplitN(row.Cell(0), " ", 3)) // "90 ms" is one cell
		}
		all = append(all, cells)
	}
	return all
}

// isWideHeader reports whether a row of words is a header that has a column of jitter, loss or rate.
func isWideHeader(row input.Row) bool {
	words := wordsWithUnits(row.Cell(0))
	isImpairment := func(word string) bool {
		return link.UnclearPart(word, func(string) bool { return false }) != "" || newImpairmentColumn(0, word) != nil
	}
	return slices.ContainsFunc(words, sourceHeading.MatchString) && slices.ContainsFunc(words, isImpairment)
}

// wordsWithUnits splits a line at its spaces, except before the unit of a number or a heading: "90 ms", "loss (%)".
// The first two words are regions, which may be called "us".
func wordsWithUnits(line string) (words []string) {
	for word := range strings.FieldsSeq(line) {
		if len(words) > 2 && parseUnitCell(word) != "" {
			words[len(words)-1] += " " + word
		} else {
			words = append(words, word)
		}
	}
	return words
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

// A pair is a row of a list of pairs.
type pair struct {
	from, to  string
	millis    float64 // NaN if the row has no time
	overrides link.Overrides
}

// key identifies the row's direction of the link.
func (p pair) key() [2]string { return [2]string{flags.FoldRegion(p.from), flags.FoldRegion(p.to)} }

// readPairs reads a list of pairs. A header above the times says what they are, as the first cell of a matrix does.
// A round trip, jitter, loss or rate holds for both directions, unless the reverse is listed.
func readPairs(t *input.Table) (m regions, err error) {
	from, to, areNamed := namedRegionColumns(t.Rows)
	if !areNamed {
		from = 0
		to = 1
	}
	rows := t.Rows[firstFullRow(t.Rows):]
	all := pairCells(rows)
	header := input.Row{Line: rows[0].Line} // the titles are above it
	columns := pairColumns{from: from, to: to, time: 2, width: 3}
	if areNamed || (!isPair(all[0]) && !input.Missing(all[0][2])) {
		if columns, err = readPairColumns(all[0], from, to); err != nil {
			return m, fmt.Errorf("line %d: %w", header.Line, err)
		}
	}
	m.kind = latencyKind(link.ParseColumn(columns.timeHeading).Name)
	m.unused = columns.unused
	first := 0 // of the rows with data
	if columns.timeHeading != "" || areNamed {
		first = 1
	}
	spaced := isSpaced(rows[first:])
	if err := t.Numbers(rows[first:], func(i int) bool { return spaced || !columns.isNumeric(i) }); err != nil {
		return m, err
	}
	if err := m.addPairs(columns, rows[first:], pairCells(rows)[first:]); err != nil {
		return m, err
	}
	if m.names == nil {
		return m, fmt.Errorf("line %d: this list of pairs has no times: want two regions and one time a line",
			header.Line)
	}
	if err := m.checkOtherLines(t, header, columns.timeHeading); err != nil {
		return m, err
	}
	if err := columns.checkTimeHeading(m.heading()); err != nil && m.assumesUnit {
		return m, fmt.Errorf("line %d: %w", header.Line, err)
	}
	return m, columns.checkBareNumbers(t, header)
}

// addPairs reads the rows, which have these cells, and builds the matrix from them.
func (r *regions) addPairs(columns pairColumns, rows []input.Row, cells [][]string) error {
	indexByName := map[string]int{}
	times := map[[2]int]float64{}
	r.overrides = map[[2]string]link.Overrides{}
	for n, row := range rows {
		p, err := r.readPair(columns, cells[n])
		if err != nil {
			return fmt.Errorf("line %d: %w", row.Line, err)
		}
		if math.IsNaN(p.millis) && p.overrides == (link.Overrides{}) {
			continue
		}
		if before, twice := r.overrides[p.key()]; twice && before != p.overrides {
			return fmt.Errorf("line %d: a second row from %s to %s: want one", row.Line, p.from, p.to)
		}
		r.pairs = append(r.pairs, p)
		r.overrides[p.key()] = p.overrides
		if math.IsNaN(p.millis) {
			continue
		}
		var ends [2]int
		for i, name := range []string{p.from, p.to} {
			known := false
			if ends[i], known = indexByName[flags.FoldRegion(name)]; !known {
				ends[i] = r.addRegion(name, indexByName)
			}
		}
		if len(r.names) > maxRegions {
			return fmt.Errorf("line %d: more than %d regions", row.Line, maxRegions)
		}
		if before, twice := times[ends]; twice && before != p.millis {
			return fmt.Errorf("line %d: a second time from %s to %s: want one", row.Line, p.from, p.to)
		}
		times[ends] = p.millis
	}
	r.fill(times)
	return nil
}

// readPair reads the cells of one row.
func (r *regions) readPair(c pairColumns, cells []string) (p pair, err error) {
	isMisshapen := len(cells) > c.width || len(cells) <= max(c.from, c.to)
	if isMisshapen || flags.CleanRegion(cells[c.from]) == "" || flags.CleanRegion(cells[c.to]) == "" {
		return p, errors.New("this is a list of pairs: want two regions and one time a line")
	}
	p = pair{from: flags.CleanRegion(cells[c.from]), to: flags.CleanRegion(cells[c.to]), millis: math.NaN()}
	if p.overrides, err = c.overrides(cells); err != nil || c.time >= len(cells) {
		return p, err
	}
	cell := cells[c.time]
	if input.Missing(cell) || (p.from == p.to && upperBound.MatchString(cell)) {
		return p, nil
	}
	unit := link.ParseColumn(c.timeHeading).Unit
	if p.millis, err = parseMillis(r.withUnit(cell, unit)); err != nil {
		return p, fmt.Errorf("%q in a list of pairs: %w", cell, err)
	}
	return p, nil
}

// fill builds the matrix from the latencies of the pairs of regions.
func (r *regions) fill(times map[[2]int]float64) {
	r.millis = make([][]float64, len(r.names))
	for i := range r.millis {
		r.millis[i] = slices.Repeat([]float64{math.NaN()}, len(r.names))
	}
	for pair, ms := range times {
		from := pair[0]
		to := pair[1]
		r.millis[from][to] = ms
		if _, listed := times[[2]int{to, from}]; !listed && r.kind != oneWay {
			r.millis[to][from] = ms
		}
	}
}

// overridesOf returns the jitter, loss and rate that the list gives to the direction from one region to another.
func (r regions) overridesOf(from, to int) link.Overrides {
	if r.pairs == nil {
		return link.Overrides{}
	}
	if o, listed := r.overrides[pair{from: r.names[from], to: r.names[to]}.key()]; listed {
		return o
	}
	return r.overrides[pair{from: r.names[to], to: r.names[from]}.key()]
}

// checkUntimedPairs returns an error for a row whose impairments can reach no link, because no row has a time for one
// of its regions.
func (r regions) checkUntimedPairs() error {
	timed := map[string]bool{}
	for _, name := range r.names {
		timed[flags.FoldRegion(name)] = true
	}
	for _, p := range r.pairs {
		for _, name := range []string{p.from, p.to} {
			if !timed[flags.FoldRegion(name)] {
				return fmt.Errorf("--wan-matrix: the row from %s to %s applies to no link, because no row has a time "+
					"for %q; correct the name, or remove the row", p.from, p.to, name)
			}
		}
	}
	return nil
}

// listedParts returns the impairments that some row has.
func (r regions) listedParts() []string {
	return slices.DeleteFunc(slices.Clone(impairmentParts), func(part string) bool {
		return !slices.ContainsFunc(r.pairs, func(p pair) bool { return p.overrides.Value(part) != "" })
	})
}

// pairsText returns the list on one line, as matrixValue.Set accepts it.
func (r regions) pairsText() string {
	parts := r.listedParts()
	rows := []string{strings.Join(append([]string{"from", "to", cmp.Or(r.kind, roundTrips)}, parts...), ",")}
	for _, p := range r.pairs {
		cells := []string{p.from, p.to, formatMillis(p.millis)}
		for _, part := range parts {
			cells = append(cells, p.overrides.Value(part))
		}
		rows = append(rows, strings.Join(cells, ","))
	}
	return strings.Join(rows, ";")
}
