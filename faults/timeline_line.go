package faults

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/spf13/pflag"
	"go.yaml.in/yaml/v3"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/flags"
)

const lineExample = "write entries as in 'leader at=10s for=5s; pause at=20s'"

var (
	quotedValue = regexp.MustCompile(`^("[^"]*"|'[^']*')$`)
	// firstWord matches the first word after any comments, with the colon that would make it a key of YAML.
	firstWord = regexp.MustCompile(`^(?:[\s\pZ;]|#[^\r\n]*[\r\n])*([\pL\d][^\s\pZ;,:]*)(\s*:)?`)
)

// leadingName returns the word with which the text begins, or "" if the text looks like YAML.
func leadingName(text string) string {
	m := firstWord.FindStringSubmatch(text)
	if m == nil || m[2] != "" {
		return ""
	}
	return m[1]
}

// A lineField is KEY=VALUE, or a bare word: a fault's name, or a switch such as both-ways.
type lineField struct {
	key, value string
	isBare     bool
	line       int
}

func (f lineField) node(text string) *yaml.Node {
	return &yaml.Node{Kind: yaml.ScalarNode, Value: text, Line: f.line}
}

func (f lineField) errorf(format string, args ...any) error {
	return errorAt(f.node(""), fmt.Errorf(format, args...))
}

// A segment is the fields between two semicolons or line breaks.
type segment struct {
	fields      []lineField
	startsEntry bool // it is the first, or follows a semicolon
}

// splitSegments returns the segments that have fields.
func splitSegments(text string) (all []segment) {
	next := segment{startsEntry: true}
	line := 1
	for _, token := range flags.TimelineTokens(text + "\n") {
		switch token[0] {
		case '#':
		case ';', '\n':
			if len(next.fields) > 0 {
				all = append(all, next)
				next = segment{}
			}
			next.startsEntry = next.startsEntry || token == ";"
		default:
			key, value, hasValue := strings.Cut(token, "=")
			if !hasValue {
				value = "true"
			} else if quotedValue.MatchString(value) {
				value = value[1 : len(value)-1]
			}
			next.fields = append(next.fields, lineField{key, value, !hasValue, line})
		}
		line += strings.Count(token, "\n")
	}
	return all
}

// readLines reads entries such as "shape between=n1,n3 loss=30 at=5s; leader at=20s". A line break separates them too,
// unless the next line continues the entry.
func readLines(text string) (entries []timelineEntry, err error) {
	for rest := splitSegments(text); len(rest) > 0; {
		typed, err := newLineEntry(rest[0].fields)
		for rest = rest[1:]; err == nil && len(rest) > 0 && typed.isContinuedBy(rest[0]); rest = rest[1:] {
			if first := rest[0].fields[0]; first.isBare && isFaultName(first.key) {
				typed.joinedFault = first.key
			}
			err = typed.add(rest[0].fields)
		}
		if err != nil {
			return nil, err
		}
		e, err := readEntry(typed.mapping())
		if err != nil {
			return nil, err
		}
		e.replaced = typed.replaced
		e.joinedFault = typed.joinedFault
		entries = append(entries, e)
	}
	return entries, nil
}

func isFaultName(name string) bool {
	_, err := reckon.Faults.Lookup(name)
	return err == nil
}

// commentedFaults returns the faults of the entries that follow other text in a comment, as they do after YAML has
// joined lines. An entry with which a comment begins was disabled on purpose.
func commentedFaults(text string) (names []string) {
	for _, token := range flags.TimelineTokens(text) {
		if !flags.IsComment(token) {
			continue
		}
		words := strings.Fields(strings.TrimLeft(token, "#; "))
		for i := 1; i+1 < len(words); i++ {
			if strings.Index(words[i+1], "=") > 0 && isFaultName(words[i]) {
				names = append(names, words[i])
			}
		}
	}
	return names
}

// A lineEntry collects the fields of one entry.
type lineEntry struct {
	fields   []lineField // one for each key; the first is the fault
	known    []string    // the keys, and the short names of the fault's flags
	switches []string    // the flags that need no value
	replaced []replacedValue
	// joinedFault is a switch that begins a further line, and is also the name of a fault.
	joinedFault string
}

