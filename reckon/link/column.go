package link

import (
	"fmt"
	"regexp"
	"strconv"
	"strings"

	"github.com/reckon-bench/reckon/reckon/lib/input"
)

// This file reads the headings and cells of tables that describe links: lists of pairs, and traces.

// A Column is what its heading says about a column.
type Column struct {
	// Name is PartJitter, PartLoss or PartRate for any name of those. Otherwise it is the heading in lower case,
	// without its unit.
	Name string
	// Unit is that of bare numbers, as flags accept it. It is "" if the heading has none that is certain.
	Unit string
}

// ParseColumn reads a heading such as "Bandwidth (Mbps)" or "rttUs".
func ParseColumn(heading string) Column {
	name, unit := input.Heading(" " + heading) // the heading may be only a unit
	c := Column{Name: strings.TrimSpace(name), Unit: unit}
	switch strings.NewReplacer(" ", "", "_", "", "-", "").Replace(name) {
	case "jitter":
		c.Name = PartJitter
	case "loss", "packetloss":
		c.Name = PartLoss
	case "rate", "bitrate", "bandwidth", "bw", "capacity":
		c.Name = PartRate
	}
	return c
}

// The values of a rate that the rate's flag refuses. Each kind of table decides what ZeroRate means.
const (
	ZeroRate      = "0"
	UnlimitedRate = "unlimited"
)

var (
	zeroRate      = regexp.MustCompile(`(?i)^(0+\.?|0*\.0+)[kmg]?(b|bit)?$`)
	bitsPerSecond = regexp.MustCompile(`(?i:bits?/s(?:ec)?)$|([KMG])bps$`) // to tc, mbps is bytes
)

// Value returns a cell as the column's flag accepts it, or ZeroRate or UnlimitedRate. bare is the cell's number if
// neither the cell nor the heading has a unit, and otherwise 0.
func (c Column) Value(cell string) (value string, bare float64) {
	value = strings.ReplaceAll(cell, " ", "")
	if x, err := strconv.ParseFloat(value, 64); err == nil {
		value += c.Unit
		if c.Unit == "" {
			bare = x
		}
	}
	if c.Name != PartRate {
		return value, bare
	}
	value = bitsPerSecond.ReplaceAllString(value, "${1}bit")
	switch {
	case zeroRate.MatchString(value):
		return ZeroRate, 0
	case strings.EqualFold(value, UnlimitedRate):
		return UnlimitedRate, 0
	}
	return value, bare
}

// PartLatency stands for the delay or the round trip in UnclearPart.
const PartLatency = flagLatency

// unclearHeadings match the headings that speak of an impairment, such as "loss_ratio" or "bandwidth (MB/s)".
var unclearHeadings = []struct {
	*regexp.Regexp
	part string
}{
	{regexp.MustCompile(`(?i)jitter|mdev`), PartJitter},
	{regexp.MustCompile(`(?i)loss|lost|drop|(^|\PL)plr`), PartLoss},
	{
		regexp.MustCompile(`(?i)(^|(link|line|data|bit)\PL?)rate|bandwidth|throughput|capacity|(^|\PL)bw|` +
			`[kmg]b(ps|it|/s)`),
		PartRate,
	},
	{regexp.MustCompile(`(?i)^avg\PL*([mµun]?s\PL*)?$`), PartLatency},
}

// UnclearPart returns the impairment that a column may hold, although ParseColumn does not know its heading. It
// returns "" if there is none, or if the table has another column for it.
func UnclearPart(heading string, hasColumn func(part string) bool) string {
	for _, unclear := range unclearHeadings {
		if unclear.MatchString(heading) && !hasColumn(unclear.part) {
			return unclear.part
		}
	}
	return ""
}

// UnclearColumnError refuses a column for which UnclearPart returned the part. Leaving it out would give better links
// than the user has. latencyHeading is what the table calls its delays.
func UnclearColumnError(heading, part, latencyHeading string) error {
	examples := map[string]string{
		PartLatency: latencyHeading, PartJitter: "jitter (ms)", PartLoss: "loss (%)", PartRate: "rate (mbit)",
	}
	return fmt.Errorf("the column %q may be the links' %s; call it %q if its numbers are that, or remove it",
		heading, part, examples[part])
}

// CheckBareRates returns an error if a rate that a column has without a unit gives an absurd link.
func CheckBareRates(rate float64) error {
	const absurdRate = 1000 // bit/s, at which a full packet takes 12 s
	if rate > absurdRate {
		return nil
	}
	return fmt.Errorf(`a bare rate is bits a second, so the link would carry at most %v bit/s: `+
		`write the unit, as in %[1]vmbit, or call the column "rate (mbit)"`, rate)
}
