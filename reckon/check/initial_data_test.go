package check

import (
	"errors"
	"strings"
	"testing"

	"github.com/reckon-bench/reckon/reckon/history"
)

func TestInitialData(t *testing.T) {
	read := func(node string, missing, changed int) history.Event {
		return history.NewInitialData(node, history.InitialData{Keys: 9, Missing: missing, Changed: changed}, nil)
	}
	silent := history.NewInitialData("n1", history.InitialData{}, errors.New("timed out"))
	collected := history.NewCollected("n1", 3, 12)
	// The load has created a key and written it again. Somebody has deleted an initial key.
	log := []history.Change{
		{Revision: 10, Version: 1, Key: "new"}, {Revision: 11, Version: 2, Key: "new"},
		{Revision: 12, Key: "old", Deleted: true},
	}
	ownWrite := history.Op{Kind: history.Write, Key: "new"}
	deletion := history.Op{Kind: history.Write, Key: "old", Delete: true}
	rangeDeletion := history.Op{
		Kind: history.Write, Txn: &history.Txn{Then: []history.Action{{Do: history.Delete, Key: "o", Prefix: true}}},
	}
	type events = []history.Event
	for name, tc := range map[string]struct {
		events events
		op     history.Op
		hasApp bool
		want   string
	}{
		"no data":             {events{collected}, ownWrite, false, "does not apply"},
		"intact":              {events{read("n1", 0, 0), read("n2", 0, 0)}, ownWrite, false, "valid: 2 nodes kept 9"},
		"n2 lacks a key":      {events{silent, read("n2", 1, 0), collected}, ownWrite, false, "invalid: of 9"},
		"a changed key":       {events{read("n1", 0, 1), collected}, ownWrite, false, "invalid"},
		"the load deleted it": {events{read("n1", 1, 0), collected}, deletion, false, "valid"},
		"with a prefix":       {events{read("n1", 1, 0), collected}, rangeDeletion, false, "valid"},
		"an application did":  {events{read("n1", 1, 0), collected}, ownWrite, true, "valid"},
		"it deleted fewer":    {events{read("n1", 2, 0), collected}, ownWrite, true, "invalid"},
		"no answer":           {events{silent, read("n2", 0, 0), collected}, ownWrite, false, "unknown: n1 did not"},
		"no history":          {events{read("n1", 2, 0)}, deletion, false, "unknown"},
		"a typed command":     {events{read("n1", 2, 0), collected, {Kind: history.Typed}}, ownWrite, false, "unknown"},
	} {
		h := &history.History{Events: tc.events, Changes: log, Ops: []history.Op{tc.op}}
		if got := describeResult(InitialData(inMemory{h}, tc.hasApp)); !strings.HasPrefix(got, tc.want) {
			t.Errorf("%s: got %q, want %q", name, got, tc.want)
		}
	}
}
