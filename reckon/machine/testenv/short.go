package testenv

import (
	"cmp"
	"maps"
	"slices"
	"testing"
)

// Sized returns short under go test -short, and full otherwise.
func Sized[T any](full, short T) T {
	if testing.Short() {
		return short
	}
	return full
}

// Few returns the first n cases under go test -short, and all of them otherwise. make test-real runs them all.
func Few[T any](n int, cases []T) []T { return Sized(cases, cases[:n]) }

// Long skips the test under go test -short. make test-real runs it.
func Long(t testing.TB) {
	t.Helper()
	if testing.Short() {
		t.Skip("make test-real runs it")
	}
}

// FewKeys is like Few, for cases in a map. The first are those with the lowest keys.
func FewKeys[K cmp.Ordered, V any](n int, cases map[K]V) map[K]V {
	few := map[K]V{}
	for _, key := range Few(n, slices.Sorted(maps.Keys(cases))) {
		few[key] = cases[key]
	}
	return few
}
