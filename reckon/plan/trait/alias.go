package trait

import (
	"strings"

	"github.com/reckon-bench/reckon/reckon"
)

// CanonicalNames replaces the aliases in a comma-separated list of faults. Traits, random streams and records know a
// fault by one name only.
func CanonicalNames(list string) string {
	names := strings.Split(list, ",")
	for i, name := range names {
		if w, err := reckon.Faults.Lookup(name); err == nil && w.BuiltIn {
			names[i] = w.Name
		}
	}
	return strings.Join(names, ",")
}
