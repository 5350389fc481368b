package topologies

import (
	"cmp"
	"errors"
	"fmt"
	"regexp"
	"slices"

	"github.com/reckon-bench/reckon/reckon/lib/input"
	"github.com/reckon-bench/reckon/reckon/link"
)

// pairColumns says what the columns of a list of pairs hold.
type pairColumns struct {
	from, to, time int
	width          int
	timeHeading    string
	impairments    []*impairmentColumn
	unused         []string // the headings of all others
}

// An impairmentColumn holds the jitter, the loss or the rate of each link.
type impairmentColumn struct {
	link.Column
	index      int
	heading    string
	lowestBare float64 // of the numbers above 0 that have no unit, neither in their cell nor in the heading
}

// impairmentParts are in the order in which a plan records them.
var impairmentParts = []string{link.PartJitter, link.PartLoss, link.PartRate}

// newImpairmentColumn returns nil if the heading is not that of an impairment.
func newImpairmentColumn(index int, heading string) *impairmentColumn {
	column := link.ParseColumn(heading)
	if !slices.Contains(impairmentParts, column.Name) {
		return nil
	}
	return &impairmentColumn{Column: column, index: index, heading: heading}
}

// latencyHeading matches the name of a column of times.
var latencyHeading = regexp.MustCompile(`(?i)rtt|round.?trip|one.?way|latenc|delay`)

// readPairColumns reads the header of a list whose regions are in the columns from and to. If several columns may hold
// the times, the header must name exactly one.
func readPairColumns(header []string, from, to int) (pairColumns, error) {
	c := pairColumns{from: from, to: to, width: len(header)}
	var others []int
	for i, heading := range header {
		switch column := newImpairmentColumn(i, heading); {
		case i == from || i == to:
		case column == nil:
			others = append(others, i)
		case c.has(column.Name):
			return c, fmt.Errorf("two columns of %s: want one", column.Name)
		default:
			c.impairments = append(c.impairments, column)
		}
	}
	times := slices.DeleteFunc(slices.Clone(others), func(i int) bool {
		return len(others) > 1 && !latencyHeading.MatchString(header[i])
	})
	if err := c.checkUnclear(header, others); err != nil {
		return c, err
	}
	if len(times) != 1 {
		return c, errors.New("this is a list of pairs with several columns: want exactly one called rtt or one-way")
	}
	c.time = times[0]
	c.timeHeading = header[times[0]]
	for _, i := range others {
		if i != c.time && header[i] != "" {
			c.unused = append(c.unused, header[i])
		}
	}
	return c, nil
}

func (c pairColumns) has(part string) bool {
	return slices.ContainsFunc(c.impairments, func(column *impairmentColumn) bool { return column.Name == part })
}

// isNumeric reports whether the numbers of the column are read.
func (c pairColumns) isNumeric(i int) bool {
	return i == c.time || slices.ContainsFunc(c.impairments, func(x *impairmentColumn) bool { return x.index == i })
}

// checkUnclear returns an error if one of the other columns seems to be the only one of an impairment or of the times.
func (c pairColumns) checkUnclear(header []string, others []int) error {
	isTime := func(i int) bool { return latencyHeading.MatchString(header[i]) }
	hasColumn := func(part string) bool {
		return c.has(part) || (part == link.PartLatency && slices.ContainsFunc(others, isTime))
	}
	for _, i := range others {
		if part := link.UnclearPart(header[i], hasColumn); part != "" {
			return link.UnclearColumnError(header[i], part, "rtt (ms)")
		}
	}
	return nil
}

// overrides reads the impairments of a row.
func (c pairColumns) overrides(cells []string) (o link.Overrides, err error) {
	for _, column := range c.impairments {
		if column.index >= len(cells) || input.Missing(cells[column.index]) {
			continue
		}
		value, bare := column.Value(cells[column.index])
		if bare > 0 {
			column.lowestBare = min(cmp.Or(column.lowestBare, bare), bare)
		}
		if err := o.Set(column.Name, value); err != nil {
			return o, fmt.Errorf("%s %q: %w", column.Name, cells[column.index], err)
		}
	}
	return o, nil
}

var (
	// headingWord matches the words of a heading, also of "rttUsAvg" and "RTTMean".
	headingWord = regexp.MustCompile(`(?i:rtt'?s)\b|\p{Lu}?\p{Ll}+|\p{Lu}+`)
	// bracketed matches what a heading has in brackets, and timeRemark what may stand there in place of a unit.
	bracketed  = regexp.MustCompile(`[(\[]([^)\]]+)`)
	timeRemark = regexp.MustCompile(`(?i)^(\W*((in )?(ms|msecs?|millis|milliseconds?)|rtt|round.?trip|one.?way|` +
		`ping|icmp|tcp|udp|measured|estimated|avg|average|mean|median|min|max|of \d+|p[\d.]+|[\d.]+th|percentile))+\W*$`)
)

// checkTimeHeading returns an error if the heading of bare times may have a unit that was not read.
func (c pairColumns) checkTimeHeading(name string) error {
	hasUnit := slices.ContainsFunc(headingWord.FindAllString(c.timeHeading, -1), func(word string) bool {
		unit := parseUnitCell(word)
		return unit != "" && unit != "ms"
	})
	remark := bracketed.FindStringSubmatch(c.timeHeading)
	hasUnknownRemark := remark != nil && !timeRemark.MatchString(remark[1])
	if !hasUnit && !hasUnknownRemark {
		return nil
	}
	return fmt.Errorf(`the unit of the column %q is unclear; call it "%s (ms)", "%[2]s (us)" or "%[2]s (s)"`,
		c.timeHeading, name)
}

// checkBareNumbers returns an error if the default unit of a jitter or a rate is unlikely to be the one that was meant.
func (c pairColumns) checkBareNumbers(t *input.Table, header input.Row) (err error) {
	for _, column := range c.impairments {
		switch {
		case column.lowestBare == 0:
		case column.Name == link.PartJitter:
			if err == nil {
				err = t.CheckUnit(header, c.timeHeading, column.Name, "ms")
			}
		case column.Name == link.PartRate:
			if err == nil {
				err = t.CheckUnit(header, column.heading, column.Name, "bit")
			}
			if err == nil {
				err = link.CheckBareRates(column.lowestBare)
			}
		}
	}
	return err
}
