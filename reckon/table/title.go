package table

import (
	"fmt"
	"iter"
	"regexp"
	"slices"
	"strings"
)

const delayWords = `delay|latenc(?:y|ie)|rtt|round.?trip|ping|one.?way`

// maxLead is how many bytes before a unit unitLead and listLead look at.
const maxLead = 16

var (
	titleWord = regexp.MustCompile(`[\pL\d'/-]+`)
	// unitLead and listLead match the end of the text before a unit: "RTT in ", "RTT (", "Unit: ".
	unitLead  = regexp.MustCompile(`(?:\bin |[(\[]|\b(?:` + delayWords + `|time)s?[ _])$`)
	listLead  = regexp.MustCompile(`(?:^|[,:] ?)$`)
	delayWord = regexp.MustCompile(`\b(?:` + delayWords + `)`)
	otherWord = regexp.MustCompile(`interval|duration|timeout|period`)
)

// TitleUnit returns the unit that the rows above a table's header give to a column, or "" if they give
// none. The column is "time", "latency", "jitter" or "rate". In a table without a time column, which
// timed reports, "times in seconds" means the latencies. Two units for one column are an error.
func TitleUnit(titles []Row, column string, timed bool) (string, error) {
	found := ""
	for _, row := range titles {
		for subject, unit := range statedUnits(strings.Join(row.cells, ", ")) {
			if !describes(subject, unit, column, timed) {
				continue
			}
			if found != "" && found != unit {
				return "", fmt.Errorf("line %d: the title has the units %s and %s: want one", row.Line, found, unit)
			}
			found = unit
		}
	}
	return found, nil
}

// Unit is like TitleUnit for the titles and the table's captions. If they give no unit, it reads the comments above the
// table's numbers.
func (t *Table) Unit(titles []Row, column string, timed bool) (string, error) {
	if unit, err := TitleUnit(slices.Concat(t.Captions, titles), column, timed); unit != "" || err != nil {
		return unit, err
	}
	return TitleUnit(t.comments, column, timed)
}

// statedUnits yields each unit of a title with the text since the last one, in lower case. It leaves
// out the unit of an amount, as in "over 60 seconds".
func statedUnits(title string) iter.Seq2[string, string] { return findUnits(title, false) }

// namedUnits is like statedUnits, but also yields any word that can only be a unit, wherever it stands.
func namedUnits(title string) iter.Seq2[string, string] { return findUnits(title, true) }

const nanoseconds = "ns"

var (
	nanosecondWord = regexp.MustCompile(`^(ns|(?i:nsecs?|nanoseconds?))$`)
	// timeUnitWord matches the units that are neither a place nor a letter.
	timeUnitWord = regexp.MustCompile(`^([mµn]s$|(?i:.*sec))`)
	amountLead   = regexp.MustCompile(`\d\s*$`)
)

func findUnits(title string, anywhere bool) iter.Seq2[string, string] {
	title = strings.ReplaceAll(title, "μ", "µ")
	return func(yield func(subject, unit string) bool) {
		start := 0
		for _, at := range titleWord.FindAllStringIndex(title, -1) {
			word := title[at[0]:at[1]]
			unit := units[strings.TrimSuffix(strings.ToLower(word), "/s")]
			if anywhere && unit == "" && nanosecondWord.MatchString(word) {
				unit = nanoseconds
			}
			if unit == "" {
				continue
			}
			before := strings.ToLower(title[max(0, at[0]-maxLead):at[0]])
			stated := unitLead.MatchString(before)
			if strings.EqualFold(word, "us") { // "in US" and "eu, us" are places
				stated = stated && word == "us" && !isPlace(title[max(start, at[0]-maxContext):at[0]], title[at[1]:])
			} else {
				stated = stated || listLead.MatchString(before)
			}
			if anywhere && !stated {
				stated = timeUnitWord.MatchString(word) && !amountLead.MatchString(before)
			}
			if !stated {
				continue
			}
			if !yield(strings.ToLower(title[start:at[0]]), unit) {
				return
			}
			start = at[1]
		}
	}
}

// maxContext is how many bytes before the word "us" isPlace gets.
const maxContext = 80

var (
	placeNoun    = regexp.MustCompile(`(?i)region|zone|site|node|host|server|cluster|cent(er|re)|\bdcs?\b|locat`)
	quantityNoun = regexp.MustCompile(`(?i)\b(?:` + delayWords + `|time|value|unit)|sync|jitter`)
	// placeNext matches the rest of "us and eu" or "us east".
	placeNext = regexp.MustCompile(`(?i)^(,| and| or| to| ?[&+])? ?` +
		`(eu|europe|emea|uk|ap|apac|asia|ca|canada|east|west|central|regions?|zones?)\b`)
)

// isPlace reports whether the word "us" between the texts is the country, and not microseconds.
func isPlace(before, after string) bool {
	if isBracketed(before, after) {
		return false
	}
	return placeNext.MatchString(after) || (placeNoun.MatchString(before) && !quantityNoun.MatchString(before))
}

func isBracketed(before, after string) bool {
	return (strings.HasSuffix(before, "(") && strings.HasPrefix(after, ")")) ||
		(strings.HasSuffix(before, "[") && strings.HasPrefix(after, "]"))
}

// certainMicroseconds matches "(us)", and a clause that ends like "RTT in us".
var certainMicroseconds = regexp.MustCompile(`[(\[](in )?us[)\]]|` +
	`(?i:(^|\b(` + delayWords + `|time|value)s?( are)?[ _])(in )?)us([;)]|[., ]*$)`)

// CertainUnit is like Unit for latencies between places, where "us" may well be the country. It takes that word for
// microseconds only if it can be nothing else. ambiguous reports that it ignored the word and found no other unit.
func (t *Table) CertainUnit(titles []Row) (unit string, ambiguous bool, err error) {
	resolve := func(rows []Row) (resolved []Row) {
		for _, row := range rows {
			title := strings.Join(row.cells, ", ")
			title = certainMicroseconds.ReplaceAllStringFunc(title, func(clause string) string {
				return strings.Replace(clause, "us", "µs", 1)
			})
			title = titleWord.ReplaceAllStringFunc(title, func(word string) string {
				if word != "us" {
					return word
				}
				ambiguous = true
				return "US" // which is never a unit
			})
			resolved = append(resolved, Row{row.Line, []string{title}})
		}
		return resolved
	}
	resolved := Table{Captions: resolve(t.Captions), comments: resolve(t.comments)}
	unit, err = resolved.Unit(resolve(titles), "latency", false)
	return unit, ambiguous && unit == "", err
}

// describes reports whether a title that gives the subject this unit means the column.
func describes(subject, unit, column string, timed bool) bool {
	delay, jitter := delayWord.MatchString(subject), strings.Contains(subject, "jitter")
	switch {
	case strings.HasSuffix(unit, "bit"):
		return column == "rate"
	case unit == "%":
		return false
	case delay || jitter:
		return (delay && column == "latency") || (jitter && column == "jitter")
	case otherWord.MatchString(subject):
		return false
	case timed && (unit == "s" || strings.Contains(subject, "time")):
		return column == "time"
	}
	return column == "latency" || column == "jitter"
}

// LookLikeSeconds reports whether delays without a unit, from lowest to highest above 0, are unlikely as
// milliseconds: the lowest is quicker than a network between sites, and the highest is a round trip
// on Earth if it is seconds.
func LookLikeSeconds(lowest, highest float64) bool { return lowest < 0.1 && highest < 0.5 }
