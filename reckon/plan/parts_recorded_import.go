package plan

import (
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/reckon-bench/reckon/reckon/flags"
)

// recordedPrefix begins a value of an importer's flag that has a recordedImport, as JSON, in place of a file's name.
const recordedPrefix = "recorded:{"

// A recordedImport is what a configuration file gave to an earlier run.
type recordedImport struct {
	Import Import
	System string // "" if the file did not change it
	Flags  Flags  // with their values for the whole run
	Added  Flags  // the values that the file put before the user's
}

// AsRecorded returns a value for the import's flag with which another run gets what this one got, without reading the
// file. system and flags are those of this run.
func (i *Import) AsRecorded(system string, flags Flags) string {
	r := recordedImport{Import: *i, Flags: Flags{}, Added: Flags{}}
	r.Import.SystemBefore, r.Import.FlagsBefore = "", nil
	if i.SystemBefore != "" {
		r.System, _, _ = strings.Cut(system, "@")
	}
	for name, before := range i.FlagsBefore {
		values := flags[name]
		if isList := len(before) < len(values) && strings.Contains(values[0], "="); isList {
			r.Added[name] = values[:len(values)-len(before)]
		} else {
			r.Flags[name] = values
		}
	}
	text, _ := json.Marshal(r) // it has only strings
	return recordedPrefix + string(text[1:])
}

// importRecorded is ImportFlags for a value of AsRecorded. The import is nil if no flag has one.
func importRecorded(given Flags) (system string, all Flags, _ *Import, _ error) {
	for name, values := range given {
		if len(values) != 1 || !strings.HasPrefix(values[0], recordedPrefix) {
			continue
		}
		var r recordedImport
		if err := json.Unmarshal([]byte(values[0][len(recordedPrefix)-1:]), &r); err != nil {
			return "", nil, nil, fmt.Errorf("--%s: %w", name, err)
		}
		flags.NoteSecret(r.Import.File)
		all = Flags{}
		maps.Copy(all, r.Flags)
		maps.Copy(all, given)
		delete(all, name)
		for list, added := range r.Added {
			all[list] = slices.Concat(added, given[list])
		}
		return r.System, all, &r.Import, nil
	}
	return "", nil, nil, nil
}
