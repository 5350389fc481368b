package check

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/reckon-bench/reckon/reckon/history"
)

// Writes are counted as kept only if the change log begins right after the store's initial data.
func TestChangeLogAfterInitialData(t *testing.T) {
	write := history.Op{Kind: history.Write, Key: "k", Value: "a", Outcome: history.OK, Revision: 101, Store: 101}
	for initial, complete := range map[int64]bool{100: true, 99: false, 0: false} {
		r := Revisions(&history.History{
			Ops:     []history.Op{write},
			Changes: []history.Change{{Revision: 101, Version: 1, Created: 101, Key: "k", Value: "a"}},
			Events:  []history.Event{history.NewCollected("", 1, 101).WithInitialRevision(initial)},
		})
		assert.Equal(t, Valid, r.Verdict, "initial revision %d: %v, kept %v", initial, r, r.Kept)
		assert.Equal(t, complete, r.Kept != nil, "initial revision %d: %v, kept %v", initial, r, r.Kept)
	}
}

// The ledger is the ordered beginning of the log that reaches furthest.
func TestLedgerEndsWhereTheOrderBreaks(t *testing.T) {
	for _, tc := range []struct {
		name string
		logs map[string][]int64 // the revisions of each member's changes
		want ledger
	}{
		{"in order", map[string][]int64{"n1": {2, 3, 4}},
			ledger{member: "n1", changes: 3, first: 2, last: 4, recorded: 3, end: 4}},
		{"a transaction changes two keys", map[string][]int64{"n1": {2, 3, 3, 4}},
			ledger{member: "n1", changes: 4, first: 2, last: 4, recorded: 4, end: 4}},
		{"the revision goes back", map[string][]int64{"n1": {2, 5, 3, 6}},
			ledger{member: "n1", changes: 2, first: 2, last: 5, recorded: 4, end: 6}},
		{"one log is longer", map[string][]int64{"n1": {2, 3}, "n2": {3, 4}},
			ledger{member: "n2", changes: 2, first: 3, last: 4, recorded: 2, end: 4}},
		{"two logs end together", map[string][]int64{"n1": {2, 3}, "n2": {3}},
			ledger{member: "n1", changes: 2, first: 2, last: 3, recorded: 2, end: 3}},
	} {
		h := &history.History{}
		for member, revisions := range tc.logs {
			for _, revision := range revisions {
				h.Changes = append(h.Changes, history.Change{Member: member, Revision: revision})
			}
		}
		if got := readLedger(inMemory{h}); got != tc.want {
			t.Errorf("%s: got %+v, want %+v", tc.name, got, tc.want)
		}
	}
}
