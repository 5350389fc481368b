package check

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/reckon-bench/reckon/reckon/history"
)

// findings holds the first finding, and the keys of all.
type findings struct {
	first   *finding
	keys    map[string]bool
	missing map[int]string // acknowledged writes that a change log lacks, and their keys
}

// addMissing records that the acknowledged write with the given index is missing.
func (f *findings) addMissing(write int, key string) {
	if f.missing == nil {
		f.missing = make(map[int]string)
	}
	f.missing[write] = key
}

// add records a violation on the key. Only the first one keeps its brief, detail and evidence.
func (f *findings) add(key, brief, detail string, evidence ...history.Op) {
	if f.first == nil {
		f.first = newFinding(0, key, detail, evidence...).withBrief("%s", brief)
		f.keys = make(map[string]bool)
	}
	f.keys[key] = true
}

// result returns the Invalid result. keys is the number of keys that were checked.
func (f *findings) result(keys int) Result {
	r := f.first.result()
	if n := len(f.missing); n > 0 {
		r.Missing = &Missing{Writes: n, Keys: slices.Compact(slices.SortedFunc(maps.Values(f.missing), compareKeys))}
	}
	switch n := len(f.keys); {
	case r.Missing != nil && len(r.Missing.Keys) < n:
		r.Detail += fmt.Sprintf(" (%d of %d keys are affected, %d of them by lost writes)",
			n, keys, len(r.Missing.Keys))
	case n > 1:
		r.Detail += affectedSuffix(n, keys)
	}
	return r
}

// compareKeys orders numeric keys by value, so 5 comes before 30, and puts them before all other keys.
func compareKeys(a, b string) int {
	x, errA := strconv.Atoi(a)
	y, errB := strconv.Atoi(b)
	switch {
	case errA == nil && errB == nil:
		return cmp.Or(cmp.Compare(x, y), strings.Compare(a, b))
	case errA == nil:
		return -1
	case errB == nil:
		return 1
	}
	return strings.Compare(a, b)
}
