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
	sectionEnded bool // a heading has followed the table
}

// addAbove takes a line of text above the table.
func (c *captions) addAbove(l line) {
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
	if l.text = captionIn(plain); !c.sectionEnded && l.text != "" {
		c.lines = append(c.lines, l)
	}
}

var (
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
