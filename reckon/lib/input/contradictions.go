package input

import (
	"fmt"
	"iter"
	"regexp"
	"slices"
	"strings"

	"github.com/reckon-bench/reckon/reckon/lib/human"
)

// CheckUnit returns an error if the column's heading or another line names a unit of its kind other than the assumed
// one. Call it if the column has bare numbers, and its heading gives no unit. name is what the advice calls the column.
func (t *Table) CheckUnit(header Row, heading, name, assumed string) error {
	isRate := func(unit string) bool { return strings.HasSuffix(unit, "bit") }
	for line, content := range t.otherLines(header, heading) {
		if isRate(assumed) && bytesPerSecond.MatchString(content) {
			return contradiction(line, content, fmt.Sprintf(`a bare rate is bits a second; `+
				`convert the numbers, and write "%s (mbit)" in the table's header`, name))
		}
		for _, unit := range namedUnits(content) {
			if unit == assumed || isRate(unit) != isRate(assumed) {
				continue
			}
			return contradiction(line, content, fmt.Sprintf(`the table gives no unit; `+
				`write "%s (%s)" or "%[1]s (%[3]s)" in its header`, name, assumed, unit))
		}
	}
	return nil
}

var (
	oneWayWord    = regexp.MustCompile(`(?i)(^|\PL)one\PL?way`)
	roundTripWord = regexp.MustCompile(`(?i)(^|\PL)(rtts?(\PL|$)|round\PL?trip)`)
)

// CheckDirection returns an error with the advice if another line names the direction that is not assumed. Call it if
// the header gives none.
func (t *Table) CheckDirection(header Row, assumesOneWay bool, advice string) error {
	other := oneWayWord
	if assumesOneWay {
		other = roundTripWord
	}
	for line, content := range t.otherLines(header, "") {
		if other.MatchString(content) {
			return contradiction(line, content, "the table does not say whether it has round trips; "+advice)
		}
	}
	return nil
}

func contradiction(line int, content, but string) error {
	const maxQuoted = 200 // characters
	return fmt.Errorf("line %d says %q, but %s", line, human.Line(content, maxQuoted), but)
}

// otherLines yields the heading, and the text of each line that is neither the header nor data. A recorded table has
// none: its names of regions, for one, must not keep it from opening.
func (t *Table) otherLines(header Row, heading string) iter.Seq2[int, string] {
	return func(yield func(int, string) bool) {
		others := slices.Clone(t.prose)
		for _, row := range t.Rows {
			isNote := row.Line > header.Line && !t.plain && !slices.ContainsFunc(row.cells, IsQuantity)
			if row.Line < header.Line || isNote {
				others = append(others, row)
			}
		}
		for _, row := range append(others, Row{header.Line, []string{heading}}) {
			if !yield(row.Line, strings.Join(row.cells, ", ")) {
				return
			}
		}
	}
}

// token matches a word, a number, or a sign that may stand before a unit.
var token = regexp.MustCompile(`[\pL\d]+(?:['’/.-][\pL\d]+)*|[(\[:,_|]`)

// beforeMicroseconds matches the tokens after which "us" is a unit. Elsewhere it is a pronoun or a place.
var beforeMicroseconds = regexp.MustCompile(
	`^(in|[(\[:_]|(rtt|(round-?)?trip|one-?way|ping|delay|latenc(y|ie)|jitter|f(data)?sync|time|value|unit)s?,?|are)$`)

// namedUnits returns the units of time and of rate in a line. It leaves out that of an amount, as in "for 60 seconds".
func namedUnits(line string) (all []string) {
	before := ""
	for _, word := range token.FindAllString(line, -1) {
		folded := strings.NewReplacer("μ", "µ", "-", "", "/s", "").Replace(strings.ToLower(word))
		unit := units[folded]
		switch {
		case unit == "" || unit == "%" || unit == "bit" || strings.IndexAny(before, "0123456789") == 0:
		case word == "S" || word == "US":
		case folded == "us" && !beforeMicroseconds.MatchString(before):
		default:
			all = append(all, unit)
		}
		if word == "," && strings.IndexAny(before, "0123456789") != 0 {
			before += word // "RTT, us" has a unit, and "eu, us" has none
		} else {
			before = strings.ToLower(word)
		}
	}
	return all
}

// LookLikeSeconds reports whether delays without a unit, from lowest to highest above 0, are unlikely as
// milliseconds: the lowest is quicker than a network between sites, and the highest is a round trip
// on Earth if it is seconds.
func LookLikeSeconds(lowest, highest float64) bool { return lowest < 0.1 && highest < 0.5 }
