package flags

import (
	"maps"
	"slices"
	"strings"

	"golang.org/x/text/unicode/norm"
)

// CleanRegion returns the name with a space for any separator that flags or recorded plans use.
func CleanRegion(name string) string {
	return strings.Join(strings.FieldsFunc(name, func(r rune) bool { return strings.ContainsRune(" ,;\"#", r) }), " ")
}

// FoldRegion returns the canonical spelling of a name.
func FoldRegion(name string) string { return strings.ToLower(norm.NFC.String(CleanRegion(name))) }

// RegionIndex returns the index of the region in names, or -1. Spaces matter only if they tell two names apart.
func RegionIndex(names []string, name string) int {
	if i := slices.IndexFunc(names, func(n string) bool { return FoldRegion(n) == FoldRegion(name) }); i >= 0 {
		return i
	}
	joined := func(n string) string { return strings.ReplaceAll(FoldRegion(n), " ", "") }
	return slices.IndexFunc(names, func(n string) bool { return joined(n) == joined(name) })
}

// ResolveRegion returns the region's name as regionByHost spells it. It returns a host's name, or an unknown one,
// unchanged.
func ResolveRegion(regionByHost map[string]string, name string) string {
	names := slices.Compact(slices.Sorted(maps.Values(regionByHost)))
	if i := RegionIndex(names, name); i >= 0 && regionByHost[name] == "" {
		return names[i]
	}
	return name
}
