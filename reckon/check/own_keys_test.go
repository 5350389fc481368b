package check

import (
	"testing"
	"time"

	"github.com/reckon-bench/reckon/reckon/history"
)

func TestACheckOnOwnKeysIgnoresOnlyOtherKeys(t *testing.T) {
	var h history.History
	add := func(kind history.Kind, key, value string) {
		at := time.Duration(len(h.Ops)) * time.Second
		h.Add(history.Op{
			Stage: history.Load, Kind: kind, Key: key, Value: value, Outcome: history.OK, Call: at, Return: at + 1,
		})
	}
	for _, key := range []string{"sound", "stale"} {
		add(history.Write, key, "v1")
		add(history.Write, key, "v2")
	}
	add(history.Read, "sound", "v2")
	add(history.Read, "stale", "v1")
	linearizable := func(h *history.History) Result { return Linearizable(t.Context(), h, Bounds{}) }
	for key, want := range map[string]Verdict{"sound": Valid, "stale": Invalid} {
		for _, form := range []*history.History{&h, h.Packed()} {
			got := OnOwnKeys(form, func(k string) bool { return k == key }, linearizable)
			if got.Verdict != want {
				t.Fatalf("%s: got %v, want %v", key, got, want)
			}
			if got.Reads.Answered != 2 {
				t.Errorf("%s: got %d answered reads, want the 2 of the whole run", key, got.Reads.Answered)
			}
		}
	}
}
