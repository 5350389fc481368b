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
func (d *findings) addMissing(write int, key string) {
	if d.missing == nil {
		d.missing = make(map[int]string)
	}
	d.missing[write] = key
}

// add records a violation on the key. Only the first one keeps its brief, detail and evidence.
func (d *findings) add(key, brief, detail string, evidence ...history.Op) {
	if d.first == nil {
		d.first = newFinding(0, key, detail, evidence...).withBrief("%s", brief)
		d.keys = make(map[string]bool)
	}
	d.keys[key] = true
}

// result returns the Invalid result. keys is the number of keys that were checked.
func (d *findings) result(keys int) Result {
	r := d.first.result()
	if n := len(d.missing); n > 0 {
		r.Missing = &Missing{Writes: n, Keys: slices.Compact(slices.SortedFunc(maps.Values(d.missing), compareKeys))}
	}
	switch n := len(d.keys); {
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
