// Package regionname finds a region by any spelling of its name, such as "East US" for eastus.
package regionname

import (
	"maps"
	"slices"
	"strings"

	"golang.org/x/text/unicode/norm"
)

// Clean returns the name with a space for any separator that flags or recorded plans use.
func Clean(name string) string {
	return strings.Join(strings.FieldsFunc(name, func(r rune) bool { return strings.ContainsRune(" ,;\"#", r) }), " ")
}

// Fold returns the canonical spelling of a name.
func Fold(name string) string { return strings.ToLower(norm.NFC.String(Clean(name))) }

// Index returns the index of the region in names, or -1. Spaces matter only if they tell two names apart.
func Index(names []string, name string) int {
	if i := slices.IndexFunc(names, func(n string) bool { return Fold(n) == Fold(name) }); i >= 0 {
		return i
	}
	joined := func(n string) string { return strings.ReplaceAll(Fold(n), " ", "") }
	return slices.IndexFunc(names, func(n string) bool { return joined(n) == joined(name) })
}

// Resolve returns the region's name as regionByHost spells it. It returns a host's name, or an unknown one, unchanged.
func Resolve(regionByHost map[string]string, name string) string {
	names := slices.Compact(slices.Sorted(maps.Values(regionByHost)))
	if i := Index(names, name); i >= 0 && regionByHost[name] == "" {
		return names[i]
	}
	return name
}
