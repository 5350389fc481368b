// Package yamlerr explains the errors of the YAML decoder in terms of the file, without Go's types. It also recovers
// from those that no-break spaces cause.
package yamlerr

import (
	"bytes"
	"errors"
	"fmt"
	"os"
	"regexp"
	"slices"
	"strings"
	"sync"

	"go.yaml.in/yaml/v3"

	"github.com/reckon-bench/reckon/reckon/flags"
	"github.com/reckon-bench/reckon/reckon/text"
)

var (
	tabIndent = regexp.MustCompile(`(?m)^ *\t[ \t]*[^\s#]`)
	fence     = regexp.MustCompile("(?m)(^|\\A\\s+)(```|~~~)")
	// bareSelector matches a measure such as p99{region=tokyo} that is neither in quotes nor in a comment.
	bareSelector = regexp.MustCompile(`(?m)^(?:[^"'#\n]|"[^"\n]*"|'[^'\n]*')*\w\{\w+=`)
	unknownField = regexp.MustCompile(`field (.+) not found in type .+`)
	repeatedKey  = regexp.MustCompile(`field (.+) already set in type .+`)
	wrongType    = regexp.MustCompile("(?s)cannot unmarshal (\\S+)(?: `(.*)`)? into (.+)")
)

// Explain returns the decoder's error for the text as one line that names the cause.
func Explain(text string, err error) error {
	if mismatch := new(yaml.TypeError); errors.As(err, &mismatch) {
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

// NoBreakSpaces are common in text that was copied from a web page. YAML and shells take them for letters.
const NoBreakSpaces = "\u00a0\u2007\u202f"

var (
	noBreakSpace = regexp.MustCompile("[" + NoBreakSpaces + "]")
	// spacing matches a quoted value, or the spaces of YAML's syntax: indentation, and those around a value.
	spacing = regexp.MustCompile(`(?m)"(?:[^"\\\n]|\\.)*"|'[^'\n]*'|^[\pZ-]+|[:,\[{]\pZ+|\pZ+(?:[#\]}\r]|$)`)
	// announced has the names for which ReadPasted has printed its note.
	announced sync.Map
)

// Respace replaces no-break spaces where YAML needs spaces, and reports whether there were any. A line that has such
// a space and no ordinary one had all its spaces converted, so it also gets back those within its values.
func Respace(content []byte) (respaced []byte, changed bool) {
	decoded, _, err := text.Decode(content)
	for line := range bytes.Lines(decoded) {
		repaired := respaceSyntax(line)
		if len(repaired) != len(line) && !bytes.ContainsRune(line, ' ') {
			repaired = noBreakSpace.ReplaceAll(line, []byte(" "))
		}
		respaced = append(respaced, repaired...)
	}
	return respaced, err == nil && len(respaced) != len(decoded)
}

func respaceSyntax(line []byte) []byte {
	return spacing.ReplaceAllFunc(line, func(match []byte) []byte {
		if match[0] == '"' || match[0] == '\'' {
			return match
		}
		return noBreakSpace.ReplaceAll(match, []byte(" "))
	})
}

// Respaced returns the note for a file that was accepted only after Respace.
func Respaced(name string) string { return name + " has no-break spaces, which were read as spaces" }

// ReadPasted parses a file's content. If that fails, it tries the result of Respace, and says so once on stderr.
func ReadPasted[T any](name string, content []byte, parse func([]byte) (T, error)) (T, error) {
	value, err := parse(content)
	if err == nil {
		return value, nil
	}
	if respaced, changed := Respace(content); changed {
		value, err = parse(respaced)
	}
	if err == nil {
		if _, again := announced.LoadOrStore(name, true); !again {
			fmt.Fprintln(os.Stderr, "note:", Respaced(name))
		}
	}
	return value, err
}
