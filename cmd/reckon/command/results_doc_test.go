package command

import (
	"bytes"
	"encoding/csv"
	"encoding/json"
	"os"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/machine/testenv"
	"github.com/reckon-bench/reckon/results/show/export"
)

// docs/reference/files.md names, in the section of each file, every key, event and column that the file
// has. The keys of summary.json are in its schema, which scripts/ci/schema tests.
func TestResultsAreDocumented(t *testing.T) {
	b, err := os.ReadFile(testenv.Path("docs/reference/files.md"))
	require.NoError(t, err)
	sections := map[string]string{}
	for _, s := range strings.Split(string(b), "\n## ")[1:] {
		title, text, _ := strings.Cut(s, "\n")
		sections[title] = text
	}
	var op map[string]any // its encoding is written by hand
	full := history.Op{Error: "e", Revision: 1, Version: 1, Member: "n1", Via: "n1", Unobserved: true, LockMissed: true}
	require.NoError(t, json.Unmarshal(full.AppendJSON(nil), &op))
	var ops []string
	for k := range op {
		ops = append(ops, k)
	}
	source, err := os.ReadFile(testenv.Path("reckon/history/event.go"))
	require.NoError(t, err)
	events := keysOf(reflect.TypeFor[history.Event]())
	kinds := len(events)
	for _, m := range regexp.MustCompile(`EventKind = "(\w+)"`).FindAllStringSubmatch(string(source), -1) {
		events = append(events, m[1])
	}
	if found := len(events) - kinds; found < 25 {
		t.Errorf("only %d kinds of events were found", found)
	}
	var table bytes.Buffer
	none := export.Run{Each: func(func(*history.Op) error) error { return nil }}
	require.NoError(t, export.Write(&table, "csv", none))
	columns, err := csv.NewReader(&table).Read()
	require.NoError(t, err)
	for title, names := range map[string][]string{
		"ops.jsonl":     ops,
		"events.jsonl":  events,
		"changes.jsonl": keysOf(reflect.TypeFor[history.Change]()),
		"passes.jsonl":  keysOf(reflect.TypeFor[history.Pass]()),
		"Export":        columns,
	} {
		if len(names) < 5 {
			t.Errorf("%s: only %q were found", title, names)
		}
		for _, n := range names {
			if !strings.Contains(sections[title], "`"+n+"`") {
				t.Errorf("docs/reference/files.md, section %s, does not name `%s`", title, n)
			}
		}
	}
}

// keysOf returns the names that a value of the type has in JSON, at any depth.
func keysOf(typ reflect.Type) (names []string) {
	switch typ.Kind() {
	case reflect.Pointer, reflect.Slice, reflect.Map, reflect.Array:
		return keysOf(typ.Elem())
	case reflect.Struct:
		for f := range typ.Fields() {
			name, _, _ := strings.Cut(f.Tag.Get("json"), ",")
			if name != "" && name != "-" {
				names = append(append(names, name), keysOf(f.Type)...)
			}
		}
	}
	slices.Sort(names)
	return slices.Compact(names)
}
