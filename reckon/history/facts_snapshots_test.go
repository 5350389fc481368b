package history

import (
	"encoding/json"
	"testing"

	"github.com/stretchr/testify/require"
)

// The runner sums up a snapshot's bytes, and the check sums up what the record has made of them.
func FuzzKeyStateSurvivesTheRecord(f *testing.F) {
	f.Add("key", "value")
	f.Add("key", "\xff\xfe<\x00")
	f.Add("\xff", "value")
	f.Fuzz(func(t *testing.T, key, value string) {
		stored := Change{Revision: 2, Version: 1, Key: key, Value: Abridge(value)}
		line, err := json.Marshal(stored)
		require.NoError(t, err)
		var recorded Change
		require.NoError(t, json.Unmarshal(line, &recorded))
		var want, got KeyState
		want.Apply(&stored)
		got.Apply(&recorded)
		if got.Sum() != want.Sum() {
			t.Errorf("%q=%q: got %v, want %v", key, value, got.Sum(), want.Sum())
		}
	})
}
