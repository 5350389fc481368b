package program

import (
	"errors"
	"fmt"
	"reflect"
	"regexp"
	"strings"

	"go.yaml.in/yaml/v3"

	"github.com/reckon-bench/reckon/reckon/flags"
	"github.com/reckon-bench/reckon/reckon/lib/input"
)

var (
	// unknownKey matches what the YAML reader says of a key that the Go type lacks.
	unknownKey = regexp.MustCompile(`field (\S+) not found in type (\S+)`)
	// noList matches what it says of a command line that is no list.
	noList = regexp.MustCompile(`cannot unmarshal .* into \[\]string`)
	// quoted matches values in quotes.
	quoted = regexp.MustCompile(`"[^"\n]*"|'[^'\n]*'`)
	// unquoted matches a value that begins with a placeholder, which YAML takes for a mapping, or one within a list or
	// mapping in brackets, which ends at any brace.
	unquoted = regexp.MustCompile(`[\[{,]\s*(?:\w+:\s+)?([^\s,\[\]{}]*\{[a-z_]+\}[^\s,\]}]*)|[:-]\s+(\{[a-z_]+\}[^\s,\]]*)`)
)

// explainYAMLError rewrites an error of the YAML decoder in the terms of a description.
func explainYAMLError(text string, err error) error {
	s := input.ExplainYAML(text, err).Error()
	typeErr := new(yaml.TypeError)
	validYAML := errors.As(err, &typeErr)
	if validYAML {
		s = describeMismatches(typeErr.Errors)
	}
	m := unquoted.FindStringSubmatch(quoted.ReplaceAllString(text, `""`))
	if m != nil && (!validYAML || strings.HasPrefix(m[1]+m[2], "{")) {
		s += fmt.Sprintf("; a value with a brace needs quotes: %q", m[1]+m[2])
	}
	return errors.New(s)
}

// describeMismatches joins the messages of a yaml.TypeError. It lists the known keys of a section only once.
func describeMismatches(messages []string) string {
	listed := map[string]bool{}
	var causes []string
	for _, message := range messages {
		message = unknownKey.ReplaceAllStringFunc(message, func(found string) string {
			m := unknownKey.FindStringSubmatch(found)
			key := m[1]
			section := m[2]
			if listed[section] {
				return fmt.Sprintf("unknown key %q%s", key, flags.DidYouMean(key, keysOf(section)))
			}
			listed[section] = true
			return flags.Suggest("key", key, keysOf(section)).Error()
		})
		message = noList.ReplaceAllString(message, "want a list: [PROGRAM, ARGUMENT]")
		causes = append(causes, input.WithoutTypes(message))
	}
	return strings.Join(causes, "; ")
}

// keysOf returns the keys of that Go type of a description, in their order.
func keysOf(name string) (keys []string) {
	sections := []reflect.Type{
		reflect.TypeFor[description](), reflect.TypeFor[statusFields](), reflect.TypeFor[tcpQuestion](),
	}
	for _, t := range sections {
		for i := 0; t.String() == name && i < t.NumField(); i++ {
			keys = append(keys, t.Field(i).Tag.Get("yaml"))
		}
	}
	return keys
}
