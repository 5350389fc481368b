package input

import (
	"fmt"
	"regexp"
	"strconv"
	"strings"

	"golang.org/x/text/unicode/norm"
)

// Numbers writes the numbers of the rows as 1234.5, with a unit behind if they had one. Where nothing
// in the rows says what a comma or a point in them is, it returns an error. Columns whose cells only
// look like numbers are left as they are.
func (t *Table) Numbers(rows []Row, except func(column int) bool) error {
	if t.plain {
		return nil
	}
	var c convention
	for _, row := range rows {
		for i, cell := range row.cells {
			if n, ok := parse(cell); ok && !except(i) {
				c.see(n, row.Line)
			}
		}
	}
	decimal, err := c.decimal(t.separator)
	if err != nil {
		return err
	}
	for _, row := range rows {
		for i, cell := range row.cells {
			if n, ok := parse(cell); ok && !except(i) {
				row.cells[i] = n.plain(decimal)
			}
		}
	}
	return nil
}

// A number is a cell that is one, in its parts.
type number struct {
	sign     string
	whole    string // with what stands between thousands
	fraction string // with its mark, a comma or a point; "" without one
	exponent string
	unit     string
}

var numeric = regexp.MustCompile(`^([+-]?)(\d{1,3}(?:[ '’]\d{3})+|\d{1,3}(?:,\d{3})+|\d{1,3}(?:\.\d{3})+|\d*)([.,]\d+)?([eE][+-]?\d+)?\s*([^\d.,]*)$`)

func parse(cell string) (n number, ok bool) {
	const digits = "0123456789"
	whole, fraction, point := strings.Cut(cell, ".")
	if strings.Trim(whole, digits) == "" && strings.Trim(fraction, digits) == "" { // most are, and this is quick
		if point {
			fraction = "." + fraction
		}
		return number{whole: whole, fraction: fraction}, len(cell) > 1 || whole != ""
	}
	m := numeric.FindStringSubmatch(norm.NFKC.String(cell)) // with full-width digits as well
	if m == nil {
		return n, false
	}
	n = number{m[1], m[2], m[3], m[4], m[5]}
	if n.fraction == "" && strings.Count(n.whole, ",")+strings.Count(n.whole, ".") == 1 { // it may be either
		at := strings.IndexAny(n.whole, ".,")
		n.whole, n.fraction = n.whole[:at], n.whole[at:]
	}
	return n, strings.ContainsAny(n.whole+n.fraction, digits) && (n.fraction == "" || !strings.Contains(n.whole, n.fraction[:1]))
}

// thousand reports whether the fraction may be the last digits of thousands instead: 1,234.
func (n number) thousand() bool {
	return len(n.fraction) == 4 && len(n.whole) > 0 && len(n.whole) < 4 && n.whole[0] != '0' && n.exponent == ""
}

// text returns the number as it was, without its unit.
func (n number) text() string { return n.sign + n.whole + n.fraction + n.exponent }

// plain returns the number with a decimal point, and neither an exponent nor anything between
// thousands.
func (n number) plain(decimal byte) string {
	whole := strings.NewReplacer(",", "", ".", "", " ", "", "'", "", "’", "").Replace(n.whole)
	fraction := n.fraction
	switch {
	case fraction == "":
	case fraction[0] == decimal:
		fraction = "." + fraction[1:]
	default:
		whole = whole + fraction[1:]
		fraction = ""
	}
	text := whole + fraction + n.exponent
	if x, err := strconv.ParseFloat(text, 64); n.exponent != "" && err == nil {
		text = strconv.FormatFloat(x, 'f', -1, 64)
	}
	return n.sign + text + n.unit
}

// A convention is how the numbers of a table are written, with a number that shows it.
type convention struct {
	point, comma string // the decimal mark is this one
	either       number // the mark may as well be between thousands
	line         int    // of either
	whole        bool   // there are numbers without a mark
}

func (c *convention) see(n number, line int) {
	switch {
	case n.fraction == "" && strings.Contains(n.whole, ","):
		c.point = n.text()
	case n.fraction == "" && strings.Contains(n.whole, "."):
		c.comma = n.text()
	case n.fraction == "":
		c.whole = true
	case n.thousand():
		if c.line == 0 || n.fraction[0] == ',' {
			c.either = n
			c.line = line
		}
	case n.fraction[0] == '.':
		c.point = n.text()
	default:
		c.comma = n.text()
	}
}

// decimal returns the decimal mark in a table whose cells are separated so.
func (c *convention) decimal(separator rune) (byte, error) {
	switch {
	case c.point != "" && c.comma != "":
		return 0, fmt.Errorf("%s has a decimal point, and %s a decimal comma: want the same in all numbers", c.point, c.comma)
	case c.comma != "":
		return ',', nil
	case c.point != "" || c.line == 0:
		return '.', nil
	// Points are only between thousands where commas are decimal, and so do not separate cells. Where
	// every number has three decimals a program wrote them.
	case c.either.fraction[0] == '.' && (separator == ',' || !c.whole):
		return '.', nil
	}
	where := map[rune]string{0: "", '\t': "cells are separated by tabs, and "}
	if _, ok := where[separator]; !ok {
		where[separator] = fmt.Sprintf("cells are separated by %c, and ", separator)
	}
	n := c.either
	return 0, fmt.Errorf("line %d: %s%s is ambiguous: write %s for a whole number, or %s.%s0 for a fraction",
		c.line, where[separator], n.text(), n.whole+n.fraction[1:], n.whole, n.fraction[1:])
}
