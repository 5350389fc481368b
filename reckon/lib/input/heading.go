package input

import (
	"regexp"
	"strings"
)

// units are those that headings name, as flags accept them.
var units = map[string]string{
	"ms": "ms", "msec": "ms", "milliseconds": "ms", "s": "s", "sec": "s", "seconds": "s", "us": "us", "µs": "us", "microseconds": "us",
	"millisecond": "ms", "msecs": "ms", "secs": "s", "microsecond": "us", "usec": "us", "usecs": "us",
	"ns": "ns", "nsec": "ns", "nsecs": "ns", "nanosecond": "ns", "nanoseconds": "ns",
	"µsec": "us", "millis": "ms", "micros": "us",
	"%": "%", "percent": "%", "pct": "%",
	"bit": "bit", "kbit": "kbit", "mbit": "mbit", "gbit": "gbit",
	"bps": "bit", "kbps": "kbit", "mbps": "mbit", "gbps": "gbit",
}

var heading = regexp.MustCompile(`^(.*?)[\s_,(\[]+([a-zµ]+)(/s)?[)\]]?$|^(.*?)[\s_,(\[]*(%)[)\]]?$`)

// Heading splits what stands above a column into its name, in small letters, and the unit of the
// numbers below: "Latency (ms)", "loss %", "rate_mbit". The unit is "" where none is named.
func Heading(cell string) (name, unit string) {
	cell = strings.ReplaceAll(strings.ToLower(cell), "μ", "µ") // of two characters that look the same
	if m := heading.FindStringSubmatch(cell); m != nil && units[m[2]+m[5]] != "" {
		return strings.TrimSuffix(m[1]+m[4], " in"), units[m[2]+m[5]]
	}
	return cell, ""
}

// IsQuantity reports whether the cell is a number, perhaps with a unit.
func IsQuantity(cell string) bool {
	n, ok := parse(cell)
	return ok && (n.unit == "" || n.plainUnit() != "")
}

// plainUnit returns the number's unit as flags accept it, or "" if it has no known one.
func (n number) plainUnit() string {
	_, unit := Heading(" " + n.unit)
	return unit
}
