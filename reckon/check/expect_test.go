package check

import (
	"reflect"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon/history"
)

const milli = time.Millisecond

// expectResult checks the verdict, and that the detail has the part. A nil result counts as valid.
func expectResult(t *testing.T, name any, got *Result, want Verdict, part string) {
	t.Helper()
	if got == nil {
		got = &Result{Verdict: Valid}
	}
	negated := part != "" && strings.Contains(got.Detail, "-"+part)
	assert.Equal(t, want, got.Verdict, "%+v", name)
	assert.Contains(t, got.Detail, part, "%+v", name)
	assert.False(t, negated, "%+v", name)
}

func expectEqual[T any](t *testing.T, name any, got, want T) {
	t.Helper()
	if !reflect.DeepEqual(got, want) {
		t.Errorf("%+v: got %+v, want %+v", name, got, want)
	}
}

// historyOf returns a history in the form of TestTranscripts. Semicolons also separate lines.
func historyOf(t *testing.T, text string, events ...history.Event) *history.History {
	t.Helper()
	h, err := parse(strings.ReplaceAll(text, ";", "\n"))
	require.NoError(t, err)
	h.Events = append(h.Events, events...)
	return h
}

// withStoreRevisions gives each response the revision of its key as the store's.
func withStoreRevisions(h *history.History) *history.History {
	for i := range h.Ops {
		h.Ops[i].Store = h.Ops[i].Revision
	}
	return h
}

func faultBetween(n int, from, to time.Duration) []history.Event {
	return []history.Event{history.NewInjected(history.Injection{Number: n}).When(from),
		history.NewHealed(n, "").When(to)}
}
