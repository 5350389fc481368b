package topologies

import (
	"cmp"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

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
	index      int
	heading    string
	part, unit string  // the unit is that of bare numbers; "" if the heading has none
	lowestBare float64 // of the numbers above 0 that have no unit, neither in their cell nor in the heading
}

// impairmentParts are in the order in which a plan records them.
var impairmentParts = []string{link.PartJitter, link.PartLoss, link.PartRate}

// newImpairmentColumn returns nil if the heading is not that of an impairment.
func newImpairmentColumn(index int, heading string) *impairmentColumn {
	name, unit := input.Heading(heading)
	part := link.ColumnPart(name)
	if part == "" {
		return nil
	}
	return &impairmentColumn{index: index, heading: heading, part: part, unit: unit}
}

// latencyHeading matches the name of a column of times.
var latencyHeading = regexp.MustCompile(`(?i)rtt|round.?trip|one.?way|latenc|delay`)

// bytesPerSecond matches a unit such as MBps, which package input takes for Mbps.
var bytesPerSecond = regexp.MustCompile(`B(?i:ps)`)

// readPairColumns reads the header of a list whose regions are in the columns from and to. If several columns may hold
// the times, the header must name exactly one.
func readPairColumns(header []string, from, to int) (pairColumns, error) {
	c := pairColumns{from: from, to: to, width: len(header)}
	var others []int
	for i, heading := range header {
		switch column := newImpairmentColumn(i, heading); {
		case i == from || i == to:
		case column == nil || bytesPerSecond.MatchString(heading):
			others = append(others, i)
		case c.has(column.part):
			return c, fmt.Errorf("two columns of %s: want one", column.part)
		default:
			c.impairments = append(c.impairments, column)
		}
	}
	times := slices.DeleteFunc(slices.Clone(others), func(i int) bool {
		return len(others) > 1 && !latencyHeading.MatchString(header[i])
	})
	if len(times) != 1 {
		return c, errors.New("this is a list of pairs with several columns: want exactly one called rtt or one-way")
	}
	c.time, c.timeHeading = times[0], header[times[0]]
	for _, i := range others {
		if i != c.time && header[i] != "" {
			c.unused = append(c.unused, header[i])
		}
	}
	return c, c.checkUnused()
}

func (c pairColumns) has(part string) bool {
	return slices.ContainsFunc(c.impairments, func(column *impairmentColumn) bool { return column.part == part })
}

// isNumeric reports whether the numbers of the column are read.
func (c pairColumns) isNumeric(i int) bool {
	return i == c.time || slices.ContainsFunc(c.impairments, func(x *impairmentColumn) bool { return x.index == i })
}

// unclearHeadings match the headings that speak of an impairment, such as "loss_ratio" or "bandwidth (MB/s)".
var unclearHeadings = []struct {
	*regexp.Regexp
	part, example string
}{
	{regexp.MustCompile(`(?i)jitter`), link.PartJitter, "jitter (ms)"},
	{regexp.MustCompile(`(?i)loss|lost|drop`), link.PartLoss, "loss (%)"},
	{
		regexp.MustCompile(`(?i)(^|(link|line|data|bit)\PL?)rate|bandwidth|throughput|[kmg]b(ps|it|/s)`),
		link.PartRate, "rate (mbit)",
	},
}

// checkUnused returns an error for an unused column that seems to be the only one of its impairment. Leaving it out
// would give better links than the user has.
func (c pairColumns) checkUnused() error {
	for _, heading := range c.unused {
		for _, unclear := range unclearHeadings {
			if unclear.MatchString(heading) && !c.has(unclear.part) {
				return fmt.Errorf("the column %q may be the links' %s; call it %q if its numbers are that, or remove it",
					heading, unclear.part, unclear.example)
			}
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
		value := strings.ReplaceAll(cells[column.index], " ", "")
		if x, err := strconv.ParseFloat(value, 64); err == nil {
			value += column.unit
			if column.unit == "" && x > 0 {
				column.lowestBare = min(cmp.Or(column.lowestBare, x), x)
			}
		}
		if err := o.Set(column.part, value); err != nil {
			return o, fmt.Errorf("%s %q: %w", column.part, cells[column.index], err)
		}
	}
	return o, nil
}

// checkBareNumbers returns an error if the default unit of a jitter or a rate is unlikely to be the one that was meant.
func (c pairColumns) checkBareNumbers(t *input.Table, header input.Row) (err error) {
	for _, column := range c.impairments {
		switch {
		case column.lowestBare == 0:
		case column.part == link.PartJitter:
			err = cmp.Or(err, t.CheckUnit(header, c.timeHeading, column.part, "ms"))
		case column.part == link.PartRate:
			err = cmp.Or(err, t.CheckUnit(header, column.heading, column.part, "bit"),
				link.CheckBareRates(column.lowestBare))
		}
	}
	return err
}
