package faults

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/reckon-bench/reckon/reckon"
)

// An entrySpan is the time from an entry's first injection to its last heal, if nothing makes it wait.
type entrySpan struct {
	*timelineEntry
	index    int
	from, to time.Duration
}

// defaultTimeWarnings reports entries without at that seem meant to follow another. They start at their fault's default
// time instead.
func (t *timeline) defaultTimeWarnings(s reckon.Setting) []string {
	if !slices.ContainsFunc(t.entries, func(e timelineEntry) bool { return e.at == nil }) {
		return nil
	}
	spans := t.spans(s)
	return append(overlapWarnings(spans, s.Duration), lateWaitWarnings(spans)...)
}

// spans returns those of the entries that inject something, in the order of their starts.
func (t *timeline) spans(s reckon.Setting) (all []entrySpan) {
	for i, e := range t.entries {
		planned, _ := e.injections(s, i) // Validate found no error
		span := entrySpan{timelineEntry: &t.entries[i], index: i, from: s.Duration}
		for _, k := range planned {
			if !k.Prepares {
				span.from = min(span.from, k.From.Truncate(time.Millisecond))
				span.to = max(span.to, k.To.Truncate(time.Millisecond))
			}
		}
		if span.from < s.Duration {
			all = append(all, span)
		}
	}
	slices.SortStableFunc(all, func(a, b entrySpan) int { return cmp.Compare(a.from, b.from) })
	return all
}

// overlapWarnings reports the first two entries without at that overlap. A condition or a common queue orders them.
func overlapWarnings(spans []entrySpan, load time.Duration) []string {
	var last entrySpan // the one that ends last so far
	for _, e := range spans {
		if e.at != nil || !e.when.None() {
			continue
		}
		if e.from < last.to && (e.Queue == "" || e.Queue != last.Queue) {
			advice := fmt.Sprintf("write at=%v to begin when that one ends", last.to)
			if last.to+e.to-e.from > load {
				advice = "give both their own at and for"
			}
			return entryWarnings(e.index, fmt.Sprintf("without at, %s overlaps entry %d instead of following it; "+
				"%s, or at=%v if you mean that", e.Fault, last.index+1, advice, e.from))
		}
		if e.to > last.to {
			last = e
		}
	}
	return nil
}

// lateWaitWarnings reports entries without at that begin to wait only after another entry may have met their condition.
func lateWaitWarnings(spans []entrySpan) (all []string) {
	for _, e := range spans {
		if first := spans[0]; e.at == nil && !e.when.None() && first.from < e.from {
			text := fmt.Sprintf("without at, %s only starts to wait for %q at %v; "+
				"write at=%v to wait from the start of entry %d", e.Fault, e.When, e.from, first.from, first.index+1)
			all = append(all, entryWarnings(e.index, text)...)
		}
	}
	return all
}
