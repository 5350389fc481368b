package compose

import (
	"cmp"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"unicode"

	"github.com/compose-spec/compose-go/v2/template"
)

// interpolations remembers what the parser put into a file, so that messages can show the text as it was written. Any
// variable may be a secret.
type interpolations struct {
	written   map[string]string // the file's strings, by what they became
	variables map[string]string // "${NAME}", by its value
}

func newInterpolations() *interpolations {
	return &interpolations{written: map[string]string{}, variables: map[string]string{}}
}

// substitute is the parser's template.Substitute.
func (in *interpolations) substitute(text string, lookup template.Mapping) (string, error) {
	hasValue := false
	result, err := template.Substitute(text, func(name string) (string, bool) {
		value, ok := lookup(name)
		if value != "" {
			in.variables[value] = "${" + name + "}"
			hasValue = true
		}
		return value, ok
	})
	if hasValue && result != "" {
		in.written[result] = text
	}
	return result, err
}

// asWritten returns strings of the file before interpolation, on one line.
func (in *interpolations) asWritten(texts []string) string {
	var words []string
	for _, text := range texts {
		words = append(words, strings.Fields(cmp.Or(in.written[text], text))...)
	}
	return strings.Join(words, " ")
}

// hide replaces the values of variables in a message, and their parts in a volume's short form.
func (in *interpolations) hide(message string) string {
	return replaceWords(message, in.originals(":"))
}

// originals returns the text before interpolation for each value, and for each of its parts between the separators.
func (in *interpolations) originals(separators string) map[string]string {
	all := map[string]string{}
	for _, values := range []map[string]string{in.written, in.variables} {
		for value, original := range values {
			parts := strings.FieldsFunc(value, func(r rune) bool { return strings.ContainsRune(separators, r) })
			for _, part := range append(parts, value) {
				if quoted := strconv.Quote(part); !strings.Contains(original, part) {
					all[part] = original
					all[strings.ToLower(part)] = original
					all[quoted[1:len(quoted)-1]] = original
				}
			}
		}
	}
	return all
}

// quotedVariables matches the errors that quote a line of a file of variables.
var quotedVariables = regexp.MustCompile(`(?s)(unterminated quoted value|in variable name|Invalid template).*`)

// hideInParserError is like hide. The parser splits values in more ways, and quotes their parts.
func (in *interpolations) hideInParserError(message string) string {
	message = quotedText.ReplaceAllStringFunc(message, in.hideFragment)
	return replaceWords(quotedVariables.ReplaceAllString(message, "$1"), in.originals(":/,=- \t\n"))
}

var quotedText = regexp.MustCompile(`"(?:[^"\\]|\\.)+"|'[^']+'`)

// hideFragment replaces quoted text that is any part of an interpolated string, such as the unit of a duration.
func (in *interpolations) hideFragment(quoted string) string {
	fragment, err := strconv.Unquote(quoted)
	if err != nil {
		fragment = quoted[1 : len(quoted)-1]
	}
	isIn := func(text string) bool { return strings.Contains(strings.ToLower(text), strings.ToLower(fragment)) }
	for _, value := range slices.Sorted(maps.Keys(in.written)) {
		if isIn(value) && !isIn(in.written[value]) {
			return quoted[:1] + in.written[value] + quoted[:1]
		}
	}
	return quoted
}

// replaceWords replaces the keys in the text, the longest first. It skips a key inside a longer word, so that a value
// such as "1" or "on" leaves the text readable.
func replaceWords(text string, replacements map[string]string) string {
	keys := slices.DeleteFunc(slices.Collect(maps.Keys(replacements)), func(key string) bool {
		return !strings.Contains(text, key)
	})
	slices.SortFunc(keys, func(a, b string) int { return len(b) - len(a) })
	inWord := func(i int) bool {
		return i >= 0 && i < len(text) && (unicode.IsLetter(rune(text[i])) || unicode.IsDigit(rune(text[i])))
	}
	isBoundary := func(i int) bool { return !inWord(i-1) || !inWord(i) }
	var out strings.Builder
	for i := 0; i < len(text); {
		k := slices.IndexFunc(keys, func(key string) bool {
			return strings.HasPrefix(text[i:], key) && isBoundary(i) && isBoundary(i+len(key))
		})
		if k < 0 {
			out.WriteByte(text[i])
			i++
			continue
		}
		out.WriteString(replacements[keys[k]])
		i += len(keys[k])
	}
	return out.String()
}
