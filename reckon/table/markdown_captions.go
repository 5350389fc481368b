package table

import (
	"regexp"
	"slices"
	"strings"
)

// captions collects the lines of a Markdown file that may give its table a unit or a direction: the headings of the
// sections that enclose it, the text above it in its own section, and captions below it.
type captions struct {
	lines        []line
	remarks      []line // captions that also have an aside
	sectionEnded bool   // a heading has followed the table
}

// all returns the lines, and the remarks unless other text names another unit or direction.
func (c *captions) all() []line {
	all := slices.Concat(c.lines, c.remarks)
	named := map[string]bool{}
	var oneWay, roundTrip bool
	for _, l := range all {
		plain := emphasis.Replace(l.text)
		for _, unit := range statedUnits(plain) {
			named[unit] = true
		}
		oneWay = oneWay || oneWayWord.MatchString(plain)
		roundTrip = roundTrip || roundTripWord.MatchString(plain)
	}
	if len(named) > 1 || (oneWay && roundTrip) {
		return c.lines
	}
	return all
}

// addAbove takes a line of text above the table. plain is its text without markup.
func (c *captions) addAbove(l line, plain string) {
	// A page may have tables of several units, but only links have a direction.
	if strings.Contains(singleSpaced(plain), wholePage) && oneWayWord.MatchString(plain) && !hasUnit(plain) {
		c.addRemark(l, plain)
	}
	if l.headingLevel > 0 {
		c.lines = slices.DeleteFunc(c.lines, func(earlier line) bool {
			return earlier.headingLevel == 0 || earlier.headingLevel >= l.headingLevel
		})
	}
	c.lines = append(c.lines, l)
}

// addBelow takes a line of text below the table's first row. plain is its text without markup.
func (c *captions) addBelow(l line, plain string) {
	c.sectionEnded = c.sectionEnded || l.headingLevel > 0
	if c.sectionEnded {
		return
	}
	if l.text = captionIn(plain); l.text != "" {
		c.lines = append(c.lines, l)
	} else {
		c.addRemark(l, plain)
	}
}

// addRemark takes a line that is a caption apart from its aside.
func (c *captions) addRemark(l line, plain string) {
	if l.text = captionIn(aside.ReplaceAllString(singleSpaced(plain), "")); l.text != "" {
		c.remarks = append(c.remarks, l)
	}
}

func hasUnit(text string) bool {
	for range statedUnits(text) {
		return true
	}
	return false
}

const wholePage = " on this page"

var (
	// aside matches what a caption may say beside what the numbers are: "Round trips between the racks, in µs".
	aside = regexp.MustCompile(wholePage + `| between( the| our)? \pL+|^Measured with \pL+\. `)
	// captionLabel matches the start of "Table 1: Round trips between our sites in seconds".
	captionLabel = regexp.MustCompile(`(?i)^\W*(table|figure|caption)( [\d.]*\d)?[:.] `)
	// captionWord matches the words, other than units, of a clause that only says what the numbers are.
	captionWord = regexp.MustCompile(`^(?:(?:` + delayWords + `|unit|time|value|number|figure|result|measurement|` +
		`fsync|jitter|rate|note|mean|median|average|round|trip|one|way)s?|entries|` +
		`all|the|these|this|table|above|is|are|in|and|given|shown|listed|measured)$`)
	clause = regexp.MustCompile(`[^,;.]+[,;.]?`)
)

// captionIn returns the part of the text that is a caption, such as "Units: ms" or "All delays are one-way", or "".
// Other sentences below a table may mention any unit: "Latency was back to normal in seconds".
func captionIn(text string) (caption string) {
	if captionLabel.MatchString(text) {
		return text
	}
	isOtherWord := func(word string) bool {
		word = strings.Trim(word, "-")
		return word != "" && units[strings.TrimSuffix(word, "/s")] == "" && !captionWord.MatchString(word)
	}
	for _, c := range clause.FindAllString(text, -1) {
		words := titleWord.FindAllString(strings.ReplaceAll(strings.ToLower(c), "μ", "µ"), -1)
		if slices.ContainsFunc(words, isOtherWord) {
			break
		}
		caption += c
	}
	return caption
}
