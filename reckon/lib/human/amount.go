// Package human formats numbers for people: in sentences, tables, pages and figures alike.
//
// Numbers have three significant digits, and all digits before the point, with the thousands apart:
// "1.19", "390", "1,586". A duration or a size carries its unit, and the unit suits it: "1.19 s",
// "390 ms", "5.2 MB". A share is in percent with at most one decimal, and in a column of a table
// with exactly one. What is infinite is "unbounded", and what was not measured (NaN) is "-". Files that programs read
// have plain numbers in one unit instead.
//
// The package also writes counts, lists, columns and Markdown tables, and decodes text files.
package human

import (
	"math"
	"strconv"
	"strings"
	"time"
)

// Count formats a whole number: "1,586".
func Count[N ~int | ~int64 | ~uint64](n N) string {
	return groupThousands(strconv.FormatInt(int64(n), 10))
}

// Number formats a number without a unit: "1,586", "20.6", "0.5".
func Number(x float64) string {
	if s, ok := missing(x); ok {
		return s
	}
	if math.Abs(x) >= 99.95 || x == math.Trunc(x) {
		return groupThousands(strconv.FormatFloat(math.Round(x)+0, 'f', 0, 64)) // no negative zero
	}
	return strconv.FormatFloat(x, 'g', 3, 64)
}

// Length formats a duration in milliseconds: "1.19 s", "390 ms", "38 µs".
func Length(ms float64) string {
	if s, ok := missing(ms); ok {
		return s
	}
	switch size := math.Abs(ms); {
	case size >= 999.5:
		return significant(ms/1e3) + " s"
	case size >= 0.0995:
		return significant(ms) + " ms"
	case size >= 0.0005:
		return strconv.FormatFloat(ms*1e3, 'f', 0, 64) + " µs"
	}
	return "0 ms"
}

// Duration formats a duration as Length does.
func Duration(d time.Duration) string { return Length(float64(d) / float64(time.Millisecond)) }

// Size formats a number of bytes: "5.2 MB".
func Size(bytes float64) string {
	units := []string{"B", "kB", "MB", "GB", "TB"}
	for bytes >= 999.5 && len(units) > 1 {
		bytes = bytes / 1000
		units = units[1:]
	}
	return groupThousands(strconv.FormatFloat(math.Round(bytes*10)/10, 'f', -1, 64)) + " " + units[0]
}

// Share formats a share from 0 to 1: "94.2 %", "98 %". Only all is 100 %, and only none is 0 %.
func Share(share float64) string {
	return strings.Replace(ShareCell(share), ".0 %", " %", 1)
}

// ShareCell formats a share for the column of a table, where all have one decimal: "98.0 %".
func ShareCell(share float64) string {
	if s, ok := missing(share); ok {
		return s
	}
	p := strconv.FormatFloat(100*share, 'f', 1, 64)
	switch {
	case p == "100.0" && share < 1:
		p = "99.9"
	case p == "0.0" && share > 0:
		p = "0.1"
	}
	return p + " %"
}

// In formats a number that is in a measure's unit: "ms", "%", "/s", "MB", or "" for a count.
func In(unit string, x float64) string {
	switch s, ok := missing(x); {
	case ok:
		return s
	case unit == "ms":
		return Length(x)
	case unit == "%":
		return Share(x / 100)
	case unit == "MB":
		return Size(x * 1e6)
	}
	return Number(x) + unit
}

// FormatApartFrom formats a number that is in a measure's unit, more exactly where it would look like
// another number that it is held against.
func FormatApartFrom(unit string, x, other float64) string {
	if s := In(unit, x); x == other || s != In(unit, other) {
		return s
	}
	return strings.TrimSpace(groupThousands(strconv.FormatFloat(math.Round(x*1e3)/1e3, 'f', -1, 64)) + " " + unit)
}

// Difference formats a difference of two numbers that are in a measure's unit, with its sign. It is
// "+inf" or "-inf" where one of the two was infinite.
func Difference(unit string, x float64) string {
	switch {
	case math.IsInf(x, 1):
		return "+inf"
	case math.IsInf(x, -1):
		return "-inf"
	case x > 0:
		return "+" + In(unit, x)
	case x < 0:
		return "-" + In(unit, -x)
	}
	return In(unit, x)
}

// Fixed formats a number with so many decimals, for a column whose heading has the unit, as that of
// moments in seconds and of the delays of links, which differ by hundredths.
func Fixed(x float64, decimals int) string {
	s := strconv.FormatFloat(x, 'f', decimals, 64)
	if strings.Trim(s, "-0.") == "" { // no negative zero
		s = strings.TrimPrefix(s, "-")
	}
	return groupThousands(s)
}

// Unbounded stands for an infinite number.
const Unbounded = "unbounded"

// missing returns what stands for a number that is none.
func missing(x float64) (s string, ok bool) {
	switch {
	case math.IsNaN(x):
		return "-", true
	case math.IsInf(x, 0):
		return Unbounded, true
	}
	return "", false
}

// significant returns three digits, also where the last ones are 0: lengths below each other line up.
func significant(x float64) string {
	decimals := 2
	switch size := math.Abs(x); {
	case size >= 99.95:
		decimals = 0
	case size >= 9.995:
		decimals = 1
	}
	return groupThousands(strconv.FormatFloat(x, 'f', decimals, 64))
}

// groupThousands sets the thousands of a formatted number apart: "-1586.5" becomes "-1,586.5".
func groupThousands(s string) string {
	whole, rest, point := strings.Cut(s, ".")
	for i := len(whole) - 3; i > 0 && whole[i-1] != '-'; i -= 3 {
		whole = whole[:i] + "," + whole[i:]
	}
	if point {
		return whole + "." + rest
	}
	return whole
}

// Millis returns d in milliseconds, to the microsecond, as files for programs have it.
func Millis(d time.Duration) float64 { return float64(d.Microseconds()) / 1e3 }
