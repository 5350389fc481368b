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
	"µsec": "us", "millis": "ms", "micros": "us", "nanos": "ns",
	"%": "%", "percent": "%", "pct": "%",
	"bit": "bit", "kbit": "kbit", "mbit": "mbit", "gbit": "gbit",
	"bps": "bit", "kbps": "kbit", "mbps": "mbit", "gbps": "gbit",
}

var heading = regexp.MustCompile(`^(.*?)[\s_,(\[]+([a-zµ]+)(/s)?[)\]]?$|^(.*?)[\s_,(\[]*(%)[)\]]?$`)

// joinedTimeUnit matches a unit of time that follows a name without a space: "delayMs", "RTTus", "rtt-us", "t/s".
var joinedTimeUnit = regexp.MustCompile(
	`([a-z\d])([MUN]?S(?:ecs?|econds)?|[MUN]s(?:ecs?)?|(?:Milli|Micro|Nano)\w+)$|` +
		`(?i:(rtt|trip|way|delay|latency|jitter|ping|time|avg)(?:([muµμn]s(?:ecs?)?)|[-./:] ?(\pL+)))$`)

// bytesPerSecond matches a unit such as MBps or kB/s, which differs from one of bits only in its case.
var bytesPerSecond = regexp.MustCompile(`B(?i:ps|/s)|(?i:bytes?/s)`)

// Heading splits what stands above a column into its name, in small letters, and the unit of the
// numbers below: "Latency (ms)", "loss %", "rate_mbit", "rttUs". The unit is "" where none is named, and for bytes.
func Heading(cell string) (name, unit string) {
	fold := func(s string) string {
		return strings.ReplaceAll(strings.ToLower(s), "μ", "µ") // of two characters that look the same
	}
	if bytesPerSecond.MatchString(cell) {
		return fold(cell), ""
	}
	for _, text := range []string{cell, joinedTimeUnit.ReplaceAllString(cell, "$1$3 $2$4$5")} {
		if m := heading.FindStringSubmatch(fold(text)); m != nil && units[m[2]+m[5]] != "" {
			return strings.TrimSuffix(m[1]+m[4], " in"), units[m[2]+m[5]]
		}
	}
	return fold(cell), ""
}

// IsQuantity reports whether the cell is a number, perhaps with a unit.
func IsQuantity(cell string) bool {
	n, ok := parse(cell)
	return ok && (n.unit == "" || n.plainUnit() != "" || bytesPerSecond.MatchString(n.unit))
}

// plainUnit returns the number's unit as flags accept it, or "" if it has no known one.
func (n number) plainUnit() string {
	_, unit := Heading(" " + n.unit)
	return unit
}