// A replacedValue is that of a key which an entry has twice.
type replacedValue struct{ key, lost, last string }

// newLineEntry starts an entry with the fields, of which the first names the fault.
func newLineEntry(fields []lineField) (*lineEntry, error) {
	name := fields[0]
	if !name.isBare || strings.Contains(name.key, ",") {
		return nil, name.errorf("an entry begins with one fault, not %q; %s", name.key, lineExample)
	}
	w, err := reckon.Faults.Lookup(name.key)
	if err != nil {
		return nil, name.errorf("%v", err)
	}
	e := &lineEntry{fields: []lineField{{key: "fault", value: w.Name, line: name.line}}}
	isYAMLOnly := func(key string) bool { return key == "fault" || key == "with" }
	e.known = slices.DeleteFunc(slices.Clone(entryKeys), isYAMLOnly)
	w.Flags().VisitAll(func(f *pflag.Flag) {
		e.known = append(e.known, shortFlagName(f.Name))
		if f.NoOptDefVal != "" {
			e.switches = append(e.switches, shortFlagName(f.Name))
		}
	})
	return e, e.add(fields[1:])
}

func (e *lineEntry) indexOf(key string) int {
	return slices.IndexFunc(e.fields, func(f lineField) bool { return f.key == key })
}

func (e *lineEntry) isSwitch(f lineField) bool {
	return slices.Contains(e.switches, shortFlagName(f.key))
}

// isContinuedBy reports whether the segment has more fields of this entry. move-leader is both a switch of rolling and
// a fault. It is the fault if its line repeats a key.
func (e *lineEntry) isContinuedBy(s segment) bool {
	if s.startsEntry {
		return false
	}
	repeatsKey := slices.ContainsFunc(s.fields, func(f lineField) bool { return e.indexOf(f.key) >= 0 })
	return !s.fields[0].isBare || (e.isSwitch(s.fields[0]) && !repeatsKey)
}

// add adds the fields. The last value of a key wins.
func (e *lineEntry) add(fields []lineField) error {
	for _, f := range fields {
		if err := e.check(f); err != nil {
			return err
		}
		i := e.indexOf(f.key)
		if i < 0 {
			e.fields = append(e.fields, f)
			continue
		}
		if e.fields[i].canonicalValue() != f.canonicalValue() {
			e.replaced = append(e.replaced, replacedValue{f.key, e.fields[i].value, f.value})
		}
		e.fields[i] = f
	}
	return nil
}

// timeKeys are the keys of an entry whose values are durations.
var timeKeys = []string{"at", "for", "every", "within"}

// check returns an error for a field that cannot belong to the entry.
func (e *lineEntry) check(f lineField) error {
	isFlag := slices.Contains(e.known, shortFlagName(f.key)) && !slices.Contains(entryKeys, shortFlagName(f.key))
	switch {
	case f.isBare && !e.isSwitch(f):
		return f.errorf("%q is not KEY=VALUE; %s", f.key, lineExample)
	case slices.Contains(timeKeys, f.key) && strings.Contains(f.canonicalValue(), ","):
		return f.errorf("%q has a comma; %s", f.key+"="+f.value, lineExample)
	case !isFlag && !slices.Contains(e.known, f.key) && f.key != "fault":
		return f.errorf("%v", flags.Suggest("key of "+e.fields[0].value, f.key, e.known))
	}
	return nil
}

// canonicalValue returns the same text for the times 60 and 1m.
func (f lineField) canonicalValue() string {
	if !slices.Contains(timeKeys, f.key) {
		return f.value
	}
	if _, text, err := readDuration(f.node(f.value), f.key); err == nil {
		return text
	}
	return f.value
}

// mapping returns the entry as a YAML file has it.
func (e *lineEntry) mapping() *yaml.Node {
	first := e.fields[0]
	with := &yaml.Node{Kind: yaml.MappingNode, Line: first.line}
	entry := &yaml.Node{Kind: yaml.MappingNode, Line: first.line, Content: []*yaml.Node{first.node("with"), with}}
	for _, f := range e.fields {
		parent := with
		if slices.Contains(entryKeys, f.key) {
			parent = entry
		}
		parent.Content = append(parent.Content, f.node(f.key), f.node(f.value))
	}
	return entry
}
