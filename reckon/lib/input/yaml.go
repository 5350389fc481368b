package input

import (
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"unicode/utf8"

	"go.yaml.in/yaml/v3"

	"github.com/reckon-bench/reckon/reckon/flags"
	"github.com/reckon-bench/reckon/reckon/lib/human"
)

// This file explains the errors of the YAML decoder in terms of the file, without Go's types. It also names the
// no-break spaces that cause some of them.

var (
	tabIndent = regexp.MustCompile(`(?m)^ *\t[ \t]*[^\s#]`)
	fence     = regexp.MustCompile("(?m)(^|\\A\\s+)(```|~~~)")
	// bareSelector matches a measure such as p99{region=tokyo} that is neither in quotes nor in a comment.
	bareSelector = regexp.MustCompile(`(?m)^(?:[^"'#\n]|"[^"\n]*"|'[^'\n]*')*\w\{\w+=`)
	unknownField = regexp.MustCompile(`field (.+) not found in type .+`)
	repeatedKey  = regexp.MustCompile(`field (.+) already set in type .+`)
	wrongType    = regexp.MustCompile("(?s)cannot unmarshal (\\S+)(?: `(.*)`)? into (.+)")
)

// ExplainYAML returns the decoder's error for the text as one line that names the cause.
func ExplainYAML(text string, err error) error {
	if mismatch, ok := errors.AsType[*yaml.TypeError](err); ok {
		var causes []string
		for _, message := range mismatch.Errors {
			causes = append(causes, WithoutTypes(message))
		}
		return errors.New(strings.Join(causes, "; "))
	}
	if cause := PasteError(text); cause != nil {
		return cause
	}
	message := strings.ReplaceAll(strings.TrimPrefix(err.Error(), "yaml: "), "\n", " ")
	if strings.Contains(message, "expected ',' or") && bareSelector.MatchString(text) {
		message += `; within [] or {}, a text with braces needs quotes, as in ["p99{region=tokyo} < 500ms"]`
	}
	return errors.New(message)
}

// UnknownKeys returns the error for the rest of a mapping, whose first key is unknown. It also names the later unknown
// keys, so that one attempt shows them all. kind is what the message calls a key.
func UnknownKeys(kind string, rest []*yaml.Node, known []string) error {
	const maxNamed = 10
	causes := []string{flags.Suggest(kind, rest[0].Value, known).Error()}
	for i := 2; i < len(rest) && len(causes) <= maxNamed; i += 2 {
		if k := rest[i]; k.Kind == yaml.ScalarNode && !slices.Contains(known, k.Value) {
			hint := flags.DidYouMean(k.Value, known)
			causes = append(causes, fmt.Sprintf("line %d: unknown %s %q%s", k.Line, kind, k.Value, hint))
		}
	}
	return errors.New(strings.Join(causes, "; "))
}

// PasteError returns an error if the text has a Markdown fence, or is indented with a tab. Call it only after a syntax
// error: a block of text may have either.
func PasteError(text string) error {
	if at := fence.FindStringIndex(text); at != nil {
		return fmt.Errorf("line %d is a Markdown code fence, %s; keep only the lines between the fences",
			1+strings.Count(text[:at[1]], "\n"), text[at[1]-3:at[1]])
	}
	if at := tabIndent.FindStringIndex(text); at != nil {
		return fmt.Errorf("line %d is indented with a tab; YAML needs spaces", 1+strings.Count(text[:at[0]], "\n"))
	}
	return nil
}

// WithoutTypes rewrites one message of a yaml.TypeError.
func WithoutTypes(message string) string {
	message = unknownField.ReplaceAllString(message, `unknown key "$1"`)
	message = repeatedKey.ReplaceAllString(message, `key "$1" is given twice`)
	return wrongType.ReplaceAllStringFunc(message, func(found string) string {
		m := wrongType.FindStringSubmatch(found)
		return fmt.Sprintf("want %s, not %s", describeType(m[3]), describeValue(m[1], m[2]))
	})
}

func describeValue(tag, value string) string {
	switch tag {
	case "!!seq":
		return "a list"
	case "!!map":
		return "keys and values"
	}
	return fmt.Sprintf("%q", value)
}

func describeType(name string) string {
	switch {
	case strings.HasPrefix(name, "["):
		return "a list"
	case name == "string":
		return "text"
	case name == "bool":
		return "true or false"
	case name == "time.Duration":
		return "a duration such as 5s"
	case strings.HasPrefix(name, "map["):
		return "keys and values"
	case strings.Contains(name, "."):
		return "another kind of value" // a named type may be a mapping or a scalar
	case strings.HasPrefix(name, "uint"):
		return "a whole number from 0 up"
	case strings.HasPrefix(name, "int"):
		return "a whole number"
	}
	return "a number"
}

// noBreakSpaces are common in text that was copied from a web page. YAML and shells take them for letters.
const noBreakSpaces = "\u00a0\u2007\u202f"

var noBreakSpace = regexp.MustCompile("(?m)^[^#\n]*?([" + noBreakSpaces + "])")

// NoBreakSpace returns the first line that has a no-break space outside a comment, and what to tell the user. The line
// is 0 if there is none.
func NoBreakSpace(text string) (line int, cause string) {
	at := noBreakSpace.FindStringSubmatchIndex(text)
	if at == nil {
		return 0, ""
	}
	space, _ := utf8.DecodeRuneInString(text[at[2]:])
	return 1 + strings.Count(text[:at[0]], "\n"),
		fmt.Sprintf("a no-break space, %U, counts as a letter; replace each with an ordinary space", space)
}

// WithSpaces adds the file's first no-break space to an error about it, because that is the likely cause.
func WithSpaces(err error, content []byte) error {
	if err == nil || strings.Contains(err.Error(), "a no-break space, ") {
		return err
	}
	decoded, _ := human.DecodeText(content) // else err says so
	if line, cause := NoBreakSpace(string(decoded)); line > 0 {
		return fmt.Errorf("%w; line %d: %s", err, line, cause)
	}
	return err
}

// ReadYAML returns what parse makes of a file's text.
func ReadYAML[T any](content []byte, parse func([]byte) (T, error)) (value T, err error) {
	decoded, err := human.DecodeText(content)
	if err == nil {
		value, err = parse(decoded)
	}
	return value, WithSpaces(err, content)
}
